package cli

import (
	"strings"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/traffic/served"
)

// expectGate runs the strict gate with a wait that is not on the command line.
func expectGate(t *testing.T, code int, pattern string, args ...string) {
	t.Helper()
	args = append([]string{"diff", "--gate=strict", "--plaintext"}, args...)
	stdout, stderr, got := runMainWithEnv(t, map[string]string{waitVariable: ""}, args...)
	if got != code || !matchesUnwrapped(pattern, stdout+stderr) {
		t.Errorf("%q: exit code %d, want %d and %q in:\n%s%s", args, got, code, pattern, stdout, stderr)
	}
}

func TestGateNeedsTheClusters(t *testing.T) {
	t.Parallel()
	resources := shopResources(socketListener)
	server := resources.without("lds", "rds", "cds").asServer(t, ordinaryADS) + "/web"
	saved := saveIn(t, t.TempDir(), "web.yaml", resources.responses()["eds"])
	cluster := saveIn(t, t.TempDir(), "cds.yaml", resources.responses()["cds"])

	expectGate(t, exit.Unanswered, "REVIEW.* no clusters came in time.* hint: .*--cluster-wait", saved, server)
	expectGate(t, exit.OK, "^PASS.*not checked: clusters", saved, server, shortWait)
	expectGate(t, exit.OK, "^PASS", saved, server, "--cluster", cluster)
	expectGate(t, exit.OK, "^PASS", saved, server, "--cluster-wait=0")

	complete := resources.asServer(t, ordinaryADS) + "/web"
	for _, tt := range []struct {
		wait, server string
		code         int
	}{
		{"10ms", server, exit.Unanswered},
		{"0", server, exit.Unanswered},
		{"0", complete, exit.OK},
	} {
		_, stderr, code := runMainWithEnv(t, map[string]string{waitVariable: tt.wait}, "diff", "--gate=strict", "--plaintext", tt.server, saved)
		if code != tt.code {
			t.Errorf("%s=%s: exit code %d, want %d:\n%s", waitVariable, tt.wait, code, tt.code, stderr)
		}
	}
}

func TestGateNeedsTheListenersThatWereServed(t *testing.T) {
	t.Parallel()
	resources := shopResources(socketListener)
	complete := resources.asServer(t, ordinaryADS)
	silent := resources.without("lds", "rds").asServer(t, ordinaryADS)
	save := func(args ...string) string {
		return saveIn(t, t.TempDir(), "saved.yaml", expectRun(t, exit.OK, "", append([]string{"fetch", "--with-listeners", "--plaintext"}, args...)...))
	}
	static := "  listeners: [{name: shop, " + strings.Replace(socketListener, rdsSource, "route_config: {validate_clusters: false, "+virtualHosts+"}", 1) + "}]\n"
	withoutLDS := editBootstrap(t, bootstrapFor(t, silent, static), "lds_config: {ads: {}}, ", "")

	const missed = "no listeners came in time"
	for name, tt := range map[string]struct {
		old  string
		code int
		want string
	}{
		"a server":         {complete, exit.Unanswered, missed},
		"a saved copy":     {save(complete), exit.Unanswered, missed},
		"static listeners": {save(withoutLDS), exit.OK, "^PASS"},
		"files":            {resources.asFiles(t), exit.OK, "^PASS"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			expectGate(t, tt.code, tt.want, tt.old, silent)
		})
	}
}

func TestWatchWithoutAnAnswer(t *testing.T) {
	t.Parallel()
	silent, stop := serveStream(t, func(stream grpc.ServerStream) error {
		<-stream.Context().Done()
		return nil
	})
	t.Cleanup(stop)
	server := cartAndSearch().atAddress(t, ordinaryADS)

	for _, args := range [][]string{{"xds://" + silent, "--plaintext"}, {server, "typo"}, {server, "typo", "--transport=delta"}} {
		expectRun(t, exit.Unanswered, "edsctl: watch: no assignment was received", append([]string{"watch", "--for=200ms"}, args...)...)
	}
}

