package drift

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/protodiff"
	"github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// listener is shared by the proxies that dump the same text.
type listener struct {
	name    string
	isAPI   bool
	decode  func() *listenerv3.Listener
	summary func() (map[string]string, []subscription.Entry)

	settings memo[*listener, settingsResult] // by the listener that is expected in its place
}

func newListener(name string, decode func() *listenerv3.Listener) *listener {
	decode = sync.OnceValue(decode)
	summary := sync.OnceValues(func() (map[string]string, []subscription.Entry) {
		m := decode()
		if m == nil {
			return nil, nil
		}
		noRoutes := func(string) *eds.RouteConfig { return nil }
		return route.Destinations(deployment.Chains([]eds.Listener{{Message: m}}, nil, noRoutes)), subscription.OfListener(m)
	})
	return &listener{name: name, decode: decode, summary: summary}
}

// destinations returns nil if the listener is not valid.
func (l *listener) destinations() map[string]string {
	destinations, _ := l.summary()
	return destinations
}

func (l *listener) routes() []subscription.Entry {
	_, routes := l.summary()
	return routes
}

func decodedListener(m *listenerv3.Listener) *listener {
	l := newListener(m.GetName(), func() *listenerv3.Listener { return m })
	l.isAPI = m.GetApiListener() != nil
	return l
}

// decodeListeners takes the static listeners, and the newest accepted version of each that came through LDS.
func (d *decoder) decodeListeners(s *snapshot, dump *admindump.Dump) {
	s.showsListeners = dump.LDS.Present
	for _, state := range dump.StaticListeners {
		s.bootstrapListeners = append(s.bootstrapListeners, d.listener("", state.Listener))
	}
	for _, entry := range dump.Listeners {
		if state := cmp.Or(entry.Warming, entry.Active); state != nil {
			s.listeners[entry.Name] = d.listener(entry.Name, state.Listener)
		}
		if entry.Warming != nil && entry.Active != nil {
			s.replacedListeners = append(s.replacedListeners, d.listener(entry.Name, entry.Active.Listener))
		}
	}
}

func (d *decoder) listener(name string, text []byte) *listener {
	const section = `{"configs": [{"@type": "type.googleapis.com/envoy.admin.v3.ListenersConfigDump", "static_listeners": [{"listener": %s}]}]}`
	return d.listeners.get(sha256.Sum256(slices.Concat([]byte(name), text)), func() *listener {
		return newListener(name, func() *listenerv3.Listener {
			if found := d.routeLoader.Load("config_dump", fmt.Appendf(nil, section, text), true).Listeners(); len(found) > 0 {
				return found[0].Message
			}
			return nil
		})
	})
}

// usages says how the proxy's listeners use each cluster.
func (s *snapshot) usages() map[string]deployment.Usage {
	listeners := slices.Concat(s.bootstrapListeners, slices.Collect(maps.Values(s.listeners)))
	return usagesOf(decodeAll(listeners), s.routes)
}

// decodeAll leaves out the listeners that are not valid.
func decodeAll(listeners []*listener) (all []eds.Listener) {
	for _, l := range listeners {
		if m := l.decode(); m != nil {
			all = append(all, eds.Listener{Message: m})
		}
	}
	return all
}

func usagesOf(listeners []eds.Listener, configs map[string]*routeConfig) map[string]deployment.Usage {
	return deployment.Usages(chainsOf(listeners, configs), nil)
}

func chainsOf(listeners []eds.Listener, configs map[string]*routeConfig) []*deployment.Chain {
	routes := func(name string) *eds.RouteConfig {
		if held := configs[name]; held != nil {
			return &eds.RouteConfig{Message: held.message()}
		}
		return nil
	}
	return deployment.Chains(listeners, nil, routes)
}

// expectListeners records all the listeners that the proxy should have from LDS.
func (s *snapshot) expectListeners(all []*listener) {
	if !s.showsListeners || len(s.names) > 0 {
		return
	}

	// Envoy makes up a name for a listener that has none.
	if !slices.ContainsFunc(all, func(l *listener) bool { return l.name == "" }) {
		for name := range s.listeners {
			s.expectedListeners[name] = nil
		}
	}

	for _, l := range all {
		isDynamic := l.name != "" && !slices.Contains(s.staticListeners, l.name)
		envoyAddsIt := s.client == diag.Envoy && isDynamic && !l.isAPI
		if envoyAddsIt || s.listeners[l.name] != nil {
			s.expectedListeners[l.name] = l
		}
	}
}

