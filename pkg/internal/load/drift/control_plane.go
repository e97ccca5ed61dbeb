package drift

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/load/source"
	"github.com/edsctl/edsctl/pkg/xds"
)

// ControlPlane is a reference that asks a management server once for each proxy, as that proxy's node.
type ControlPlane struct {
	// Options says how to ask. Its node is used for proxies whose own is unknown. Without a transport, the proxy's is used.
	Options      xds.Options
	AllowLockout bool

	targets  memo[digest, *target]
	clusters memo[digest, *servedCluster]
	routes   memo[digest, *routeConfig]
}

// ErrLockout is returned instead of connecting to Kuma as a live proxy.
var ErrLockout = errors.New("connecting to Kuma with a proxy's node id can lock that proxy out; pass --allow-lockout to do it anyway")

func (cp *ControlPlane) expect(ctx context.Context, s *snapshot) error {
	o := cp.optionsFor(s)
	if source.IsKuma("", o.Node) && !cp.AllowLockout {
		return ErrLockout
	}
	defer cp.askForRouting(ctx, s, o) // last, because a server may never answer
	services := s.subscriptions()
	if s.cds.IsRemote() {
		if err := cp.expectClusters(ctx, s, o, services); err != nil {
			return serverError(ctx, o, err)
		}
	}
	if len(services) == 0 {
		return nil
	}
	names := slices.Compact(slices.Sorted(maps.Values(services)))
	tracker, err := xds.Fetch(ctx, o, names, func(*xds.Event) error { return nil })
	var unanswered []string
	for name, service := range services {
		own := s.clusters[name]
		switch answer := tracker.Answer(service); {
		case !s.selects(name, service):
		case answer != nil && answer.Resource != nil && answer.Resource.Assignment != nil:
			s.current[name] = s.expectTarget(name, cp.target(answer.Resource))
		case own == nil:
			s.expected[name] = &endpointSet{}
		case tracker.EDSResponses > 0 && (len(own.endpoints) == 0 || own.kind == kindUnknown):
			s.note("not compared, because the control plane sent no assignment", name)
		case answer != nil && answer.Removed:
			s.expected[name] = &endpointSet{detail: eds.ShowsAll}
		default:
			unanswered = append(unanswered, service)
		}
	}
	if err != nil && ctx.Err() == nil {
		return serverError(ctx, o, err)
	}
	if len(unanswered) > 0 {
		return fmt.Errorf("the control plane sent no assignment for %s", listNames(unanswered))
	}
	return nil
}

func (cp *ControlPlane) optionsFor(s *snapshot) xds.Options {
	o := cp.Options
	o.Transport, o.Client, o.ClusterWait = cmp.Or(o.Transport, s.adsTransport, xds.SotW), s.client, 0
	if s.adsTransport != "" && o.Service == xds.ServiceAuto && (o.Transport == xds.SotW || o.Transport == xds.Delta) {
		o.Service = xds.ServiceADS
	}
	if s.node.GetId() != "" {
		o.Node = s.node
	} else {
		s.note(fmt.Sprintf("the proxy's node is unknown, so the control plane was asked as %q (--node-id)", o.Node.GetId()))
	}
	return o
}

func (cp *ControlPlane) target(r *xds.Resource) *target {
	return cp.targets.get(sha256.Sum256(r.Any.GetValue()), func() *target { return newTarget(asUpdate(r.Assignment.Assignment)) })
}

// subscriptions returns, by cluster, the assignments that the proxy requests from a server. It includes those that are not
// selected, because go-control-plane in ADS mode does not answer a request that leaves any out.
func (s *snapshot) subscriptions() map[string]string {
	services := map[string]string{}
	for _, c := range s.clusters {
		switch {
		case c.kind == kindOther, c.kind != kindEDS && !s.selects(c.name, c.service):
		case c.kind == kindFileEDS:
			s.note("not compared, because the endpoints come from a file", c.name)
		case strings.HasPrefix(c.service, "xdstp:"):
			s.note("not compared, because xdstp names are not supported", c.name)
		case c.kind == kindEDS || c.viaCDS:
			services[c.name] = c.service
		default:
			s.note(assumedStatic, c.name)
		}
	}
	for name, c := range s.warming {
		if c.kind == kindEDS {
			services[name] = c.service
		}
	}
	return services
}

// expectClusters asks CDS for the clusters that the proxy should have.
func (cp *ControlPlane) expectClusters(ctx context.Context, s *snapshot, o xds.Options, services map[string]string) error {
	tracker, err := xds.Fetch(ctx, o, nil, func(ev *xds.Event) error {
		if ev.Kind != xds.Received || !ev.IsCDS() {
			return nil
		}
		if s.found.has(allCDS, CodeRejected) && ev.Version != "" && ev.Version == s.cdsVersion {
			s.found.remove(CodeRejected, allCDS)
			s.note(recovered, "CDS")
		}
		return xds.Stop(nil)
	})
	if failed, ok := errors.AsType[*xds.StreamError](err); ok && (failed.Code == codes.Unimplemented || failed.HTTP == http.StatusNotFound) {
		s.note("the control plane does not serve CDS, so only the endpoints of EDS clusters were compared")
		return nil
	}
	if err != nil {
		return err
	}
	cp.expectServed(s, tracker.Clusters(), services)
	return nil
}

// expectServed records the clusters that the proxy should have, and updates services to those that use EDS.
func (cp *ControlPlane) expectServed(s *snapshot, clusters []xds.Cluster, services map[string]string) {
	offered := map[string]bool{}
	for _, c := range clusters {
		offered[c.Name] = true
		own := s.config(c.Name)
		if s.clusters[c.Name] != nil && !own.viaCDS { // CDS cannot replace a cluster of the bootstrap
			continue
		}
		if delete(services, c.Name); c.IsEDS() {
			services[c.Name] = c.Service
		}
		if c.Message == nil || !s.selects(c.Name, cmp.Or(c.Service, c.Name)) {
			continue
		}
		data, _ := proto.MarshalOptions{Deterministic: true}.Marshal(c.Message) // decoded messages always encode
		served := cp.clusters.get(sha256.Sum256(data), func() *servedCluster { return newServedCluster(c.Message) })
		if own != nil && own.definition != nil {
			s.served[c.Name] = served
		}
		if own == nil || eds.ClusterType(c.Message) != eds.TypeEDS {
			s.expected[c.Name] = served.inline
		}
	}
	for name, own := range s.clusters {
		// A dynamic forward proxy adds clusters of its own.
		if own.viaCDS && !offered[name] && !strings.HasPrefix(name, "DFPCluster:") {
			delete(services, name)
			if s.selects(name, own.service) {
				s.expected[name] = nil
			}
		}
	}
}

func serverError(ctx context.Context, o xds.Options, err error) error {
	if ctx.Err() != nil {
		return errors.New("the control plane did not answer for this node")
	}
	if failed, ok := errors.AsType[*xds.StreamError](err); ok {
		cause, hints := xds.ExplainClose(failed, o)
		err = errors.New(strings.Join(append([]string{cmp.Or(cause, failed.Text)}, hints...), "; "))
	}
	return fmt.Errorf("control plane: %w", err)
}
