package fileflags

import (
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/pkg/diag"
)

// clientAll selects Envoy and every library of gRPC.
const clientAll = "all"

// clientWords are the items of --client.
func clientWords() []string {
	return slices.Concat([]string{diag.Envoy.String(), diag.GRPC.String()}, diag.AllLibraries.Names(), []string{clientAll})
}

// clientValue is the value of --client, which takes a list.
type clientValue struct {
	pflag.Value
	text *string
}

func (v clientValue) Set(s string) error {
	text, err := normalizeClients(s)
	if err == nil {
		*v.text = text
	}
	return err
}

// normalizeClients checks a list of clients, and returns its shortest spelling.
func normalizeClients(list string) (string, error) {
	var words []string
	for item := range strings.SplitSeq(list, ",") {
		word, err := flagset.OneOf(strings.TrimSpace(item), clientWords())
		if err != nil {
			return "", err
		}
		words = append(words, word)
	}

	switch clients, libraries := SelectedClients(strings.Join(words, ",")); {
	case len(clients) > 1 && libraries == diag.AllLibraries:
		return clientAll, nil
	case len(clients) > 1:
		return diag.Envoy.String() + "," + libraries.String(), nil
	case clients[0] == diag.GRPC:
		return libraries.String(), nil
	}
	return diag.Envoy.String(), nil
}

// SelectedClients returns what a value of --client selects. If it does not name gRPC, the client is Envoy, and all libraries count
// wherever gRPC is inferred.
func SelectedClients(value string) (_ []diag.Client, libraries diag.Libraries) {
	words := strings.Split(value, ",")
	names := func(word string) bool { return slices.Contains(words, word) || slices.Contains(words, clientAll) }
	for _, library := range diag.AllLibraries.Selected() {
		if names(library.String()) || names(diag.GRPC.String()) {
			libraries |= diag.LibrariesOf(library)
		}
	}

	switch {
	case libraries == 0:
		return []diag.Client{diag.Envoy}, diag.AllLibraries
	case names(diag.Envoy.String()):
		return []diag.Client{diag.Envoy, diag.GRPC}, libraries
	}
	return []diag.Client{diag.GRPC}, libraries
}

// SelectsOnlyGRPC reports whether a value of --client leaves out Envoy.
func SelectsOnlyGRPC(value string) bool {
	clients, _ := SelectedClients(value)
	return coverage.OnlyGRPC(clients)
}
