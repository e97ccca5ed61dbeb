package cli

import (
	"testing"
	"time"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"

	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/edscheck"
)

func TestLibraryObjectsIfASnapshotCacheFails(t *testing.T) {
	t.Parallel()
	envoy, proxyless := shopResources(socketListener), shopResources(apiListener)
	spare := "eds cluster_name: spare, endpoints: [" + localityOf("a", 1, "192.0.2.9") + "]"
	const withheld = `the server has "spare", .* withholds all assignments`
	for name, tt := range map[string]struct {
		resources resourceSet
		client    diag.Client
		code      int
		want      string
	}{
		"sound":                      {envoy, diag.Envoy, exit.OK, "1 assignment"},
		"sound for gRPC":             {proxyless, diag.GRPC, exit.OK, "1 assignment"},
		"service name":               {envoy.with("{eds_config", "{service_name: v2, eds_config").with("cluster_name: web", "cluster_name: v2"), diag.Envoy, exit.OK, "1 assignment"},
		"unused assignment":          {envoy.plus(spare), diag.Envoy, exit.Unanswered, withheld},
		"unused assignment for gRPC": {proxyless.plus(spare), diag.GRPC, exit.Unanswered, withheld},
		"renamed assignment":         {envoy.with("cluster_name: web", "cluster_name: v2"), diag.Envoy, exit.Unanswered, `"web".*has "v2"`},
		"invalid assignment":         {envoy.with("192.0.2.1", "web.example.com"), diag.Envoy, exit.Findings, `web.example.com.*Envoy rejects`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			snapshot := tt.resources.with("weight: 3", "weight: 1").asSnapshot(t)
			args := []string{"validate", serveSnapshot(t, snapshot, cacheInADSMode), "--client", tt.client.String()}
			if tt.code == exit.Unanswered {
				expectAtTimeout(t, time.Second, tt.code, tt.want, args...)
			} else {
				expectRun(t, tt.code, tt.want, args...)
			}

			report := edscheck.ValidateSnapshot(snapshot, edscheck.Options{Client: tt.client})
			if objects := report.Count(diag.Error)+report.Count(diag.Warning) > 0; objects != (tt.code != exit.OK) {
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
