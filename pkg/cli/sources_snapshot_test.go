package cli

import (
	"testing"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/edscheck"
)

func TestLibraryObjectsIfASnapshotCacheFails(t *testing.T) {
	t.Parallel()
	envoy, proxyless := shopResources(socketListener), shopResources(apiListener)
	spare := "eds cluster_name: spare, endpoints: [" + localityOf("a", 1, "192.0.2.9") + "]"
	for name, tt := range map[string]struct {
		resources resourceSet
		client    diag.Client
		fails     bool
	}{
		"sound":                      {envoy, diag.Envoy, false},
		"sound for gRPC":             {proxyless, diag.GRPC, false},
		"service name":               {envoy.with("{eds_config", "{service_name: v2, eds_config").with("cluster_name: web", "cluster_name: v2"), diag.Envoy, false},
		"unused assignment":          {envoy.plus(spare), diag.Envoy, true},
		"unused assignment for gRPC": {proxyless.plus(spare), diag.GRPC, true},
		"renamed assignment":         {envoy.with("cluster_name: web", "cluster_name: v2"), diag.Envoy, true},
		"invalid assignment":         {envoy.with("192.0.2.1", "web.example.com"), diag.Envoy, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			snapshot := tt.resources.with("weight: 3", "weight: 1").asSnapshot(t)
			args := []string{"validate", serveSnapshot(t, snapshot, cacheInADSMode), "--client", tt.client.String()}
			if tt.fails { // a withheld assignment shows only as a timeout
				args = append(args, "--timeout=1s")
			}
			if stdout, stderr, code := runMain(t, args...); (code != 0) != tt.fails {
				t.Errorf("exit code %d: %s%s", code, stdout, stderr)
			}

			report := edscheck.ValidateSnapshot(snapshot, edscheck.Options{Client: tt.client})
			if objects := report.Count(diag.Error)+report.Count(diag.Warning) > 0; objects != tt.fails {
				t.Errorf("the library reports %v", report)
			}
		})
	}
}

func TestLibraryNeedsTheAssignmentOfAnEDSCluster(t *testing.T) {
	t.Parallel()
	for text, fails := range map[string]bool{"cds name: web, " + edsOverADS: true, inlineCluster("web", "STATIC", "192.0.2.1"): false} {
		cluster := resourceSet(text).decoded(t)[0].Message.(*clusterv3.Cluster)
		if err := edscheck.Validate(nil, edscheck.Options{Cluster: cluster}).Err(); (err != nil) != fails {
			t.Errorf("%s: got %v", text, err)
		}
	}
}
