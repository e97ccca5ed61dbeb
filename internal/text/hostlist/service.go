package hostlist

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Select returns the part of a list that belongs to one service. If service is empty, a column with several services or
// clusters selects the rows with one of the assignment's names.
func (l *List) Select(service string, names ...string) (*List, error) {
	if service != "" {
		names = []string{service}
	}

	out := *l
	byCluster := hostsNamed(l.Hosts, names, func(h *Host) string { return h.cluster })
	if len(byCluster) > 0 { // otherwise the column may name something else, such as a Kubernetes cluster
		out.Hosts = byCluster
	} else if slices.ContainsFunc(l.Hosts, func(h *Host) bool { return h.cluster != "" }) {
		out.Notes = append(slices.Clip(out.Notes), diag.Notef("other-services", "ignored the cluster column, in which no row has %q", names[0]))
	}

	if byService := hostsNamed(out.Hosts, names, func(h *Host) string { return h.service }); len(byService) > 0 {
		others := slices.DeleteFunc(out.services(), func(name string) bool { return isOneOf(name, names) })
		if len(others) > 0 {
			out.Notes = append(slices.Clip(out.Notes), diag.Notef("other-services", "ignored the rows of other services: %s", listServices(others)))
		}
		out.Hosts = byService
		return &out, nil
	}

	services := out.services()
	isMissing := service != "" && len(byCluster) == 0 && len(l.Hosts) > 0
	if isMissing || len(services) > 1 {
		err := fmt.Errorf("no row belongs to the service %q", names[0])
		if cmp.Or(services...) == "" {
			return nil, err
		}
		return nil, hint.With(err, "the service column has "+listServices(services)+"; choose one with --service")
	}

	if other := cmp.Or(services...); other != "" && len(byCluster) == 0 {
		out.OtherService = other
		out.Notes = append(slices.Clip(out.Notes), diag.Notef("other-services", "using every row for %q, although their service is %q", names[0], other))
	}
	return &out, nil
}

// services returns the distinct cells of the service column.
func (l *List) services() []string {
	services := map[string]bool{}
	for _, h := range l.Hosts {
		services[h.service] = true
	}
	return slices.Sorted(maps.Keys(services))
}

func hostsNamed(hosts []*Host, names []string, nameOf func(*Host) string) []*Host {
	return slices.DeleteFunc(slices.Clone(hosts), func(h *Host) bool { return !isOneOf(nameOf(h), names) })
}

func isOneOf(cell string, names []string) bool {
	return cell != "" && slices.ContainsFunc(names, func(name string) bool { return strings.EqualFold(name, cell) })
}

func listServices(services []string) string {
	var names []string
	for _, name := range services {
		names = append(names, cmp.Or(name, "(empty)"))
	}
	return phrase.List(names, phrase.Many)
}
