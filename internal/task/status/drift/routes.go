package drift

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/model/protodiff"
	"github.com/edsctl/edsctl/internal/text/redact"
)

// routeConfig is shared by the proxies that dump the same text. It is decoded only if another one differs.
type routeConfig struct {
	message func() *routev3.RouteConfiguration // nil if it is not valid
	// isSent is set if it is as the control plane sends it, and not as Envoy dumps it.
	isSent bool
}

func newRouteConfig(m *routev3.RouteConfiguration, isSent bool) *routeConfig {
	return &routeConfig{sync.OnceValue(func() *routev3.RouteConfiguration { return comparableRoutes(m) }), isSent}
}

// comparableRoutes redacts a route configuration as the dump does, and sorts its virtual hosts, whose order has no effect.
func comparableRoutes(m *routev3.RouteConfiguration) *routev3.RouteConfiguration {
	m = proto.CloneOf(redact.Message(m))
	slices.SortStableFunc(m.GetVirtualHosts(), func(a, b *routev3.VirtualHost) int { return strings.Compare(a.GetName(), b.GetName()) })
	return m
}

// decodeRoutes takes the route configurations that came through RDS.
func (d *decoder) decodeRoutes(s *snapshot, dump *admindump.Dump) {
	for _, entry := range dump.Routes {
		text := entry.Config.Whole
		if entry.Config.Name == "" {
			continue
		}
		s.routes[entry.Config.Name] = d.routes.get(sha256.Sum256(text), func() *routeConfig {
			return &routeConfig{message: sync.OnceValue(func() *routev3.RouteConfiguration {
				section := fmt.Appendf(nil, `{"configs": [{"@type": %q, "dynamic_route_configs": [{"route_config": %s}]}]}`, routesDumpURL, text)
				for _, c := range d.routeLoader.Load("config_dump", section, true).Configs {
					if m, ok := c.Message.(*routev3.RouteConfiguration); ok {
						return comparableRoutes(m)
					}
				}
				return nil
			})}
		})
	}
}

const routesDumpURL = "type.googleapis.com/envoy.admin.v3.RoutesConfigDump"

type routeComparison struct{ held, expected *routeConfig }

type routeResult struct {
	changes            []Change
	skipped, undecoded bool
}

func (c routeComparison) compare() (out routeResult) {
	if c.held == c.expected {
		return out
	}
	held, expected := c.held.message(), c.expected.message()
	if held == nil || expected == nil {
		return routeResult{undecoded: true}
	}
	opaque := c.expected.isSent && len(opaqueFields(expected)) > 0
	for _, d := range protodiff.Compare(expected, held) {
		if opaque && slices.ContainsFunc(d.Fields, isPacked) {
			out.skipped = true
		} else {
			out.changes = append(out.changes, Change{Kind: Changed, Field: routeField(d), Actual: d.New, Expected: d.Old})
		}
	}
	return out
}

func isPacked(field protoreflect.FieldDescriptor) bool {
	if field.IsMap() {
		field = field.MapValue()
	}
	return field.Message() != nil && field.Message().FullName() == "google.protobuf.Any"
}

// routeField names the place of a difference, with the name of a virtual host instead of its index.
func routeField(d protodiff.Difference) string {
	path := d.NewPath.String()
	if len(d.Elements) == 0 {
		return path
	}
	host, ok := d.Elements[0].(*routev3.VirtualHost)
	if !ok {
		return path
	}
	_, rest, _ := strings.Cut(path, "]")
	return "virtual_hosts[" + host.GetName() + "]" + rest
}

// routeChanges returns the standing changes of one route configuration.
func (ps *problemSet) routeChanges(s *snapshot, name string) []Change {
	c := routeComparison{s.routes[name], s.expectedRoutes[name]}
	result := ps.routes.get(c, c.compare)
	switch {
	case result.undecoded:
		s.note("not compared, because the route configuration cannot be read", name)
		delete(s.expectedRoutes, name)
	case result.skipped:
		s.partlyCompared[routesNamed(name)] = true
		s.note("the settings of filters were not compared, because some have a third-party type or a TypedStruct", name)
	}
	return s.standing(routesNamed(name), result.changes)
}

// compareRouting records the route configurations and listeners of a proxy that differ from those expected of it.
func (ps *problemSet) compareRouting(s *snapshot) {
	record := func(of subject, problem *Problem) {
		if len(problem.Changes) == 0 {
			return
		}
		s.found.add(CodeDiffers, of).Changes = problem.Changes
		p := ps.byContent.get(fmt.Sprintf("%q%q", of, problem.Changes), func() *Problem {
			ps.list = append(ps.list, problem)
			return problem
		})
		p.Proxies = append(p.Proxies, s.source)
	}
	for _, name := range slices.Sorted(maps.Keys(s.expectedRoutes)) {
		record(routesNamed(name), &Problem{RouteConfig: name, Changes: ps.routeChanges(s, name)})
	}
	for _, name := range slices.Sorted(maps.Keys(s.expectedListeners)) {
		record(listenerNamed(name), &Problem{Listener: name, Changes: s.listenerChanges(name)})
	}
}

// expectRoutes records what a route configuration should be, if the proxy shows it and all clusters are asked about.
func (s *snapshot) expectRoutes(name string, expected *routeConfig) {
	if s.routes[name] != nil && expected != nil && len(s.names) == 0 {
		s.expectedRoutes[name] = expected
	}
}
