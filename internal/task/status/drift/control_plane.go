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

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/admin/delivery"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/outcome"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/internal/traffic/served"
	"github.com/edsctl/edsctl/pkg/diag"
)

// ControlPlane is a reference that asks a management server once for each proxy, as that proxy's node.
type ControlPlane struct {
	// Options says how to ask. Its node is used for proxies whose own is unknown. Without a transport, the proxy's is used.
	Options      xds.Options
	Name         string // of the source
	Preset       string // the value of --as
	TLSAdvice    string // see source.Server
	AllowLockout bool
	Overrides    subscription.Overrides
	// KeepServed sets Proxy.Served, which takes much memory for a large fleet.
	KeepServed      bool
	OnSilence       func(text string) // see source.Server
	HasDefaultWait  bool              // likewise
	IsFromBootstrap bool              // likewise
	// NodeID is the id that the user asks as. For a proxy with another, the node of Options is sent.
	NodeID string
	// Lend, if set, returns what the server may get of a proxy's node, or refuses to ask.
	Lend func(proxy string, node *corev3.Node, bootstrap []byte) (_ *corev3.Node, notes []string, err error)

	targets   memo[digest, *target]
	clusters  memo[digest, *servedCluster]
	routes    memo[digest, *routeConfig]
	listeners memo[digest, *listener]
}

// Refusal returns a proxy's error if that is a refusal to ask as that proxy, which could disturb it or expose its secrets.
// Otherwise it returns nil.
func Refusal(err error) error {
	if refusal, ok := errors.AsType[outcome.ArgumentError](err); ok {
		return refusal
	}
	return nil
}

func (cp *ControlPlane) expect(ctx context.Context, s *snapshot) error {
	if s.liveNode != nil {
		s.node = cmp.Or(s.liveNode(ctx), s.node)
	}
	o := cp.optionsFor(s)
	isKuma := source.IsKuma("", o.Node) // its token may be the only sign, and may not be lent
	if isKuma && !cp.AllowLockout {
		return source.ErrKumaLockout
	}
	if len(s.targets) > 0 && source.IsIstioAgent(o) {
		return source.ErrTargetsOnAgent
	}
	if source.IsIstioAgent(o) && !cp.AllowLockout { // only the proxy's node may show where the socket is
		return source.ErrAgentLockout
	}
	o.Dial.RawToken = o.Dial.RawToken || isKuma
	o, err := cp.introduce(s, o)
	if err != nil {
		return err
	}

	s.offer.isServer = true
	s.offer.askedAs = o.Node.GetId()
	s.isDelta = o.Transport == xds.Delta
	fetched, list, err := cp.fetch(ctx, s, o)
	if fetched.Unconnected != nil {
		return cp.explain(o, fetched.Unconnected)
	}
	services := s.services(list)
	if cp.KeepServed {
		s.offer.served = fetched.Snapshot
	}
	s.offer.isIstiod = fetched.Tracker.Kind(cp.Preset) == xds.Istiod
	s.noteUnusedClusters(fetched)
	cp.expectRouting(s, fetched)
	s.findRejected(fetched, cp.Name)
	s.probeOwnStreams(ctx, o)

	switch version, hasClusters := fetched.Versions[served.Clusters]; {
	case s.offer.unanswered != nil:
		return errNoAnswer
	case len(s.targets) > 0 && fetched.Refusals[served.Listeners] != nil && fetched.Tracker.Responses == 0:
		return cp.serverError(ctx, o, fetched.Refusals[served.Listeners])
	case len(s.targets) > 0:
		s.offer.versions[allCDS] = version
		cp.expectReached(s, fetched, services)
	case hasClusters:
		s.offer.versions[allCDS] = version
		cp.expectServed(s, fetched.Clusters, services, list.Clusters.Assumed)
	case list.Asks(list.Clusters):
		if silences := fetched.Tracker.Explain(o, cp.Preset); ctx.Err() != nil && len(silences) > 0 {
			s.offer.unanswered = delivery.UnknownNode(silences[0].Cause)
			s.offer.absent[wholeProxy] = s.offer.unanswered
		}
		return cp.serverError(ctx, o, err)
	}

	if err != nil && ctx.Err() == nil && !errors.Is(err, context.DeadlineExceeded) {
		return cp.serverError(ctx, o, err)
	}
	return cp.expectAssignments(s, fetched, services)
}

// introduce returns options with the node that the server may get, and notes what that lacks.
func (cp *ControlPlane) introduce(s *snapshot, o xds.Options) (_ xds.Options, err error) {
	var lendNotes []string
	if cp.Lend != nil && cp.asksAs(s) {
		if o.Node, lendNotes, err = cp.Lend(s.source, s.node, s.bootstrapText); err != nil {
			return o, err
		}
	}

	o, notes := source.AsReader(cp.Preset, o)
	for _, text := range slices.Concat(lendNotes, notes) {
		s.note(text)
	}
	return o, nil
}

// asksAs reports whether the server is asked with a proxy's own node.
func (cp *ControlPlane) asksAs(s *snapshot) bool {
	id := s.node.GetId()
	return id != "" && (cp.NodeID == "" || cp.NodeID == id)
}

