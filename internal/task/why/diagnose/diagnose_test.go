package diagnose_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edsctl/edsctl/internal/task/why/diagnose"
	"github.com/edsctl/edsctl/pkg/diag"
)

func TestOrderAndNames(t *testing.T) {
	// The routes meet the problems in the reverse order of the report.
	troubled := proxy(routes(routeTo("/c", "cart"), routeTo("/a", "api"), routeTo("/w", "web")),
		clusterOf("cart", host(1), host(2, unhealthy)), emptyCluster("api"), clusterOf("web", host(3)), clusterOf("bad", namedHost))
	runScenarios(t, []scenario{
		{
			name: "by effect, then along the chain", files: troubled,
			causes: []string{"requests_fail endpoint-not-ip bad", "requests_fail no-hosts api", "warning health-status cart"},
		},
		{
			name: "one name", files: troubled, cluster: "cart",
			causes:  []string{"requests_fail endpoint-not-ip bad", "warning health-status cart"},
			checked: diagnose.Checked{Routes: 3, Clusters: 1, Hosts: 2},
		},
		{name: "misspelt name", files: troubled, cluster: "carts", err: `is named "carts"`, usage: true},
		{
			name:   "a cause that two files share is listed once",
			files:  files{"a.yaml": toWeb(emptyCluster("web"))["envoy.yaml"], "b.yaml": toWeb(emptyCluster("web"))["envoy.yaml"]},
			causes: []string{"requests_fail no-hosts web | a.yaml:4 | b.yaml:4"},
		},
	})
}

// An answer without a cause must say what it has not seen.
func TestGeneralGaps(t *testing.T) {
	const askProxy, saveLog = "edsctl why admin://ADMIN", "kubectl logs POD -c CONTAINER >access.log"
	const askClient = "edsctl why csds://HOST:PORT"
	healthy := response("web", zone("a", "load_balancing_weight: 1", hosts(host(1))))
	tests := []struct {
		scenario
		commands []string
	}{
		{scenario{name: "no cause", files: healthy}, []string{askProxy, saveLog}},
		{scenario{name: "gRPC has no access log", files: healthy, clients: []diag.Client{diag.GRPC}}, []string{askClient}},
		{scenario{name: "both clients", files: healthy, clients: diag.Clients[:]}, []string{askProxy, saveLog, askClient}},
		{scenario{name: "failure", files: response("web")}, nil},
		{scenario{name: "share", files: healthy, endpoint: "zone=a"}, nil},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			report, err := tt.ask(t)
			must(t, err)
			var got []string
			for _, gap := range report.Unchecked {
				got = append(got, gap.Command)
			}
			if diff := cmp.Diff(tt.commands, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}
