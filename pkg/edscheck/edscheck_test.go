package edscheck_test

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"github.com/envoyproxy/go-control-plane/pkg/cache/types"
	"github.com/envoyproxy/go-control-plane/pkg/cache/v3"
	"github.com/envoyproxy/go-control-plane/pkg/resource/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/edscheck"
	"github.com/edsctl/edsctl/pkg/simulate"
)

func TestRejections(t *testing.T) {
	t.Parallel()
	duplicates := orders(zone("a", 1, "192.0.2.1", 80), zone("b", 1, "192.0.2.1", 80))
	tests := []struct {
		name    string
		cla     *endpointv3.ClusterLoadAssignment
		options edscheck.Options
		rule    string
	}{
		{name: "port out of range", cla: orders(zone("a", 1, "192.0.2.1", 70000)), rule: "socket-address-port-range"},
		{name: "nil assignment", rule: "cla-cluster-name-empty"},
		{name: "invalid UTF-8", cla: orders(zone("\xff", 1, "192.0.2.1", 80)), rule: "resource-not-unpackable"},
		{name: "Envoy accepts duplicates", cla: duplicates},
		{name: "gRPC rejects duplicates", cla: duplicates, options: edscheck.Options{Client: diag.GRPC}, rule: "duplicate-endpoint"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			_, simulateErr := edscheck.Simulate(tt.cla, tt.options)
			for _, err := range []error{edscheck.Validate(tt.cla, tt.options).Err(), simulateErr} {
				rejected, ok := errors.AsType[*edscheck.RejectedError](err)
				if tt.rule == "" && err != nil || tt.rule != "" && (!ok || rejected.Verdict.Rule != tt.rule) {
					t.Errorf("got %v (%#v), want rule %q", err, rejected, tt.rule)
				}
			}
		})
	}
}

func TestSnapshotReportsEachCluster(t *testing.T) {
	t.Parallel()
	snapshot, err := cache.NewSnapshot("1", map[resource.Type][]types.Resource{resource.ClusterType: {
		ordersCluster("waiting", false),
		&clusterv3.Cluster{Name: "good", LoadAssignment: orders(zone("a", 1, "192.0.2.1", 80))},
		&clusterv3.Cluster{Name: "bad", LoadAssignment: orders(zone("a", 1, "orders.example.com", 80))},
	}})
	if err != nil {
		t.Fatal(err)
	}
	if err := edscheck.ValidateSnapshot(snapshot, edscheck.Options{}).Err(); err == nil || !strings.Contains(err.Error(), "malformed IP address") {
		t.Errorf("ValidateSnapshot: got %v, want the host name rejected", err)
	}
	results, err := edscheck.SimulateSnapshot(snapshot, edscheck.Options{})
	if len(results) != 1 || results[0].Cluster.Name != "good" || err == nil || !strings.Contains(err.Error(), `"waiting" has no assignment`) {
		t.Errorf("SimulateSnapshot: got %d results and %v", len(results), err)
	}
}

func TestSnapshotIsOneResponse(t *testing.T) {
	t.Parallel()
	cart, invalid := ordersCluster("cart", false), orders(zone("a", 0, "192.0.2.2", 80))
	cart.EdsClusterConfig.ServiceName, invalid.ClusterName = "cart", "cart"
	snapshot, err := cache.NewSnapshot("1", map[resource.Type][]types.Resource{
		resource.ClusterType:  {cart, ordersCluster("orders", false)},
		resource.EndpointType: {invalid, orders(zone("a", 1, "192.0.2.1", 80))},
	})
	if err != nil {
		t.Fatal(err)
	}

	valid := edscheck.ValidateSnapshot(snapshot, edscheck.Options{}).Resources[1]
	if v := valid.Verdicts[diag.Envoy]; valid.Name != "orders" || v.Kind != diag.Rejected || v.Rule != "locality-weight-zero" {
		t.Errorf("ValidateSnapshot: got %+v for %q", v, valid.Name)
	}
	if results, err := edscheck.SimulateSnapshot(snapshot, edscheck.Options{}); len(results) > 0 || err == nil {
		t.Errorf("SimulateSnapshot: got %d results and %v", len(results), err)
	}
}

