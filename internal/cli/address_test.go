package cli

import (
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/edsctl/edsctl/internal/cmdutil/exit"
)

func hostsIn(text string) []string {
	return slices.Compact(slices.Sorted(slices.Values(regexp.MustCompile(`192\.0\.2\.\d+`).FindAllString(text, -1))))
}

// awaitedOutput calls onMatch once the text that it has received matches a pattern.
type awaitedOutput struct {
	mu      sync.Mutex
	text    strings.Builder
	pattern *regexp.Regexp
	onMatch func()
}

func (o *awaitedOutput) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.text.Write(p)
	if o.pattern.MatchString(o.text.String()) {
		o.onMatch()
	}
	return len(p), nil
}

// expectEventually runs a command until its output matches, and then interrupts it.
func expectEventually(t *testing.T, pattern string, args ...string) {
	t.Helper()
	if output, _ := runUntil(t, pattern, 0, args...); !regexp.MustCompile("(?s)" + pattern).MatchString(output) {
		t.Errorf("%q: want %q in:\n%s", args, pattern, output)
	}
}

// The waits of a first attempt are tested with a fake clock in package source.
func TestBareAddress(t *testing.T) {
	t.Parallel()
	// Each command shows the host: watch and validate do so because it is there twice.
	base := shopResources(socketListener).with("192.0.2.2", "192.0.2.1")
	assignments := base.without("lds", "rds", "cds")
	inline := resourceSet("cds name: web, type: STATIC, load_assignment: {" + string(assignments[len("eds "):]) + "}")
	httpsREST, trust, certificate := serveHTTPS(t, base.overREST(t, true))
	httpsAdmin, _, _ := serveHTTPS(t, base.asAdmin(t))
	for name, tt := range map[string]struct{ address, flag, same string }{
		"ADS":                {base.atAddress(t, ordinaryADS), "", "xds://%s --plaintext --transport sotw"},
		"EDS only":           {assignments.atAddress(t, onlyEDS), "", "xds://%s --plaintext --transport sotw"},
		"CDS is ignored":     {assignments.atAddress(t, ordinaryADS), shortWait, "xds://%s --plaintext --transport sotw"},
		"delta only":         {base.atAddress(t, ordinaryADS, new(traffic).ofStreams("/Stream")), "", "xds://%s --plaintext --transport delta"},
		"delta and EDS only": {assignments.atAddress(t, onlyEDS, new(traffic).ofStreams("/Stream")), "", "xds://%s --plaintext --transport delta"},
		"REST":               {serveHandler(t, base.overREST(t, true)), "", "xds://%s --plaintext --transport rest"},
		"REST with EDS only": {serveHandler(t, assignments.overREST(t, true)), "", "xds://%s --plaintext --transport rest"},
		"inline hosts":       {inline.atAddress(t, ordinaryADS), shortWait, "xds://%s --plaintext --transport sotw"},
		"inline over REST":   {serveHandler(t, inline.overREST(t, true)), "", "xds://%s --plaintext --transport rest"},
		"TLS":                {base.atAddress(t, ordinaryADS, certificate), trust, "xds://%s --transport sotw"},
		"REST with TLS":      {httpsREST, trust, "xds://%s --transport rest"},
		"admin port":         {serveHandler(t, base.asAdmin(t)), "", "admin://%s"},
		"admin with TLS":     {httpsAdmin, trust, "https://%s"},
	} {
		for _, command := range []string{"fetch -o table", "watch -o json --max-updates=1", "validate", "simulate"} {
			t.Run(name+"/"+command, func(t *testing.T) {
				t.Parallel()
				words := strings.Fields(command + " --timeout=50s " + tt.flag)
				access := tt.address
				if tt.flag == trust {
					access += " " + strings.Replace(trust, "=", " ", 1)
				}
				same := fmt.Sprintf(tt.same, access)
				stdout, stderr, code := runMain(t, append(words, tt.address, "-v")...)
				if strings.Count(stderr, "note: found ") != 1 || !strings.Contains(stderr, "this is the same as "+same+"\n") {
					t.Errorf("want one note with %q:\n%s", same, stderr)
				}
				wantOut, wantErr, wantCode := runMain(t, slices.Concat(words, strings.Fields(same))...)
				if code != 0 || wantCode != 0 || strings.Contains(wantErr, "note: found ") {
					t.Errorf("exit code %d, and %d with explicit flags:\n%s\n%s", code, wantCode, stderr, wantErr)
				}
				// A polled watch has no findings, and a proxy that reports an address twice uses both hosts.
				namesNoHost := (words[0] == "watch" || words[0] == "validate") && !strings.HasPrefix(same, "xds://")
				if got, want := hostsIn(stdout), hostsIn(wantOut); !slices.Equal(got, want) || len(got) == 0 && !namesNoHost {
					t.Errorf("hosts %q, and %q with explicit flags:\n%s", got, want, stdout)
				}
			})
		}
	}
}