func TestWatchNeedsAnAssignmentForEDSClusters(t *testing.T) {
	t.Parallel()
	const none = "edsctl: watch: no assignment was received"
	inline := inlineCluster("local", "STATIC", "192.0.2.50")
	for name, tt := range map[string]struct {
		resources resourceSet
		code      int
		want      string
	}{
		"no assignment":           {cartAndSearch().without("eds"), exit.Unanswered, none},
		"only inline hosts":       {cartAndSearch().without("eds").plus(inline), exit.Unanswered, none},
		"no EDS cluster":          {resourceSet(inline), exit.OK, "local"},
		"a cluster without hosts": {"cds name: pass, type: ORIGINAL_DST, lb_policy: CLUSTER_PROVIDED", exit.OK, "1 cluster"},
		"assignments":             {cartAndSearch(), exit.OK, "search"},
	} {
		for _, transport := range []string{"--transport=sotw", "--transport=delta"} {
			t.Run(name+" "+transport, func(t *testing.T) {
				t.Parallel()
				expectRun(t, tt.code, tt.want, "watch", tt.resources.atAddress(t, ordinaryADS), transport, "--for=2s")
			})
		}
	}
}

func TestWatchNeedsEveryName(t *testing.T) {
	t.Parallel()
	server := cartAndSearch().atAddress(t, ordinaryADS)

	for _, transport := range []string{"--transport=sotw", "--transport=delta"} {
		t.Run(transport, func(t *testing.T) {
			t.Parallel()
			expectRun(t, exit.Unanswered, "watch: no assignment was received", "watch", server, "cart", "typo", transport, "--for=1s")
		})
	}
	expectRun(t, exit.OK, "cart", "watch", server, "cart", "typo", "--transport=delta", "--max-updates=1")
}

func TestStatusNotFoundIsAMissingName(t *testing.T) {
	t.Parallel()
	server, stop := serveStream(t, func(grpc.ServerStream) error { return status.Error(codes.NotFound, "no such cluster") })
	t.Cleanup(stop)
	expectRun(t, exit.Unanswered, "no such cluster", "fetch", "xds://"+server, "typo", "--plaintext", "--transport=unary", "--cluster-wait=0")
}

func TestBorrowedNodeGetsListenersOnlyWithLDS(t *testing.T) {
	t.Parallel()
	for config, want := range map[string]bool{
		"":                        false,
		"lds_config: {ads: {}}, ": true,
		"lds_config: {path_config_source: {path: lds.yaml}}, ": false,
	} {
		seen := new(traffic)
		server := serveSnapshot(t, shopResources(socketListener).asSnapshot(t), ordinaryADS, seen.ofMessages())
		bootstrap := "{node: {id: edsctl, cluster: edge, user_agent_build_version: {}}, dynamic_resources: {" + config + "cds_config: {ads: {}}}}"
		dump := dumpOf(t, bootstrap, strings.TrimPrefix(inlineCluster("local", "STATIC", "192.0.2.50"), "cds "), socketListener, "EndpointsConfigDump")

		expectRun(t, exit.Findings, "the node of", "diff", dump, server, "--plaintext")
		if got := seen.count(string(served.Listeners)) > 0; got != want {
			t.Errorf("%q: listeners were requested: got %t, want %t", config, got, want)
		}
	}
}

func TestNacosIsNotAskedForListeners(t *testing.T) {
	t.Parallel()
	nacos := resourceSet(edsCluster("cart.DEFAULT-GROUP.public.nacos", "192.0.2.1")).plus("lds name: shop, "+socketListener,
		"rds name: main, "+strings.Replace(virtualHosts, "web", "cart.DEFAULT-GROUP.public.nacos", 1))
	for name, tt := range map[string]struct {
		resources resourceSet
		want      string
		isAsked   bool
	}{
		"Nacos":                         {nacos, "not checked: listeners", false},
		"a server that imports from it": {nacos.plus(edsCluster("web", "192.0.2.2")), "1 listener", true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			seen := new(traffic)
			server := serveSnapshot(t, tt.resources.asSnapshot(t), ordinaryADS, seen.ofMessages())
			expectRun(t, exit.OK, tt.want, "validate", server, "--plaintext")
			if isAsked := seen.count(string(served.Listeners)) > 0; isAsked != tt.isAsked {
				t.Errorf("listeners were requested: got %t, want %t", isAsked, tt.isAsked)
			}
		})
	}
}
