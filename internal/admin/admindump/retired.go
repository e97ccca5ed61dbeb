package admindump

import (
	"maps"
	"slices"
	"strings"
)

// currentRouteScopes returns the statistics of RDS, without those of the routes that only a draining listener asked for.
// It keeps them all unless the dump shows which those are.
func (in *inspection) currentRouteScopes() map[string]Scope {
	all := in.stats[RouteScope]
	listeners, areAll := in.currentListeners()
	if !areAll {
		return all
	}

	isUsed := map[string]bool{}
	for _, l := range listeners {
		if l.HidesRoutes {
			return all
		}
		for _, route := range l.Routes {
			name := in.stats.ScopeName(RouteScope, route.Name)
			if all[name] == nil { // the page may spell it in another way
				return all
			}
			isUsed[name] = true
		}
	}

	current := maps.Clone(all)
	maps.DeleteFunc(current, func(name string, _ Scope) bool {
		isVHDS := strings.Contains("."+name, ".vhds") // a route configuration asks for it, and no listener
		return !isUsed[name] && !isVHDS
	})
	return current
}

// currentListeners returns the active and warming listeners of the dump, and reports whether the statistics count no others.
func (in *inspection) currentListeners() (_ []References, areAll bool) {
	var warming []References
	for _, l := range in.dump.Listeners {
		if l.Warming != nil {
			warming = append(warming, l.Warming.References())
		}
	}

	global := in.stats.Of(GlobalScope)
	isUnmasked := in.dump.Bootstrap != nil
	hasActive := global[ListenersActive].Name != "" && global[ListenersActive].Count() == uint64(len(in.listeners))
	hasWarming := global[listenersWarming].Count() <= uint64(len(warming))
	return slices.Concat(in.listeners, warming), isUnmasked && hasActive && hasWarming
}
