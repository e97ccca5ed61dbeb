package xds

import (
	"testing"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
)

func TestIstioPresetsSendAClusterIDOnlyWithTheirOwnNode(t *testing.T) {
	for _, name := range []string{"istio-sidecar", "istio-router", "istio-waypoint", "istio-grpc"} {
		preset, err := FindPreset(name)
		if err != nil {
			t.Fatal(err)
		}
		for id, want := range map[string]string{"": "Kubernetes", "sidecar~10.1.1.1~web.shop~shop.svc.cluster.local": ""} {
			node := &corev3.Node{Id: id}
			preset.Apply(node)
			if got := node.GetMetadata().GetFields()["CLUSTER_ID"].GetStringValue(); got != want {
				t.Errorf("%s with the id %q: CLUSTER_ID is %q, want %q", name, id, got, want)
			}
		}
	}
}
