package cli

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"google.golang.org/grpc/codes"

	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/live/xds"
)

func TestSilentServerScreen(t *testing.T) {
	t.Parallel()
	address, stop := serveStream(t, play(nil))
	defer stop()

	const want = `note: no answer yet for the node "edsctl"; the server may need --node-id or --bootstrap
edsctl: fetch: SERVER accepted the stream, but sent nothing for "web" within 10s
hint: many servers ignore unknown nodes; pass the proxy's --node-id, or its bootstrap:
      edsctl fetch xds://SERVER web --plaintext --bootstrap FILE
hint: the server may have no assignment named "web"
hint: a snapshot cache in ADS mode answers only requests for all its assignments; try --transport delta
`
	_, stderr, code := runMain(t, "fetch", address, "web", "--timeout=10s")
	if got := strings.ReplaceAll(stderr, address, "SERVER"); code != exit.Unanswered || got != want {
		t.Errorf("exit code %d with:\n%swant 4 with:\n%s", code, got, want)
	}
}

func TestScreensOfAServerThatSendsOnlyClusters(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]string{
		"wbe": `note: no answer yet for "wbe"; did you mean "web"?
edsctl: fetch: the server has no assignment named "wbe" for the node "edsctl"; did you mean "web"?
`,
		"web": `edsctl: fetch: SERVER sent clusters, but no assignment for "web" within 10s
hint: the server may have no assignment named "web"
hint: a snapshot cache in ADS mode answers only requests for all its assignments; try --transport delta
`,
		"--plaintext": `edsctl: fetch: SERVER sent clusters, but no assignment for "web" within 10s
hint: the server may not have the endpoints yet; raise --timeout
hint: a snapshot cache in ADS mode withholds all assignments if one of them matches no cluster; try --transport delta
`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			address := resourceSet("cds name: web, "+edsOverADS).atAddress(t, ordinaryADS)
			_, stderr, code := runMain(t, "fetch", address, name, "--timeout=10s")
			if got := strings.ReplaceAll(stderr, address, "SERVER"); code != exit.Unanswered || got != want {
				t.Errorf("exit code %d with:\n%swant 4 with:\n%s", code, got, want)
			}
		})
	}
}

func TestWatchGivesTheCauseOfASilenceOnce(t *testing.T) {
	t.Parallel()
	address, stop := serveStream(t, play(nil))
	defer stop()

	expectEventually(t, `node "edsctl"
 +likely cause: many servers ignore unknown nodes
hint: pass the proxy's --node-id, or its bootstrap:
      edsctl fetch \S+ web --plaintext --bootstrap FILE
hint: the server may have no assignment named "web"
hint: a snapshot cache .* try --transport delta
.* stalled: no assignment arrived in time
 +the client has no endpoints for it
`, "watch", address, "web")
}

func TestNoteSaysWhyTheClusterIsUnknown(t *testing.T) {
	t.Parallel()
	plain, weighted := assignmentOf("web", "192.0.2.1"), shopResources(socketListener).without("lds", "rds", "cds")
	for _, c := range []struct {
		resources   resourceSet
		kind        serverKind
		flags, want string
	}{
		{plain, onlyEDS, "web", ""},
		{plain, onlyEDS, "", ""},
		{plain, onlyEDS, "web -v", "refuses requests for clusters"},
		{weighted, onlyEDS, "web", "whether locality weights count"},
		{weighted, onlyEDS, "", "whether locality weights count"},
		{plain.plus("cds name: other, " + edsOverADS), ordinaryADS, "web", `none of the server's clusters uses "web"`},
	} {
		_, stderr, code := runMain(t, append([]string{"fetch", c.resources.atAddress(t, c.kind)}, strings.Fields(c.flags)...)...)
		hasWanted := strings.Contains(stderr, c.want) && strings.Contains(stderr, "note:") == (c.want != "")
		if code != 0 || !hasWanted || strings.Contains(stderr, "--cluster-wait") {
			t.Errorf("%q: exit code %d, want 0 and %q:\n%s", c.flags, code, c.want, stderr)
		}
	}

	ignoresClusters, stop := serveStream(t, play([]step{{"eds", sotw(xds.AssignmentURL(xds.V3), "1", "1", plain.decoded(t)[0].Message)}}))
	defer stop()
	expectRun(t, 0, "raise --cluster-wait", "fetch", ignoresClusters, "web", shortWait)
}