// fetch asks for what the proxy subscribes to.
func (cp *ControlPlane) fetch(ctx context.Context, s *snapshot, o xds.Options) (*source.Fetched, *subscription.List, error) {
	// A running proxy has a node cluster, but its dump may lack one that came from the command line.
	node := &corev3.Node{Id: o.Node.GetId(), Cluster: cmp.Or(o.Node.GetCluster(), "unknown"), Locality: o.Node.GetLocality()}
	server := &source.Server{
		Options: o, Preset: cp.Preset, Proxy: source.NewProxy(node, s.bootstrapText), IsRunning: true, Targets: s.targets,
		SkipRouting:    !s.needsRouting(),
		OnSilence:      cp.OnSilence,
		HasDefaultWait: cp.HasDefaultWait,
	}
	list := server.Proxy.Subscriptions
	list.Overrides = cp.Overrides
	s.addSubscriptions(list, o.Dial.Target)

	fetched, err := server.Fetch(ctx, func(ev *xds.Event) error {
		s.noteResponse(ev)
		if !ev.IsCDS() {
			for _, r := range ev.Resources {
				s.offer.assignmentVersions[r.Name] = ev.Version
			}
		}
		return nil
	})

	if _, hasClusters := fetched.Versions[served.Clusters]; list.Asks(list.Clusters) && !hasClusters && isUnimplemented(err) {
		s.note("the control plane does not serve CDS, so only the endpoints of EDS clusters were compared")
		s.offer.lacksCDS = true
		return cp.fetch(ctx, s, o)
	}
	return fetched, list, err
}

// needsRouting reports whether the comparison needs the server's listeners and routes.
func (s *snapshot) needsRouting() bool {
	switch {
	case len(s.targets) > 0:
		return true
	case s.client == diag.GRPC:
		return false
	}
	return len(s.names) == 0 || s.hasRoutingFault()
}

func isUnimplemented(err error) bool {
	failed, ok := errors.AsType[*xds.StreamError](err)
	if !ok {
		return false
	}
	return failed.Code == codes.Unimplemented || failed.HTTP == http.StatusNotFound
}

// noteResponse records a response that is too large for the proxy.
func (s *snapshot) noteResponse(ev *xds.Event) {
	if limit := s.link.MessageLimit; ev.Kind == xds.Received && limit > 0 && proto.Size(ev.Message) > limit {
		s.offer.fault = delivery.TooLarge(proto.Size(ev.Message), limit)
	}
}

func (cp *ControlPlane) optionsFor(s *snapshot) xds.Options {
	o := cp.Options
	o.Transport = cmp.Or(o.Transport, s.adsTransport, s.transport())
	o.Client = s.client
	isStream := o.Transport == xds.SotW || o.Transport == xds.Delta
	if isStream && s.adsTransport != "" && o.Service == xds.ServiceAuto {
		o.Service = xds.ServiceADS
	}

	if cp.asksAs(s) {
		o.Node = s.node
	} else if s.node.GetId() == "" {
		s.note(fmt.Sprintf("the proxy's node is unknown, so the control plane was asked as %q (--node-id)", o.Node.GetId()))
	}
	return o
}

// transport returns the transport of a proxy without ADS.
func (s *holdings) transport() xds.Transport {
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

// expectReached is expectServed for a gRPC client, which asks only for the clusters that its routes lead to.
func (cp *ControlPlane) expectReached(s *snapshot, fetched *source.Fetched, services map[string]string) {
	asked := fetched.Tracker.Names()
	maps.DeleteFunc(services, func(_, service string) bool { return !slices.Contains(asked, service) })
	for _, m := range served.Messages[*clusterv3.Cluster](fetched.Served.Clusters) {
		if own := s.clusters[m.GetName()]; own != nil && own.definition != nil && s.selects(own.name, own.service) {
			s.served[own.name] = cp.cluster(m)
		}
	}
}

func (cp *ControlPlane) cluster(m *clusterv3.Cluster) *servedCluster {
	data, _ := proto.MarshalOptions{Deterministic: true}.Marshal(m) // decoded messages always encode
	return cp.clusters.get(sha256.Sum256(data), func() *servedCluster { return newServedCluster(m) })
}

// expectServed records the clusters that the proxy should have, and updates services to those that use EDS. isCopy is set if
// the proxy is a copy that fetch --with-clusters has saved.
func (cp *ControlPlane) expectServed(s *snapshot, clusters []xds.Cluster, services map[string]string, isCopy bool) {
	var all []*servedCluster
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
		if isCopy {
			c.Message = source.AsInConfigDump(c.Message)
			s.partlyCompared[allCDS] = true
		}
		all = append(all, cp.cluster(c.Message))
	}
	s.expectClusters(all)
	for name, own := range s.clusters {
		if own.viaCDS && !offered[name] {
			delete(services, name)
		}
	}
}

var errNoAnswer = errors.New("the control plane did not answer for this node")

func (cp *ControlPlane) serverError(ctx context.Context, o xds.Options, err error) error {
	if ctx.Err() != nil {
		return errNoAnswer
	}
	return cp.explain(o, err)
}

func (cp *ControlPlane) explain(o xds.Options, err error) error {
	if failed, ok := errors.AsType[*xds.StreamError](err); ok {
		cause, hints := source.ExplainConnection(o, cp.TLSAdvice, failed)
		if cp.IsFromBootstrap && len(hints) == 0 {
			hints = source.OverrideHints(o, failed)
		}
		err = errors.New(strings.Join(append([]string{cmp.Or(cause, failed.Text)}, hints...), "; "))
	} else if hints := hint.Of(err); len(hints) > 0 {
		err = errors.New(err.Error() + "; " + strings.Join(hints, "; "))
	}
	return fmt.Errorf("control plane: %w", err)
}
