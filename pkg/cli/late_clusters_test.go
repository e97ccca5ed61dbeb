package cli

import (
	"bytes"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/pkg/internal/cmdutil/exit"
)

func TestExpiredWaitDoesNotShowThatAClusterIsGone(t *testing.T) {
	t.Parallel()
	resources := shopResources(socketListener).with("{eds_config", "{service_name: v2, eds_config").with("cluster_name: web", "cluster_name: v2")
	silent := resources.without("cds").atAddress(t, ordinaryADS)
	const wait = "--cluster-wait=100ms"

	expectRun(t, exit.OK, "PASS.*not checked: clusters", "diff", resources.asFiles(t), silent, "--name=web", "--gate=strict", wait)
	expectRun(t, exit.Failure, "--cluster-wait", "validate", silent, "--name=web", wait)
}

func TestClusterFileStandsInOnlyForItsOwnClusters(t *testing.T) {
	t.Parallel()
	invalid := shopResources(socketListener).with(edsOverADS, edsOverADS+", connect_timeout: 0s")
	server := invalid.atAddress(t, slowWithClusters) + "/web"
	const settings = ", type: EDS, eds_cluster_config: {eds_config: {ads: {}}}}"

	for name, want := range map[string]int{"web": exit.OK, "api": exit.Findings} {
		file := saveIn(t, t.TempDir(), "clusters.yaml", "{name: "+name+settings+"\n---\n{name: db"+settings)
		stdout, stderr, code := runMainWithEnv(t, map[string]string{waitVariable: ""}, "validate", server, "--cluster", file)
		if code != want {
			t.Errorf("with a cluster for %s: exit code %d, want %d:\n%s%s", name, code, want, stdout, stderr)
		}
	}
}

func TestClusterFromAPipeIsReadOnce(t *testing.T) {
	t.Parallel()
	server := shopResources(socketListener).atAddress(t, ordinaryADS) + "/web"
	var stdout, stderr bytes.Buffer
	env := testEnv(&stdout, &stderr, nil)
	env.Stdin = strings.NewReader("name: web\ntype: EDS\nlb_policy: MAGLEV\neds_cluster_config: {eds_config: {ads: {}}}")

	code := Main(t.Context(), env, []string{"simulate", server, "--cluster", "-"})
	if code != exit.OK || !strings.Contains(stdout.String(), "maglev") {
		t.Errorf("want the policy from the pipe, got exit code %d:\n%s%s", code, &stdout, &stderr)
	}
}

func TestOnlyLateClustersLeadToTheBootstrap(t *testing.T) {
	t.Parallel()
	resources := shopResources(socketListener)
	expectRun(t, exit.OK, "--cluster-wait.*--bootstrap", "validate", resources.without("cds").atAddress(t, ordinaryADS)+"/web", shortWait)

	screen, _ := screenOf(t, "validate", resources.without("lds", "rds").atAddress(t, ordinaryADS), shortWait)
	if !matchesUnwrapped("listeners were not read", screen) || matchesUnwrapped("pass --bootstrap", screen) {
		t.Errorf("want a note about the listeners, without --bootstrap:\n%s", screen)
	}

	server := resources.without("cds").atAddress(t, ordinaryADS)
	screen, _ = screenOf(t, "simulate", "xds://"+server+"/web", bootstrapFor(t, server, ""), shortWait)
	if !matchesUnwrapped("clusters were not read", screen) || matchesUnwrapped("static, pass --bootstrap", screen) {
		t.Errorf("want a note about the clusters, without the flag that was given:\n%s", screen)
	}
}