func TestCredentialsAreNeverSentInPlaintextUnasked(t *testing.T) {
	t.Parallel()
	base := shopResources(socketListener)
	token := saveIn(t, t.TempDir(), "token", "s3cret")
	for name, serve := range map[string]func(*traffic) string{
		"gRPC":  func(tr *traffic) string { return base.atAddress(t, ordinaryADS, tr.ofStreams()) },
		"REST":  func(tr *traffic) string { return serveHandler(t, tr.ofRequests(base.overREST(t, true))) },
		"admin": func(tr *traffic) string { return serveHandler(t, tr.ofRequests(base.asAdmin(t))) },
	} {
		seen := &traffic{}
		address := serve(seen)
		commands := []string{
			"fetch " + address, "watch " + address, "validate " + address, "simulate " + address, "diff " + address + " " + address,
			"fetch xds://" + address, "fetch --server " + address, "why xds://" + address,
		}
		for _, command := range commands {
			for _, flag := range []string{"--header=x-api-key:s3cret", "--bearer-token-file=" + token, "--insecure", "--plaintext=false"} {
				expectRun(t, exit.Failure, "does not speak TLS.*--plaintext", append(strings.Fields(command), flag)...)
			}
		}
		if _, stderr, code := runMainWithEnv(t, map[string]string{"EDSCTL_HEADER": "x-api-key: s3cret"}, "fetch", address); code != exit.Failure {
			t.Errorf("%s: exit code %d with a header from the environment:\n%s", name, code, stderr)
		}
		wasRead := name == "admin" && seen.count("config_dump") > 0 // a server without /server_info is probed with that page
		if seen.count("s3cret")+seen.count("Discovery")+seen.count("POST") > 0 || wasRead {
			t.Errorf("%s: the server received %q", name, seen.lines)
		}
		expectRun(t, 0, "192.0.2.1", "fetch", address, "--bearer-token-file", token, "--plaintext")
		if seen.count("s3cret") == 0 {
			t.Errorf("%s: the token was not sent with --plaintext", name)
		}
	}
}

func TestSecretNodeMetadataIsNotSentInPlaintextUnasked(t *testing.T) {
	t.Parallel()
	seen := &traffic{}
	address := shopResources(socketListener).atAddress(t, ordinaryADS, seen.ofStreams())
	const node = `"node": {"id": "edsctl", "cluster": "shop", "metadata": {"api_token": "s3cret"}}`
	bootstrap := saveIn(t, t.TempDir(), "envoy.json", `{`+node+`, "static_resources": {}}`)
	for _, flag := range []string{"--node-metadata=api_token=s3cret", `--node-metadata=mesh={"api_token": "s3cret"}`, "--bootstrap=" + bootstrap} {
		expectRun(t, exit.Failure, "does not speak TLS.*--plaintext", "fetch", address, flag)
	}
	if seen.count("") > 0 {
		t.Errorf("the server received %q", seen.lines)
	}
}

func TestWhatCountsAsAnAddress(t *testing.T) {
	t.Parallel()
	address := resourceSet(edsCluster("shop:50051", "192.0.2.1")).plus(edsCluster("web", "192.0.2.2")).atAddress(t, ordinaryADS)
	for _, args := range [][]string{
		{address + "/shop:50051"}, {address, "shop:50051"}, {"shop:50051", address}, {"shop:50051", "--server", address}, {"xds://" + address, "shop:50051"},
		{"shop:50051", bootstrapFor(t, address, "")},
	} {
		if hosts := hostsIn(expectRun(t, 0, "", append([]string{"fetch"}, args...)...)); !slices.Equal(hosts, []string{"192.0.2.1"}) {
			t.Errorf("%q: got %q", args, hosts)
		}
	}
	expectRun(t, exit.Failure, "speaks HTTP/1, not gRPC", "fetch", serveHandler(t, http.NotFound), "--transport=sotw")
	expectRun(t, exit.Failure, "/v3/discovery:endpoints: HTTP status 404.*HOST:PORT/NAME.*--node-id", "fetch", serveHandler(t, http.NotFound))
	expectRun(t, exit.Failure, "not a control plane hint: write admin://", "fetch", "xds://"+serveHandler(t, shopResources(socketListener).asAdmin(t)))
	for _, other := range []string{"web.invalid:18000", "unix:" + filepath.Join(t.TempDir(), "xds.sock")} {
		expectRun(t, exit.Failure, "no such file or directory.*write xds://", "validate", other)
	}
	expectRun(t, 0, "", "diff", address, "xds://"+address, shortWait)
	host, port, _ := net.SplitHostPort(address)
	file := resourceSet(strings.NewReplacer("192.0.2.1", host, "8080", port).Replace(edsCluster("web", "192.0.2.1"))).asFiles(t)
	expectRun(t, exit.Usage, "is an endpoint of .web., so it was not contacted", "simulate", file, address)
}

