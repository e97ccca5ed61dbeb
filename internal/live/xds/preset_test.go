package xds

import (
	"strings"
	"testing"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
)

func applyPreset(t *testing.T, name string, n *corev3.Node) *corev3.Node {
	t.Helper()
	p, err := FindPreset(name)
	if err != nil {
		t.Fatal(err)
	}
	p.Apply(n)
	return n
}

func TestIstioNamespaceFollowsNodeID(t *testing.T) {
	t.Parallel()
	for id, want := range map[string]string{
		"": "default", "malformed": "default",
		"sidecar~10.0.0.1~web-0.shop~shop.svc.cluster.local": "shop",
		"router~10.0.0.1~gw.v1.edge~cluster.local":           "edge",
	} {
		n := applyPreset(t, "istio-sidecar", &corev3.Node{Id: id, Metadata: &structpb.Struct{}})
		if got := n.GetMetadata().GetFields()["NAMESPACE"].GetStringValue(); got != want {
			t.Errorf("%q: NAMESPACE is %q, want %q", id, got, want)
		}
	}
}

func TestEnvoyPresetSendsBuildVersion(t *testing.T) {
	t.Parallel()
	v := applyPreset(t, "envoy", &corev3.Node{}).GetUserAgentBuildVersion().GetVersion()
	if v.GetMajorNumber() != 1 || v.GetMinorNumber() != envoyapi.NewestEnvoy {
		t.Errorf("version %v", v)
	}
}

func TestHintsFitThePreset(t *testing.T) {
	t.Parallel()
	o := Options{Transport: Delta, Node: &corev3.Node{Id: "n", Cluster: "ns/gw"}}
	for preset, want := range map[string]string{
		"": `the server has nothing for node id "n"`, "consul": `Consul has no proxy with the service id "n"`,
		"envoy-gateway": `Envoy Gateway has no Gateway "ns/gw"`, "kuma": `Kuma has no Dataplane "n"`,
	} {
		got := NewTracker([]string{"typo"}).Explain(o, preset)[0]
		namesBoth := strings.HasPrefix(got.Cause, want) && strings.HasSuffix(got.Cause, `; or the server has no assignment named "typo"`)
		if !namesBoth || got.Try[len(got.Try)-1] != withoutNames {
			t.Errorf("--as %q: %+v", preset, got)
		}
	}
}
