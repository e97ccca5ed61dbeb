package workspace

import (
	"errors"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

func TestAbsentErrorNamesTheCause(t *testing.T) {
	t.Parallel()
	remark, fatal := diag.Problem{Rule: "no-assignment", Message: "remark"}, diag.Problem{Rule: "syntax", Message: "fatal"}
	for want, r := range map[string]*eds.Resource{
		"a: the file contains no assignment": {File: "a"},
		"a: remark":                          {File: "a", Problems: []diag.Problem{remark}},
		"a: fatal":                           {File: "a", Problems: []diag.Problem{remark}, Around: []diag.Problem{fatal}},
		"b: fatal":                           {File: "a", Problems: []diag.Problem{remark}, Cluster: &eds.Cluster{File: "b", Problems: []diag.Problem{fatal}}},
	} {
		if got := AbsentError(r).Error(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	err := AbsentError(&eds.Resource{File: input.Stdin, Problems: []diag.Problem{fatal}})
	if broken, _ := errors.AsType[BrokenFileError](err); broken.Path != "-" {
		t.Errorf("standard input: got the path %q", broken.Path)
	}
}

func TestNamedFileWithoutAnAssignmentIsAnError(t *testing.T) {
	t.Parallel()
	for text, wantError := range map[string]bool{"a: b": true, response(edsCluster("a", "a")): false} {
		if _, err := openWith(t, Config{}).Inventory(t.Context(), []string{writeTree(t, "a.yaml", text) + "/a.yaml"}); (err != nil) != wantError {
			t.Errorf("%s: got the error %v", text, err)
		}
	}
}

func TestSimulationFindsOtherClustersInTheDeployment(t *testing.T) {
	t.Parallel()
	inv, _ := inventoryOf(t, "a.yaml", proxyWith("name: a", "192.0.2.1", "80"), "b.yaml", assignmentsNamed("b"))
	if o := inv.Assignments[0].SimulationOptions(nil); o.Clusters.Assignment("a") == nil || !o.Clusters.Complete() {
		t.Errorf("in a bootstrap: got %+v", o.Clusters)
	}
	if o := inv.Assignments[1].SimulationOptions(nil); o.Clusters != nil {
		t.Errorf("without a cluster: got %+v", o.Clusters)
	}
}

func TestRejectionsInALog(t *testing.T) {
	t.Parallel()
	const (
		prefix   = "[2026-01-02 03:04:05.678][1][warning][config] [source/extensions/config_subscription/grpc/grpc_subscription_impl.cc:138] "
		rejected = prefix + "gRPC config for type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment rejected: malformed IP address: db\n"
		other    = prefix + "something else\n"
	)
	for _, tt := range []struct {
		text            string
		findings, notes int
	}{{other + rejected, 1, 0}, {other, 0, 1}} {
		v, err := openWith(t, Config{}).Validate(t.Context(), []string{writeTree(t, "envoy.log", tt.text) + "/envoy.log"})
		if err != nil || len(v.Findings) != tt.findings || len(v.Notes) != tt.notes {
			t.Fatalf("%s: got %+v, the notes %q and the error %v", tt.text, v.Findings, v.Notes.Format(nil), err)
		}
		for _, f := range v.Findings {
			if f.Span.Start.Line != 2 || !strings.Contains(f.Message, "malformed IP address") {
				t.Errorf("got %+v", f)
			}
		}
	}
}
