package cli

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/cmdutil/exit"
)

func TestUntilTestsTheClustersThatAssertDoes(t *testing.T) {
	t.Parallel()
	// The first host gets 50% in the cluster "plain", and 75% in "weighted".
	const usesWeb = "type: EDS, eds_cluster_config: {service_name: web, eds_config: {ads: {}}}"
	assignment := shopResources(socketListener).without("lds", "rds", "cds")
	resources := assignment.plus("cds name: plain, "+usesWeb, "cds name: weighted, common_lb_config: {locality_weighted_lb_config: {}}, "+usesWeb)
	server := resources.atAddress(t, onlyCDSAndEDS)
	proxy := serveHandler(t, resources.plus(string(assignment)).asAdmin(t))

	const inOne, inBoth = `share("192.0.2.1") == 0.5`, `share("192.0.2.1") >= 0.5`
	for _, source := range []string{server, server + "/web", proxy, proxy + "/web"} {
		expectRun(t, exit.Findings, "75", "simulate", source, "--assert", inOne)
		expectRun(t, exit.Unanswered, `false for "web" in cluster "weighted"`, "watch", source, "--max-updates=1", "--until", inOne)
		expectRun(t, 0, "2 endpoints", "watch", source, "--timeout=50s", "--until", inBoth)
	}

	for _, source := range []string{server, proxy} {
		expectRun(t, 0, "50", "simulate", source, "--name=plain", "--assert", inOne)
		expectRun(t, 0, "2 endpoints", "watch", source+"/plain", "--timeout=50s", "--until", inOne)
		for _, names := range [][]string{{"weighted"}, {"plain", "weighted"}, {"plain", "web"}} {
			expectRun(t, exit.Unanswered, `false for "web"`, append([]string{"watch", source, "--max-updates=1", "--until", inOne}, names...)...)
		}
	}
}

func TestControlPlaneCannotSeeHealthChecks(t *testing.T) {
	t.Parallel()
	const checks = "health_checks: [{timeout: 1s, interval: 1s, healthy_threshold: 1, unhealthy_threshold: 1, tcp_health_check: {}}], "
	plain := shopResources(socketListener)
	checked := plain.with("cds name: web, ", "cds name: web, "+checks)
	server := checked.atAddress(t, ordinaryADS)

	for _, c := range []struct {
		source, client, condition string
		warnings                  int
	}{
		{server, "envoy", `healthy("all") == 2`, 1},
		{server, "envoy", `share("192.0.2.1") > 0`, 1},
		{server, "envoy", `count("health=UNHEALTHY") == 0`, 1},
		{server, "envoy", `endpoints.all(e, e.class == "healthy")`, 1},
		{server, "envoy", `priorities[0].healthy == 2`, 1},
		{server, "envoy", `count("all") == 2`, 0},
		{server, "grpc", `healthy("all") == 2`, 0},
		{plain.atAddress(t, ordinaryADS), "envoy", `healthy("all") == 2`, 0},
		{serveHandler(t, checked.asAdmin(t)), "envoy", `healthy("all") == 2`, 0},
	} {
		_, stderr, code := runMain(t, "watch", c.source+"/web", "--timeout=50s", "--client", c.client, "--until", c.condition)
		if code != 0 || strings.Count(stderr, "has health checks") != c.warnings {
			t.Errorf("%+v: exit code %d:\n%s", c, code, stderr)
		}
	}
}