func TestControlPlaneOfTheOtherInputIsContacted(t *testing.T) {
	t.Parallel()
	address := shopResources(socketListener).atAddress(t, ordinaryADS)
	bootstrap := strings.TrimPrefix(overHTTP2(t, bootstrapFor(t, address, "")), "--bootstrap=")
	expectRun(t, 0, "found a control plane", "validate", bootstrap, address, "-v")
	expectRun(t, exit.Usage, "the proxy's control plane: write xds://", "why", bootstrap, address)
}

func TestOneNoteSaysWhatWasFound(t *testing.T) {
	t.Parallel()
	base := shopResources(socketListener)
	inline := resourceSet(inlineCluster("web", "STATIC", "192.0.2.7"))
	for arg, transport := range map[string]string{
		base.atAddress(t, ordinaryADS, new(traffic).ofStreams("EndpointDiscovery")) + "/web": "sotw",
		base.atAddress(t, streamPerType):                   "sotw",
		serveHandler(t, inline.overREST(t, true)) + "/web": "rest",
	} {
		_, stderr, code := runMain(t, "fetch", arg, "-v")
		if code != 0 || strings.Count(stderr, "note: ") != 1 || !strings.Contains(stderr, "--transport "+transport) {
			t.Errorf("exit code %d, want 0 and one note with the transport %s:\n%s", code, transport, stderr)
		}
	}
}

func TestRefusalsHaveHints(t *testing.T) {
	t.Parallel()
	sotwOnly := shopResources(socketListener).atAddress(t, ordinaryADS, new(traffic).ofStreams("/Delta"))
	expectRun(t, exit.Failure, "hint: try --transport sotw", "fetch", sotwOnly, "--transport=delta")
	locked := serveHandler(t, func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusUnauthorized) })
	expectRun(t, exit.Failure, "401.*hint: .*--bearer-token-file", "fetch", locked)
	raising, stop := serveStream(t, func(grpc.ServerStream) error { return status.Error(codes.Unknown, "KeyError: 'edsctl'") })
	defer stop()
	expectRun(t, exit.Failure, "KeyError.*hint: .*--node-id", "fetch", raising)
}

func TestGateFailsIfAServerLosesAllListeners(t *testing.T) {
	t.Parallel()
	base := shopResources(socketListener)
	before := serveHandler(t, base.overREST(t, true))
	answer := base.overREST(t, true)
	after := serveHandler(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/v3/discovery:listeners" {
			_, _ = io.WriteString(w, `{"version_info": "2", "resources": []}`) // the client reports a short reply
			return
		}
		answer(w, r)
	})
	saved := saveIn(t, t.TempDir(), "saved.yaml", expectRun(t, 0, "", "fetch", before, "--with-listeners"))
	for _, old := range []string{before, saved} {
		expectRun(t, 1, "FAIL.*listener .* is removed", "diff", old, after, "--gate=harm")
	}
	expectRun(t, 0, "PASS", "diff", after, after, "--gate=harm")
	withoutLDS := serveHandler(t, base.without("lds", "rds").overREST(t, true))
	expectRun(t, 0, "not compared", "diff", saved, withoutLDS, "--gate=harm")
}

