package validate_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/dev/startupcases"
	"github.com/edsctl/edsctl/internal/project/plan"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// seriousFindings returns the warnings and errors about a file.
func seriousFindings(text string, client diag.Client) []diag.Finding {
	file := eds.NewLoader(eds.Options{}).Load("envoy.yaml", []byte(text), true)
	report := validate.RunFile(file, validate.Options{Deployments: plan.Alone(file), Clients: []diag.Client{client}})
	return slices.DeleteFunc(report.Findings, func(f diag.Finding) bool { return f.Severity < diag.Warning })
}

func TestStartUp(t *testing.T) {
	t.Parallel()
	suite, err := startupcases.Load()
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range suite.Cases {
		var rules []string
		for _, f := range seriousFindings(suite.Bootstrap(c, map[string]string{"ADMIN": "9901", "LISTENER": "80", "BACKEND": "8080", "PIPE": "/run/web"}), diag.Envoy) {
			rules = append(rules, f.Rule)
			says := f.Clients[diag.Envoy].Message
			if stops := c.Error != ""; stops != f.IsInvalid() || !strings.Contains(says, c.Error) {
				t.Errorf("%s: got a finding of severity %s with Envoy's error %q, want the error %q", c.Name, f.Severity, says, c.Error)
			}
			if isOutage := c.Outage && f.Rule == rules[0]; f.FailsRequests != isOutage || isOutage && f.Severity != diag.Error {
				t.Errorf("%s: got a finding of severity %s that fails requests: %t, want %t", c.Name, f.Severity, f.FailsRequests, c.Outage)
			}
		}
		if got := strings.Join(rules, " "); got != c.Rule {
			t.Errorf("%s: got the rules %q, want %q", c.Name, got, c.Rule)
		}
	}
}

func TestAdminPortWithWildcards(t *testing.T) {
	t.Parallel()
	const format = "admin: {address: {socket_address: {port_value: 80, address: %s}}}\n" +
		"static_resources: {listeners: [{filter_chains: [{}], address: {socket_address: {port_value: 80, address: %s}}}]}"
	for _, tt := range []struct {
		admin, listener string
		errors          int
	}{
		{"0.0.0.0", "127.0.0.1", 1},
		{"127.0.0.1", "0.0.0.0", 1},
		{"127.0.0.1", "0.0.0.0, protocol: UDP", 0},
		{"127.0.0.1", "'::'", 0},
		{"127.0.0.1", "'::', ipv4_compat: true", 1},
		{"'::'", "0.0.0.0", 0},
		{"'::1'", "'::'", 1},
	} {
		if got := seriousFindings(fmt.Sprintf(format, tt.admin, tt.listener), diag.Envoy); len(got) != tt.errors {
			t.Errorf("%s and %s: got %v, want %d errors", tt.admin, tt.listener, got, tt.errors)
		}
	}
}

func TestOutlierThresholds(t *testing.T) {
	t.Parallel()
	const format = `resources: [{"@type": type.googleapis.com/envoy.config.cluster.v3.Cluster, name: a, type: EDS, ` +
		`eds_cluster_config: {eds_config: {ads: {}}}, outlier_detection: {%s}}]`
	for settings, want := range map[string][len(diag.Clients)]int{
		"interval: 1s":                     {},
		"consecutive_5xx: 3":               {diag.GRPC: 1},
		"consecutive_gateway_failure: 3":   {diag.Envoy: 1, diag.GRPC: 1},
		"failure_percentage_threshold: 50": {diag.Envoy: 1, diag.GRPC: 1},

		"consecutive_5xx: 3, enforcing_failure_percentage: 100":                    {},
		"consecutive_gateway_failure: 3, enforcing_consecutive_gateway_failure: 0": {},
	} {
		for _, client := range diag.Clients {
			if got := seriousFindings(fmt.Sprintf(format, settings), client); len(got) != want[client] {
				t.Errorf("%s for %s: got %v, want %d warnings", settings, client, got, want[client])
			}
		}
	}
}
