package drift

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/controlplane"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/pkg/eds"
)

// RouteLister returns a Kubernetes cluster's Gateway API routes of one kind, as a JSON List.
type RouteLister func(ctx context.Context, kind string) ([]byte, error)

// routeObjects has routes by kind, namespace and name.
type routeObjects map[controlplane.Object]k8s.Object

// add takes the routes from a file, which may be in any format.
func (routes routeObjects) add(data []byte) {
	if data = document.ToUTF8(data); !bytes.Contains(data, []byte("backendRefs")) {
		return
	}
	docs, _ := k8s.Parse(data, document.Limits{MaxBytes: len(data)}) // the file's other readers report syntax errors
	for _, o := range k8s.Objects(docs...) {
		if o.IsRoute() {
			routes[controlplane.Object{Kind: o.Kind, Namespace: o.Namespace, Name: o.Name}] = o
		}
	}
}

// gatewayRoutes finds routes in files, or else in Kubernetes. A kind is listed only when a cluster needs it.
type gatewayRoutes struct {
	inFiles routeObjects
	listers []RouteLister
	listed  memo[string, routeListing]
}

type routeListing struct {
	routes routeObjects
	err    error
}

func (g *gatewayRoutes) find(ctx context.Context, id controlplane.Object) (k8s.Object, error) {
	for _, key := range []controlplane.Object{id, {Kind: id.Kind, Name: id.Name}} { // a manifest may have no namespace
		if route, ok := g.inFiles[key]; ok {
			return route, nil
		}
	}
	listing := g.listed.get(id.Kind, func() routeListing {
		l := routeListing{routes: routeObjects{}}
		for _, list := range g.listers {
			data, err := list(ctx, id.Kind)
			l.routes.add(data)
			l.err = errors.Join(l.err, err)
		}
		return l
	})
	switch route, ok := listing.routes[id]; {
	case ok:
		return route, nil
	case listing.err != nil:
		return route, fmt.Errorf("the %ss, which name the services, could not be read: %w", id.Kind, listing.err)
	default:
		return route, fmt.Errorf("--against does not include the %s, which names the services", id.Kind)
	}
}

// backends returns those of the selected backends that get requests.
func (g *gatewayRoutes) backends(ctx context.Context, ref controlplane.RuleRef) ([]k8s.Backend, error) {
	route, err := g.find(ctx, ref.Route)
	if err != nil {
		return nil, err
	}
	backends := slices.Concat(pick(route.Backends(ref.Route.Namespace), ref.Rule)...)
	if backends = pick(backends, ref.Backend); len(backends) == 0 {
		return nil, hint.Errorf("the %s has no such rule or backend; the proxy may have an earlier version of it", route.Kind)
	}
	return slices.DeleteFunc(backends, func(b k8s.Backend) bool { return b.Disabled }), nil
}

// pick returns the item at an index, if there is one, or all items for a negative index.
func pick[T any](items []T, index int) []T {
	if index < 0 {
		return items
	}
	return items[min(index, len(items)):min(index+1, len(items))]
}

// ruleEndpoints returns the endpoints of all the services behind a cluster that Envoy Gateway has made for a rule.
func (r *sliceReference) ruleEndpoints(ctx context.Context, s *snapshot, c *cluster, ref controlplane.RuleRef) (*endpointSet, error) {
	backends, err := r.routes.backends(ctx, ref)
	if err != nil {
		return nil, err
	}
	all, seen := &endpointSet{detail: eds.ShowsHealth}, map[string]bool{}
	for _, b := range backends {
		svc := r.lookup(b.Name, b.Namespace)
		if svc == nil || !b.Is("", "Service") {
			return nil, fmt.Errorf("--against has no EndpointSlices for %s", b.ID)
		}
		own, err := svc.endpointsFor(s, c, b.Port)
		if err != nil {
			return nil, err
		}
		for _, e := range own.endpoints {
			if !seen[e.address] { // two services may select the same pod
				seen[e.address] = true
				all.endpoints = append(all.endpoints, e)
			}
		}
	}
	return all, nil
}