func TestInvalidArguments(t *testing.T) {
	t.Parallel()
	cla := orders(zone("a", 1, "192.0.2.1", 80))
	check := func(want string, errs ...error) {
		t.Helper()
		for _, err := range errs {
			if want == "" && err != nil || want != "" && (err == nil || !strings.Contains(err.Error(), want)) {
				t.Errorf("got %v, want %q", err, want)
			}
		}
	}
	for _, tt := range []struct {
		options edscheck.Options
		want    string
	}{
		{edscheck.Options{EnvoyVersion: 3}, "unknown Envoy version 3"},
		{edscheck.Options{EnvoyVersion: 36}, ""},
		{edscheck.Options{EnvoyVersion: envoyapi.NewestEnvoy}, ""},
		{edscheck.Options{EnvoyVersion: envoyapi.NewestEnvoy + 1}, "unknown Envoy version"},
		{edscheck.Options{Client: 7}, "unknown client 7"},
	} {
		_, err := edscheck.Simulate(cla, tt.options)
		_, snapshotErr := edscheck.SimulateSnapshot(&cache.Snapshot{}, tt.options)
		check(tt.want, err, snapshotErr, edscheck.Validate(cla, tt.options).Err(), edscheck.ValidateSnapshot(&cache.Snapshot{}, tt.options).Err())
	}
	for _, snapshot := range []edscheck.Snapshot{nil, (*cache.Snapshot)(nil)} {
		_, err := edscheck.SimulateSnapshot(snapshot, edscheck.Options{})
		check("the snapshot is nil", err, edscheck.ValidateSnapshot(snapshot, edscheck.Options{}).Err())
	}
}

func TestInvalidArgumentsCountAsAnError(t *testing.T) {
	t.Parallel()
	report := edscheck.ValidateSnapshot(&cache.Snapshot{}, edscheck.Options{EnvoyVersion: 3})
	if errs, warnings := report.Count(diag.Error), report.Count(diag.Warning); errs != 1 || warnings != 0 {
		t.Errorf("got %d errors and %d warnings, want 1 and 0", errs, warnings)
	}
}

func TestPrintedReportOmitsTheOtherClient(t *testing.T) {
	t.Parallel()
	const rule = "locality-missing"
	cla := orders(zone("a", 1, "192.0.2.1", 80))
	cla.Endpoints[0].Locality = nil
	for _, client := range diag.Clients {
		report := edscheck.Validate(cla, edscheck.Options{Client: client})
		if !slices.ContainsFunc(report.Findings, func(f diag.Finding) bool { return f.Rule == rule }) {
			t.Errorf("%s: the findings lack %s", client, rule)
		}
		if got := strings.Contains(report.String(), rule); got != (client == diag.GRPC) {
			t.Errorf("%s: got\n%s", client, report)
		}
	}
}

func TestFromResourceWithoutOptions(t *testing.T) {
	t.Parallel()
	for port, want := range map[uint32]diag.VerdictKind{80: diag.Accept, 70000: diag.Rejected} {
		result, err := simulate.FromResource(eds.FromProto(orders(zone("a", 1, "192.0.2.1", port)), nil), diag.Envoy, nil)
		if err != nil || result.Verdict != want {
			t.Errorf("port %d: got %+v, %v; want %s", port, result, err, want)
		}
	}
}

// A program panics at start if two of its packages register the same proto file.
func TestImportFromAnotherModule(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a program")
	}
	t.Parallel()
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	for _, name := range []string{"../../go.mod", "../../go.sum", "testdata/consumer/main.go"} {
		data, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, filepath.Base(name)), data, 0o600); err != nil {
			t.Fatal(err)
		}
	}

	// A workspace shares this module's compiled packages. With a replace directive and -trimpath, they would be compiled again.
	var out []byte
	for _, args := range [][]string{
		{"mod", "edit", "-module=example.com/consumer"},
		{"work", "init", ".", root},
		{"run", "."},
	} {
		cmd := exec.CommandContext(t.Context(), "go", args...)
		cmd.Dir = dir
		cmd.Env = append(cmd.Environ(), "GOWORK="+filepath.Join(dir, "go.work"))
		if out, err = cmd.CombinedOutput(); err != nil {
			t.Fatalf("go %s: %v\n%s", args[0], err, out)
		}
	}
	if want := "orders 50 <nil>\n"; string(out) != want {
		t.Errorf("got %q, want %q", out, want)
	}
}

func TestOutageIsAnError(t *testing.T) {
	t.Parallel()
	unweighted := orders(zone("a", 1, "192.0.2.1", 80))
	unweighted.Endpoints[0].LoadBalancingWeight = nil
	if err := edscheck.Validate(unweighted, edscheck.Options{}).Err(); err != nil {
		t.Errorf("Envoy needs no locality weights, but got %v", err)
	}

	forGRPC := edscheck.Options{Client: diag.GRPC}
	err := edscheck.Validate(unweighted, forGRPC).Err()
	if _, isRejected := errors.AsType[*edscheck.RejectedError](err); err == nil || isRejected {
		t.Errorf("got %v, want an error that is no rejection", err)
	}
	if result, err := edscheck.Simulate(unweighted, forGRPC); err != nil || result.Unavailable != 1 {
		t.Errorf("got %+v and %v, want a result in which every call fails", result, err)
	}
}