func TestFirstAnswerIsUsed(t *testing.T) {
	t.Parallel()
	base := shopResources(socketListener)
	for kind, resources := range map[serverKind]resourceSet{ordinaryADS: base, onlyEDS: base.without("lds", "rds", "cds")} {
		seen := &traffic{}
		expectRun(t, 0, "192.0.2.1", "fetch", resources.atAddress(t, kind, seen.ofStreams()))
		if streams := seen.count(""); streams != 1 {
			t.Errorf("the server got %d streams, want 1: %q", streams, seen.lines)
		}
	}
}

func TestInlineHosts(t *testing.T) {
	t.Parallel()
	db := inlineCluster("db", "STATIC", "192.0.2.7")
	mixed := shopResources(socketListener).plus(db)
	for _, address := range []string{mixed.atAddress(t, ordinaryADS), serveHandler(t, mixed.overREST(t, true))} {
		for args, want := range map[string]string{
			"fetch %s -o table": "1 2 7", "fetch %s": "1 2", "fetch %s/db": "7", "fetch %s/web,db -o json": "1 2 7",
			"fetch %s/db --with-clusters": "7", "simulate %s/db": "7",
		} {
			out := expectRun(t, 0, "", strings.Fields(fmt.Sprintf(args, address)+" --timeout=30s")...)
			if got := strings.ReplaceAll(strings.Join(hostsIn(out), " "), "192.0.2.", ""); got != want {
				t.Errorf("%s: hosts %s, want %s", args, got, want)
			}
		}
		expectRun(t, 0, "db 1 1 endpoint.*web 1 2 endpoints", "watch", address, "--until=size(endpoints) == 2", "--timeout=30s")
		expectRun(t, 0, "db 1 1 endpoint", "watch", address+"/db", "--until=size(endpoints) == 1", "--timeout=30s")
	}
	expectRun(t, 0, "192.0.2.7", "fetch", mixed.atAddress(t, ordinaryADS)+"/db", "--transport=delta")
	rejected := resourceSet(inlineCluster("db", "STATIC", "localhost")).atAddress(t, ordinaryADS)
	expectRun(t, 1, "address: localhost.*endpoint-not-ip", "fetch", rejected)
	expectRun(t, 0, "rejects it.*endpoint-not-ip", "watch", rejected, "--max-updates=1")
}

func TestRESTLikeFiles(t *testing.T) {
	t.Parallel()
	base := shopResources(socketListener).with("weight: 3", "weight: 1").plus(inlineCluster("db", "STATIC", "192.0.2.7"))
	for name, resources := range map[string]resourceSet{
		"correct":           base,
		"listener":          base.with("stat_prefix: in", "stat_prefix: in, use_remote_adress: true"),
		"listener's value":  base.with("stat_prefix: in", "stat_prefix: in, use_remote_address: maybe"),
		"route":             base.with("prefix: /", "prefx: /"),
		"cluster":           base.with("type: EDS", "type: EDS, lb_polcy: RANDOM"),
		"inline assignment": base.with("cluster_name: db", "cluster_name: db, polcy: {}"),
		"assignment":        base.with("cluster_name: web", "cluster_name: web, polcy: {}"),
	} {
		want, _, wantCode := runMain(t, "validate", resources.asFiles(t))
		got, stderr, code := runMain(t, "validate", serveHandler(t, resources.overREST(t, true)))
		want = strings.ReplaceAll(want, "[shop]", "") // in a quoted line, and no rule
		if !slices.Equal(rulesIn(got), rulesIn(want)) || code != wantCode || (len(rulesIn(got)) == 0) != (name == "correct") {
			t.Errorf("%s: exit code %d:\n%s%s\nbut from files %d:\n%s", name, code, got, stderr, wantCode, want)
		}
	}
}

func TestRESTServerIgnoresNames(t *testing.T) {
	t.Parallel()
	base := shopResources(socketListener)
	two := base.plus(edsCluster("next", "192.0.2.9"))
	if out := expectRun(t, 1, "eds-resource-count", "validate", serveHandler(t, two.overREST(t, false))); strings.Contains(out, "--source") {
		t.Errorf("the hint is for files:\n%s", out)
	}
	expectRun(t, 0, "cluster_name: next.*cluster_name: web", "fetch", serveHandler(t, two.without("lds", "rds", "cds").overREST(t, false)))
	expectRun(t, 1, "one route configuration, not 2", "validate", serveHandler(t, base.plus("rds name: old").overREST(t, false)))
}

