package impact

import (
	"bytes"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/diff"
)

// losesRoutes reports whether a filter chain still asks for a route configuration that the change removes from the tree. One
// that has only moved out of the listener's reach is not lost. Either version of the chain may be nil.
func (c *routeComparer) losesRoutes(was, now *chain) bool {
	if was == nil || now == nil || !c.whole() || c.AssignmentsOnly {
		return false
	}
	if was.config == nil || now.config != nil {
		return false
	}
	if was.rds == nil || !asksAlike(was.rds, now.rds) {
		return false
	}
	if c.losesPathTo(was) {
		return false
	}

	name := was.config.GetName()
	return c.now.countRouteConfigs(name) < c.was.countRouteConfigs(name)
}

// asksAlike reports whether two versions of rds ask the same source for the same name, whatever their timeouts.
func asksAlike(a, b *hcmv3.Rds) bool {
	sourceOf := func(rds *hcmv3.Rds) *corev3.ConfigSource {
		return &corev3.ConfigSource{ConfigSourceSpecifier: rds.GetConfigSource().GetConfigSourceSpecifier()}
	}
	return a.GetRouteConfigName() == b.GetRouteConfigName() && proto.Equal(sourceOf(a), sourceOf(b))
}

// losesPathTo reports whether the path to a chain's routes no longer leads to a file, which has a reason of its own.
func (c *routeComparer) losesPathTo(was *chain) bool {
	file := was.routes.file
	if c.unlinked.ledTo(file, c.removalOfRoutes(was).Line) {
		return true
	}
	old := c.was.contents[file]
	return old != nil && old.isReferenced() && c.now.contents[c.samePath(file)] == nil
}

// countRouteConfigs also counts the templates that may render one.
func (s *side) countRouteConfigs(name string) (count int) {
	for _, f := range s.Files {
		if f.Unevaluated() && bytes.Contains(f.Data, []byte(name)) && bytes.Contains(f.Data, []byte("domains")) {
			count++
		}
	}
	for message := range s.places {
		if config, ok := message.(*routev3.RouteConfiguration); ok && config.GetName() == name {
			count++
		}
	}
	return count
}

func (c *routeComparer) removalOfRoutes(was *chain) diff.Change {
	return c.located(diff.Change{Kind: diff.RouteRemoved, Old: "route configuration", Effect: diff.Computed}, was.routes, place{})
}

// failLostRoutes reports a route configuration once, however many filter chains ask for it.
func (c *routeComparer) failLostRoutes(was *chain) {
	r := newResult(was.config.GetName(), was.routes.file, "", c.removalOfRoutes(was))
	isSame := func(other *Result) bool {
		return other.Name == r.Name && other.OldFile == r.OldFile && len(other.Changes) == 1 && other.Changes[0].Kind == diff.RouteRemoved
	}
	if slices.ContainsFunc(c.report.Results, isSame) {
		return
	}

	r.fail(reasonRemoved, r.Changes[0], "route configuration %s is removed, but it is still in use", theSubject)
	c.add(r)
}
