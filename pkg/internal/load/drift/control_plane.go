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

	"github.com/edsctl/edsctl/pkg/internal/load/source"
	"github.com/edsctl/edsctl/pkg/internal/read/delivery"
	"github.com/edsctl/edsctl/pkg/xds"
)

// ControlPlane is a reference that asks a management server once for each proxy, as that proxy's node.
type ControlPlane struct {
	// Options says how to ask. Its node is used for proxies whose own is unknown. Without a transport, the proxy's is used.
	Options      xds.Options
	Preset       string // the value of --as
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
	s.offer.isServer = true
	s.isDelta = o.Transport == xds.Delta
	defer cp.askForRouting(ctx, s, o) // last, because a server may never answer
	services := s.subscriptions()
	if s.cds.IsRemote() {
		if err := cp.askForClusters(ctx, s, o, services); err != nil {
			return serverError(ctx, o, err)
		}
	}
	if len(services) == 0 {
		return nil
	}
	return cp.expectAssignments(ctx, s, o, services)
}

// noteResponse records a response that is too large for the proxy.
func (s *snapshot) noteResponse(ev *xds.Event) {
	if limit := s.link.MessageLimit; ev.Kind == xds.Received && limit > 0 && proto.Size(ev.Message) > limit {
		s.offer.fault = delivery.TooLarge(proto.Size(ev.Message), limit)
	}
}

func (cp *ControlPlane) optionsFor(s *snapshot) xds.Options {
	o := cp.Options
	o.Transport, o.Client, o.ClusterWait = cmp.Or(o.Transport, s.adsTransport, s.transport()), s.client, 0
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

// transport returns the transport of a proxy without ADS.
func (s *snapshot) transport() xds.Transport {
	switch {
	case s.link.Polls != nil:
		return xds.REST
	case s.link.IsDelta:
		return xds.Delta
	}
	return xds.SotW
}

func (cp *ControlPlane) target(r *xds.Resource) *target {
	return cp.targets.get(sha256.Sum256(r.Any.GetValue()), func() *target { return newTarget(asUpdate(r.Assignment.Assignment)) })
}

// subscriptions returns, by cluster, the assignments that the proxy requests from a server. It includes those that are not
// selected, because go-control-plane in ADS mode does not answer a request that leaves any out.
func (s *snapshot) subscriptions() map[string]string {
	services := map[string]string{}
	// A proxy that asks no server can only be compared by the assignments in its files.
	asksServer := s.cds.IsRemote() || slices.ContainsFunc(slices.Collect(maps.Values(s.clusters)), func(c *cluster) bool { return c.kind == kindEDS })
	for _, c := range s.clusters {
		switch {
		case c.kind == kindOther, c.kind != kindEDS && !s.selects(c.name, c.service):
		case c.kind == kindFileEDS && asksServer:
			s.note("not compared, because the endpoints come from a file", c.name)
		case strings.HasPrefix(c.service, "xdstp:"):
			s.note("not compared, because xdstp names are not supported", c.name)
		case c.isEDS() || c.viaCDS:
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

// askForClusters asks CDS for the clusters that the proxy should have.
func (cp *ControlPlane) askForClusters(ctx context.Context, s *snapshot, o xds.Options, services map[string]string) error {
	tracker, err := xds.Fetch(ctx, o, nil, func(ev *xds.Event) error {
		if ev.Kind != xds.Received || !ev.IsCDS() {
			return nil
		}
		s.noteResponse(ev)
		s.offer.versions[allCDS] = ev.Version
		if r := s.found.get(CodeRejected, allCDS); r != nil {
			r.Detail = cmp.Or(r.Detail, firstRefusal(ev.Clusters))
		}
		return xds.Stop(nil)
	})
	if failed, ok := errors.AsType[*xds.StreamError](err); ok && (failed.Code == codes.Unimplemented || failed.HTTP == http.StatusNotFound) {
		s.note("the control plane does not serve CDS, so only the endpoints of EDS clusters were compared")
		return nil
	}
	if err != nil {
		if silences := tracker.Explain(o, cp.Preset); ctx.Err() != nil && len(silences) > 0 {
			s.offer.unanswered = delivery.UnknownNode(silences[0].Cause)
			s.offer.absent[wholeProxy] = s.offer.unanswered
		}
		return err
	}
	s.offer.isIstiod = tracker.Kind(cp.Preset) == xds.Istiod
	cp.expectServed(s, tracker.Clusters(), services)
	return nil
}

// firstRefusal returns why Envoy refuses a cluster before it validates it, such as for a repeated name, or "".
func firstRefusal(clusters []xds.Cluster) string {
	for _, c := range clusters {
		if c.Err != nil {
			return fmt.Sprintf("cluster %q: %s", c.Name, c.Err)
		}
	}
	return ""
}

// expectServed records the clusters that the proxy should have, and updates services to those that use EDS.
func (cp *ControlPlane) expectServed(s *snapshot, clusters []xds.Cluster, services map[string]string) {
	var served []*servedCluster
	offered := map[string]bool{}
	for _, c := range clusters {
		offered[c.Name] = true
		if !s.isStatic(c.Name) {
			delete(services, c.Name)
			if c.IsEDS() {
				services[c.Name] = c.Service
			}
		}
		if c.Message == nil {
			s.partlyCompared[allCDS] = true
			continue
		}
		data, _ := proto.MarshalOptions{Deterministic: true}.Marshal(c.Message) // decoded messages always encode
		served = append(served, cp.clusters.get(sha256.Sum256(data), func() *servedCluster { return newServedCluster(c.Message) }))
	}
	s.expectClusters(served)
	for name, own := range s.clusters {
		if own.viaCDS && !offered[name] {
			delete(services, name)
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