func TestUnknownName(t *testing.T) {
	t.Parallel()
	base := shopResources(socketListener)
	for _, kind := range []serverKind{ordinaryADS, cacheInADSMode, onlyEDS} {
		address := base.atAddress(t, kind)
		stdout, stderr, code := runMain(t, "fetch", address+"/wbe", "-o", "table")
		if code != exit.Unanswered || stdout != "" || !strings.Contains(stderr, `no assignment named "wbe" for the node "edsctl"; did you mean "web"?`) {
			t.Errorf("exit code %d:\n%s%s", code, stdout, stderr)
		}
	}
	address := base.atAddress(t, ordinaryADS)
	expectEventually(t, `note: no answer yet for "wbe"; did you mean "web"\?`, "fetch", address+"/wbe", "--timeout=50s")
	expectEventually(t, `warning: the server sends no assignment named "wbe" to this node\n +did you mean "web"\?`, "watch", address+"/wbe")
	expectRun(t, exit.Unanswered, `"we" for the node "edsctl"; did you mean "web"\?`, "fetch", address+"/we")
	expectRun(t, exit.Unanswered, "add --as grpc", "fetch", address+"/shop:50051")
	expectRun(t, exit.Unanswered, `did you mean "web"`, "fetch", address+"/wbe", "--transport=delta")
	expectRun(t, exit.Unanswered, `discovery:endpoints: HTTP status 404.*did you mean "web"`, "fetch", serveHandler(t, base.overREST(t, true))+"/wbe")
}

func TestServerIsAskedForTheServiceName(t *testing.T) {
	t.Parallel()
	renamed := resourceSet(edsCluster("web", "192.0.2.1")).with("cds name: web", "cds name: shop").with("eds_cluster_config: {", "eds_cluster_config: {service_name: web, ")
	const note = `"web", the service_name of cluster "shop"`
	for name, args := range map[string][]string{
		"sotw":          {renamed.atAddress(t, ordinaryADS)},
		"delta":         {renamed.atAddress(t, ordinaryADS), "--transport=delta"},
		"ADS mode":      {renamed.atAddress(t, cacheInADSMode)},
		"REST with 404": {serveHandler(t, renamed.overREST(t, true))},
		"no validation": {renamed.atAddress(t, ordinaryADS), "--validate=off"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for _, command := range [][]string{{"fetch"}, {"watch", "--max-updates=1"}} {
				stdout, stderr, code := runMain(t, slices.Concat(command, args, []string{"--name=shop", "--timeout=20s"})...)
				if code != 0 || !strings.Contains(stdout, "web") || strings.Count(stderr, note) != 1 {
					t.Errorf("%s: exit code %d:\n%s%s", command[0], code, stdout, stderr)
				}
			}
		})
	}

	expectRun(t, exit.Unanswered, `the cluster of that name has the service_name "web"`,
		"fetch", renamed.atAddress(t, ordinaryADS)+"/shop", "--as=grpc", shortWait)
}

func TestSilenceNamesTheNodeFirst(t *testing.T) {
	t.Parallel()
	base := shopResources(socketListener)
	address := base.atAddress(t, ordinaryADS)
	for _, arg := range []string{address, address + "/web"} {
		expectEventually(t, `note: no answer yet for the node "other"`, "fetch", arg, "--node-id=other", "--timeout=50s")
	}
}

func TestServerWithoutCDSAsksForANameFirst(t *testing.T) {
	t.Parallel()
	address := shopResources(socketListener).atAddress(t, onlyEDS)
	const want = `^(note: no answer yet from \S+ )?edsctl: .* the node "other" nothing without a name hint: .*--name NAME.*--node-id`
	expectRun(t, exit.Failure, want, "fetch", address, "--node-id=other")
}

func TestGRPCPortIsNotQuoted(t *testing.T) {
	t.Parallel()
	screen, code := screenOf(t, "why", shopResources(socketListener).atAddress(t, ordinaryADS))
	if code != exit.Failure || strings.Contains(screen, `\x00`) {
		t.Errorf("exit code %d:\n%s", code, screen)
	}
}

func TestFetchAndWatchTakeAGRPCTarget(t *testing.T) {
	t.Parallel()
	address := shopResources(apiListener).atAddress(t, ordinaryADS)
	recording := filepath.Join(t.TempDir(), "shop.rec")
	expectRun(t, 0, "cluster_name: web", "fetch", address+"/shop", "--as=grpc", "--record", recording)
	expectRun(t, 0, "web 1 2 endpoints", "replay", recording)
	expectRun(t, 0, "web 1 2 endpoints", "watch", address+"/shop", "--as=grpc", "--max-updates=1")
	expectRun(t, 0, "cluster_name: web", "fetch", address+"/web", "--as=grpc")
}

