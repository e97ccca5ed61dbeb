package plan

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/text/skim"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Topics are the names of the clusters and assignments on which the pairs of some files depend. A file without any of them, and
// without a bootstrap, a listener or routes, need not be decoded for those.
type Topics struct {
	names    map[string]bool
	words    map[string]bool // the first of each name
	requests map[string]bool // the routes that the listeners of those files ask for
	// lacksClusters is set while the files have only assignments, and no cluster is known to ask for one. No pair exists then.
	lacksClusters bool

	// NeedsRouting is set if the files have anything that another can serve or ask for.
	NeedsRouting bool
}

// NewTopics returns those of some files.
func NewTopics(files ...*eds.File) *Topics {
	t := &Topics{names: map[string]bool{}, words: map[string]bool{}, requests: map[string]bool{}}
	x := newIndex(files, func(file string) Place { return Place{Path: file} })
	for _, i := range x.items {
		isClosed := i.home != nil && !i.home.asksClusters
		switch {
		case i.kind == proxyKind:
			t.NeedsRouting = t.NeedsRouting || i.asksClusters || i.asksListeners
		case i.kind == hostsKind && i.isLoaded:
		case i.kind == clusterKind && i.service == "" && i.home != nil && !i.home.asksListeners:
		case i.kind == clusterKind, i.kind == hostsKind:
			t.Add(i.name, i.service)
			t.Add(i.clusters()...)
		case !isClosed:
			t.Add(i.clusters()...)
		}

		for _, name := range i.requests() {
			t.requests[name] = true
		}
		t.NeedsRouting = t.NeedsRouting || i.isServed() || len(i.requests()) > 0
	}
	t.NeedsRouting = t.NeedsRouting || len(t.names) > 0
	t.lacksClusters = len(ofKind(x.items, hostsKind)) == len(x.items)
	return t
}

// Add adds names.
func (t *Topics) Add(names ...string) {
	for _, name := range names {
		if words := strings.FieldsFunc(name, skim.IsSeparator); len(words) > 0 {
			t.names[name], t.words[words[0]] = true, true
		}
	}
}

// MayBeIn reports whether a text may have one of the topics, in a resource that matters.
func (t *Topics) MayBeIn(text []byte) bool {
	return (!t.lacksClusters || skim.HasEDSClusters(text)) && skim.HasAnyWord(text, t.words)
}

// Extend adds the names that further files connect with the topics: the other name of a cluster, the members of an aggregate, a
// proxy's local cluster, and the clusters of requested routes. A cluster is idle only if the others of its routes are defined.
func (t *Topics) Extend(files ...*eds.File) {
	x := newIndex(files, func(file string) Place { return Place{Path: file} })
	isTopic := func(name string) bool { return t.names[name] }
	for _, i := range x.items {
		switch {
		case i.kind == proxyKind:
			t.Add(i.bootstrap.LocalClusterName)
		case i.kind == routesKind && t.requests[i.name], slices.ContainsFunc(i.names().Idle, isTopic):
			t.Add(i.clusters()...)
		case i.kind == clusterKind && (isTopic(i.name) || isTopic(i.service) || slices.ContainsFunc(i.clusters(), isTopic)):
			t.lacksClusters = t.lacksClusters && i.service == ""
			t.Add(i.name, i.service)
			t.Add(i.clusters()...)
		}
	}
}
