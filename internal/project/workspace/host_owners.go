package workspace

import (
	"bytes"
	"context"
	"net/netip"
	"slices"
	"sync"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
)

// HostOwners returns the names of the assignments that have an address.
type HostOwners func(address string) []string

// OwnersAmong indexes some assignments on first use.
func OwnersAmong(assignments func() []Assignment) HostOwners {
	index := sync.OnceValue(func() map[string][]string {
		owners := map[string][]string{}
		for _, a := range assignments() {
			for _, h := range hostload.HostsOf(a.Resource) {
				owners[h.Address()] = append(owners[h.Address()], a.Name)
			}
		}
		return owners
	})
	return func(address string) []string { return index()[address] }
}

// UnreadOwners covers the environments that a comparison has left out. An IPv4 address has one spelling, so only the files that
// mention it are decoded.
func (w *Workspace) UnreadOwners(ctx context.Context) HostOwners {
	reader := w.derive()
	reader.config.Progress = withoutProgress
	ownersIn := func(inputs ...*input.File) HostOwners {
		return OwnersAmong(func() []Assignment {
			inv, _ := reader.newInventory(&part{files: reader.Load(ctx, inputs)}) // a damaged file has no hosts
			return inv.Assignments
		})
	}

	unread := w.declared.untouched.inputs
	mentions := sync.OnceValue(func() map[string][]HostOwners {
		byAddress := map[string][]HostOwners{}
		for _, in := range unread {
			text, _ := w.readRegular(in.Name) // it could be read when its environment was found to be untouched
			owners := ownersIn(in)
			for word := range dottedQuadsIn(text) {
				byAddress[word] = append(byAddress[word], owners)
			}
		}
		return byAddress
	})

	inAll := ownersIn(unread...)
	return func(address string) []string {
		host, err := netip.ParseAddrPort(address)
		switch {
		case len(unread) == 0:
			return nil
		case err != nil || !host.Addr().Is4():
			return inAll(address)
		}
		return slices.Concat(grouping.Map(mentions()[host.Addr().String()], func(owners HostOwners) []string { return owners(address) })...)
	}
}

// dottedQuadsIn returns the words of a text that consist of digits and three dots.
func dottedQuadsIn(text []byte) map[string]bool {
	words := map[string]bool{}
	for word := range bytes.FieldsFuncSeq(text, func(c rune) bool { return c != '.' && (c < '0' || c > '9') }) {
		if bytes.Count(word, []byte(".")) == 3 {
			words[string(word)] = true
		}
	}
	return words
}
