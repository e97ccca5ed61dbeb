package source

import (
	"cmp"
	"errors"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/base/connfail"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/base/outcome"
	"github.com/edsctl/edsctl/internal/live/xds"
)

// kumaKey matches the keys of the node metadata that kuma-dp sets. Other control planes use names such as dataplane.region.
var kumaKey = lazy.Regexp(`^dataplane\.(admin|appProbeProxy|dns|proxyType|readinessReporter|resource|token)(\.|$)`)

// ErrKumaLockout is returned instead of holding the node id of a Kuma proxy.
var ErrKumaLockout error = outcome.ArgumentError{Err: hint.Errorf("connecting to Kuma with a proxy's node id can lock that proxy out; pass --allow-lockout to do it anyway")}

// IsKuma reports whether a node belongs to Kuma, judging by the value of --as or by the metadata that kuma-dp sets. Kuma
// allows one stream per node id, so connecting as a live proxy can lock that proxy out.
func IsKuma(preset string, node *corev3.Node) bool {
	for key := range node.GetMetadata().GetFields() {
		if kumaKey().MatchString(key) {
			return true
		}
	}
	return preset == "kuma"
}

// kumaMark returns the metadata by which IsKuma knows a saved copy of a Kuma proxy, whose other metadata may be secret.
func kumaMark(node *corev3.Node) *structpb.Struct {
	const key = "dataplane.proxyType"
	proxyType := cmp.Or(node.GetMetadata().GetFields()[key].GetStringValue(), "dataplane")
	return &structpb.Struct{Fields: map[string]*structpb.Value{key: structpb.NewStringValue(proxyType)}}
}

// checkNodeIsFree returns the error that ends a watch whose node id another client has. If the watch retried, it would take
// the id at that proxy's next restart. After a response, the other client may be the watch's own previous stream.
func (s *Server) checkNodeIsFree(ev *xds.Event) error {
	if ev.Kind == xds.Received {
		s.hasHeldNode.Store(true)
	}
	if ev.Kind != xds.Closed || s.hasHeldNode.Load() {
		return nil
	}

	failed, ok := errors.AsType[*xds.StreamError](ev.Err)
	if !ok || !(connfail.Failure{Text: failed.Text}).IsNodeInUse() {
		return nil
	}
	return s.Explain(failed) // not a StreamError, which the search would retry
}