// listenerChanges returns the standing changes of one listener.
func (s *snapshot) listenerChanges(name string) []Change {
	var changes []Change
	held := s.listeners[name]
	if held == nil {
		held = s.staticListenersByName()[name]
	}
	switch expected := s.expectedListeners[name]; {
	case held == expected:
	case held == nil:
		changes = []Change{{Kind: MissingListener}}
	case expected == nil:
		changes = []Change{{Kind: ExtraListener}}
	case held.destinations() == nil || expected.destinations() == nil:
		s.note("not compared, because the listener cannot be read", name)
	default:
		changes = destinationChanges(held.destinations(), expected.destinations())
		if !s.followsPeers { // replicas on one machine need different ports
			changes = append(changes, s.listenerSettings(name, held, expected)...)
		}
	}
	return s.standing(listenerNamed(name), changes)
}

// listenerSettings returns the differences of two listeners apart from their destinations, and notes what it had to skip.
func (s *snapshot) listenerSettings(name string, held, expected *listener) []Change {
	result := held.settings.get(expected, func() settingsResult { return compareListeners(held, expected) })
	if len(result.skipped) > 0 {
		s.note("settings with a third-party type or a TypedStruct were not compared: "+strings.Join(result.skipped, ", "), name)
	}
	return result.changes
}

// compareListeners compares the settings as diff does. Those of the filters count only if their names and destinations are equal,
// so that a difference is listed once.
func compareListeners(heldListener, expectedListener *listener) (out settingsResult) {
	held, expected := heldListener.decode(), expectedListener.decode()
	if proto.Equal(held, expected) {
		return out
	}

	// A server may send the listener of a file with another source of its routes.
	skip := []string{"HttpConnectionManager.route_config", "Rds.config_source"}
	if socket := expected.GetAddress().GetSocketAddress(); socket != nil && socket.GetPortValue() == 0 { // as a variable is read
		skip = append(skip, "SocketAddress.port_value")
	}
	if was, now := filterNames(held), filterNames(expected); was != now {
		out.changes = []Change{{Kind: Changed, Field: "filters", Actual: was, Expected: now}}
	}
	if len(out.changes) > 0 || !maps.Equal(heldListener.destinations(), expectedListener.destinations()) {
		skip = append(skip, "Listener.listener_filters", "Listener.filter_chains", "Listener.default_filter_chain", "Listener.api_listener")
	}

	opaque := opaqueFields(expected)
	for _, d := range protodiff.Compare(source.AsInFullDump(expected), source.AsInFullDump(held), skip...) {
		switch field := string(d.Fields[0].Name()); {
		case slices.Contains(opaque, field):
			out.skipped = grouping.Union(out.skipped, []string{field})
		case !eds.HasPlaceholder(d.Old):
			out.changes = append(out.changes, Change{Kind: Changed, Field: d.Name(), Actual: d.New, Expected: d.Old})
		}
	}
	return out
}

// filterNames lists the filters of a listener in their order. The order of its filter chains has no effect.
func filterNames(l *listenerv3.Listener) string {
	noRoutes := func(string) *eds.RouteConfig { return nil }
	chains := grouping.Map(deployment.Chains([]eds.Listener{{Message: l}}, nil, noRoutes), func(c *deployment.Chain) string {
		return strings.Join(slices.Concat(
			grouping.Map(l.GetListenerFilters(), (*listenerv3.ListenerFilter).GetName),
			grouping.Map(c.Filters.GetFilters(), (*listenerv3.Filter).GetName),
			grouping.Map(c.HTTP.GetHttpFilters(), (*hcmv3.HttpFilter).GetName)), ", ")
	})
	slices.Sort(chains)
	return strings.Join(slices.Compact(chains), " or ")
}

func destinationChanges(held, expected map[string]string) []Change {
	both := maps.Clone(held)
	maps.Copy(both, expected)
	var changes []Change
	for _, requests := range slices.Sorted(maps.Keys(both)) {
		if held[requests] != expected[requests] {
			changes = append(changes, Change{Kind: Changed, Field: requests, Actual: held[requests], Expected: expected[requests]})
		}
	}
	return changes
}

// lacksListeners reports whether the proxy is known to have no listener, or a gRPC client none for one of its targets.
func (s *snapshot) lacksListeners() bool {
	isLacking := func(target string) bool { return s.found.has(listenerNamed(target), CodeNotReceived, CodeRejected) }
	return s.found.has(allLDS, CodeNoListeners) || slices.ContainsFunc(s.targets, isLacking)
}
