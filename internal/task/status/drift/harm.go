package drift

import (
	"maps"
	"slices"
	"sync"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/admin/delivery"
	"github.com/edsctl/edsctl/internal/model/clusterref"
	"github.com/edsctl/edsctl/pkg/eds"
)

// harmByFile returns, for each file that the proxy has not loaded, the clusters to which more requests could fail if it did.
func (s *snapshot) harmByFile(reasons []*Reason) map[string][]string {
	demand := sync.OnceValue(s.expectedDemand)
	differences := slices.DeleteFunc(slices.Clone(reasons), func(r *Reason) bool { return !s.mayDoHarm(r, demand) })
	if len(differences) == 0 { // the listeners of a fleet take long to decode
		return nil
	}

	used := usedClusters(s.routingWith(s.expectedListeners, s.expectedRoutes))
	usedNow := usedClusters(s.routingWith(nil, nil))
	var deadEnds []string
	for name := range used {
		if !usedNow[name] && s.config(name) == nil && s.expected[name] == nil {
			deadEnds = append(deadEnds, name)
		}
	}

	gainsListener := slices.ContainsFunc(differences, func(r *Reason) bool { return r.hasChange(MissingListener) }) // as in a rename
	harm := map[string][]string{}
	for _, r := range differences {
		file, _ := s.fileOf(r)
		switch {
		case r.hasChange(ExtraListener) && s.listeners[r.Subject] != nil && !gainsListener:
			unreached := usedClusters(decodeAll([]*listener{s.listeners[r.Subject]}), s.routes)
			harm[file] = slices.AppendSeq(harm[file], maps.Keys(unreached))
		case r.Kind != admindump.OfCluster:
			harm[file] = append(harm[file], deadEnds...)
		case used[r.Subject], !s.showsListeners:
			harm[file] = append(harm[file], r.Subject)
		}
	}
	return harm
}

// routingWith returns the proxy's listeners and routes, after some have replaced its own.
func (s *snapshot) routingWith(newListeners map[string]*listener, newRoutes map[string]*routeConfig) ([]eds.Listener, map[string]*routeConfig) {
	byName := s.staticListenersByName()
	maps.Copy(byName, s.listeners)
	maps.Copy(byName, newListeners)
	maps.DeleteFunc(byName, func(_ string, l *listener) bool { return l == nil })
	listeners := decodeAll(slices.Collect(maps.Values(byName)))

	routes := maps.Clone(s.routes)
	maps.Copy(routes, newRoutes)
	return listeners, routes
}

// usedClusters returns the clusters that routes and filters name. It leaves out the members of an aggregate cluster, so a file that
// breaks one of those gets no caution.
func usedClusters(listeners []eds.Listener, routes map[string]*routeConfig) map[string]bool {
	used := map[string]bool{}
	for name := range usagesOf(listeners, routes) {
		used[name] = true
	}
	for _, l := range listeners {
		for _, reference := range clusterref.Within(l.Message) {
			used[reference.Cluster] = true
		}
	}
	delete(used, "") // from a route without a cluster
	return used
}

// mayDoHarm reports whether a reason is a difference from a file that reroutes requests, or with which a cluster serves fewer.
func (s *snapshot) mayDoHarm(r *Reason, demand func() subsetDemand) bool {
	file, _ := s.fileOf(r)
	expected := s.expected[r.Subject]
	switch {
	case r.Code != CodeDiffers, file == "":
		return false
	case r.Kind != admindump.OfCluster:
		return true
	case expected == nil, expected.detail == 0: // the file does not show its hosts
		return s.surplus[r.Subject]
	}

	// The simulation misses this for a cluster with subsets or DNS names.
	isEmptied := len(expected.endpoints) == 0 && r.hasChange(Extra)
	return isEmptied || s.wouldFailMore[r.Subject] || s.harmsSubset(r.Subject, demand)
}

func (r *Reason) hasChange(kind ChangeKind) bool {
	return slices.ContainsFunc(r.Changes, func(c Change) bool { return c.Kind == kind })
}

// withCaution puts a check before the advice to load a file, if that could fail requests.
func (s *snapshot) withCaution(why *delivery.Explanation, file string) *delivery.Explanation {
	if clusters := s.offer.harm[file]; len(clusters) > 0 {
		why.Fix = "check the file first, because requests to " + listNames(clusters) + " could fail with it; then " + why.Fix
	}
	return why
}