func TestRecordingOfAFoundTransport(t *testing.T) {
	t.Parallel()
	recording := filepath.Join(t.TempDir(), "delta.rec")
	expectRun(t, 0, "", "fetch", shopResources(socketListener).atAddress(t, ordinaryADS, new(traffic).ofStreams("/Stream")), "--record", recording)
	expectRun(t, 0, "2 endpoints.*over", "replay", recording, "-v")
}

func TestWatchWaitsForARESTServer(t *testing.T) {
	t.Parallel()
	var requests atomic.Int32
	answer := shopResources(socketListener).overREST(t, true)
	address := serveHandler(t, func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost && requests.Add(1) == 1 {
			http.Error(w, "starting", http.StatusServiceUnavailable)
			return
		}
		answer(w, r)
	})
	expectRun(t, 0, "web 1 2 endpoints.*--transport rest", "watch", address, "--max-updates=1", "--timeout=50s")
}

func TestWatchSaysThatItHasReconnected(t *testing.T) {
	t.Parallel()
	var streams atomic.Int32
	address, stop := serveStream(t, func(stream grpc.ServerStream) error {
		if streams.Add(1) == 1 {
			return status.Error(codes.Unavailable, "restarting")
		}
		<-stream.Context().Done() // the client is up to date
		return errors.New("the client has left")
	})
	defer stop()
	expectEventually(t, "disconnected: .*restarting.* connected: ", "watch", address)
}

func TestSavedClustersEqualTheirServer(t *testing.T) {
	t.Parallel()
	ownStreams := shopResources(socketListener).without("lds", "rds").with(edsOverADS, edsFrom("xds")+", connect_timeout: 2s")
	inline := inlineCluster("db", "STATIC", "192.0.2.7") + ", connect_timeout: 2s"
	for _, resources := range []resourceSet{ownStreams, resourceSet(inline), ownStreams.plus(inline)} {
		server := resources.asServer(t, onlyCDSAndEDS)
		bootstrap := editBootstrap(t, bootstrapFor(t, server, ""), "{ads: {}}, lds_config: {ads: {}}, ads_config: {", "{api_config_source: {", "xds}}]}", "xds}}]}}")
		saved := saveIn(t, t.TempDir(), "saved.yaml", expectRun(t, 0, "", "fetch", bootstrap, "--with-clusters"))
		expectRun(t, 0, "PASS", "diff", saved, "xds://", bootstrap, "--gate=harm")
		expectRun(t, 0, "PASS", "diff", "xds://", saved, bootstrap, "--gate=harm")
		expectRun(t, 0, "1 in sync", "status", saved, "--against", "xds://", bootstrap)
		if resources == ownStreams { // status compares only EDS clusters with files
			expectRun(t, 0, "1 in sync", "status", serveHandler(t, resources.asAdmin(t)), "--against", saved)
			expectRun(t, 1, "lb_policy", "status", serveHandler(t, resources.with("connect_timeout: 2s", "lb_policy: RANDOM").asAdmin(t)), "--against", saved)
		}
		expectRun(t, 1, "198.51.100", "status", saved, "--against", resources.with("192.0.2", "198.51.100").asServer(t, streamPerType))
	}
}

func TestStaticRoutesWithoutCDS(t *testing.T) {
	t.Parallel()
	server := shopResources(socketListener).asServer(t, ordinaryADS)
	listener := "  listeners: [{" + strings.Replace(socketListener, rdsSource, "route_config: {validate_clusters: false, "+virtualHosts+"}", 1) + "}]"
	bootstrap := editBootstrap(t, bootstrapFor(t, server, listener), "cds_config: {ads: {}}, lds_config: {ads: {}}, ", "")
	expectRun(t, 1, `^requests fail: a route leads to cluster "web".* 1 cause`, "why", server, bootstrap)
	expectRun(t, 0, "route-cluster-unknown.*no cds_config", "validate", server, bootstrap)
	expectRun(t, 0, "192.0.2.1.*no cds_config", "fetch", server, bootstrap)
}

func TestWordsOfOtherToolsArePointedOut(t *testing.T) {
	t.Parallel()
	expectRun(t, exit.Usage, "did you mean 'edsctl watch'", "stream")
	expectRun(t, exit.Usage, "did you mean '--service ads'", "fetch", "--transport", "ads")
}