func TestADumpNeedsItsClusters(t *testing.T) {
	t.Parallel()
	plain := assignmentOf("web", "192.0.2.1")
	saved := filepath.Join(t.TempDir(), "saved.yaml")
	expectRun(t, exit.OK, "", "fetch", shopResources(socketListener).atAddress(t, ordinaryADS), "web", "--with-clusters", "-o", saved)
	before, _ := os.ReadFile(saved)

	ignoresClusters, stop := serveStream(t, play([]step{{"eds", sotw(xds.AssignmentURL(xds.V3), "1", "1", plain.decoded(t)[0].Message)}}))
	defer stop()
	expectRun(t, exit.Unanswered, "raise --cluster-wait.*lacks the clusters", "fetch", ignoresClusters, "web", shortWait, "--with-clusters", "-o", saved)
	expectRun(t, exit.Unanswered, "refuses CDS.*leave out --with-clusters", "fetch", plain.atAddress(t, onlyEDS), "--with-clusters", "-o", saved)
	if after, _ := os.ReadFile(saved); len(after) == 0 || string(after) != string(before) {
		t.Errorf("the saved copy is now:\n%s", after)
	}
}

func TestRefusalOfClustersIsSaidOnce(t *testing.T) {
	t.Parallel()
	server := "xds://" + shopResources(socketListener).without("lds", "rds", "cds").atAddress(t, onlyEDS)
	for _, c := range []struct {
		command, want string
		hasNote       bool
	}{
		{"fetch @/web -o table", "not checked: clusters", false},
		{"fetch @ -o table", "not checked: clusters", false},
		{"validate @/web", "not checked: clusters", false},
		{"validate @", "not checked: clusters", false},
		{"simulate @/web", "no --cluster", false},
		{"simulate @", "no --cluster", false},
		{"diff @/web @/web", `no differences found \(not checked: clusters\)`, false},
		{"why @/web", "not checked: clusters", false},
		{"why @/web -o json", "clusters, which the server does not supply", false},
		{"why @/web --endpoint 192.0.2.9", "not checked: clusters", false},
		{"validate @/web -v", "", true},
		{"validate @/web --quiet", "", true},
		{"validate @ -o junit", "", true},
		{"diff @ @", "", true},
		{"why @", "", true},
	} {
		stdout, stderr, code := runMain(t, strings.Fields(strings.ReplaceAll(c.command, "@", server)+" --plaintext")...)
		output := stdout + stderr
		if code != 0 || !matchesUnwrapped(c.want, output) || strings.Contains(output, "refuses") != c.hasNote {
			t.Errorf("%s: exit code %d, want 0, %q and the note: %v\n%s", c.command, code, c.want, c.hasNote, output)
		}
	}
}

func TestDiffWithoutTrafficTableNamesRefusedClusters(t *testing.T) {
	t.Parallel()
	resources := shopResources(socketListener).without("lds", "rds", "cds")
	before := "xds://" + resources.atAddress(t, onlyEDS) + "/web"
	after := "xds://" + resources.with("cluster_name: web,", "cluster_name: web, policy: {endpoint_stale_after: 60s},").atAddress(t, onlyEDS) + "/web"
	expectRun(t, 1, "not checked: clusters", "diff", before, after, "--plaintext")
}

func TestNamedFetchSurvivesUnavailableClusters(t *testing.T) {
	t.Parallel()
	server := &narrowServer{version: xds.V3, method: "StreamAggregatedResources", others: codes.Unavailable}
	address := server.start(t)
	for _, flag := range []string{"--service=auto", "--service=ads", "--retry"} {
		expectRun(t, 0, "192.0.2.1", "fetch", address, "web", flag)
	}
}

func TestScreenFindsWhatSpoilsAResponse(t *testing.T) {
	t.Parallel()
	for other, code := range map[string]int{
		"connect_timeout: 0s":                          1,
		"common_lb_config: {update_merge_window: -1s}": 1,
		"lb_policy: CLUSTER_PROVIDED":                  0,
	} {
		web := shopResources(socketListener).plus("cds name: other, "+other).atAddress(t, ordinaryADS) + "/web"
		expectRun(t, code, "1 assignment", "fetch", web, "-o", "table")
		expectRun(t, code, "1 assignment", "validate", web)
	}
}

func TestHTTPSAddressOfAGRPCServer(t *testing.T) {
	t.Parallel()
	_, trust, certificate := serveHTTPS(t, http.NotFound)
	address := shopResources(socketListener).atAddress(t, ordinaryADS, certificate)
	expectRun(t, exit.Failure, "xds://"+address, "fetch", "https://"+address, trust)
}

func TestSummarySaysWhyEnvoyRejectsAnOldAPI(t *testing.T) {
	t.Parallel()
	server := &narrowServer{version: xds.V2, method: "StreamEndpoints"}
	address := server.start(t)
	expectRun(t, 0, `no longer has the v2 API\.\s+Checked .* valid for the v2 API\.\s*$`, "fetch", address, "web", "-o", "table")
	expectRun(t, 0, `no longer has the v2 API\.\s+Checked .* valid as the API documents it\.\s*$`, "fetch", address, "web", "-o", "table", "--as-documented")
}
