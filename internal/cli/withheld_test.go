package cli

import (
	"context"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/envoyproxy/go-control-plane/pkg/cache/v3"

	"github.com/edsctl/edsctl/internal/cmdutil/exit"
)

// invalidMaglev makes Envoy reject a cluster, but not the others of its response.
const invalidMaglev = "lb_policy: MAGLEV, maglev_lb_config: {table_size: 10}"

func cartAndSearch() resourceSet {
	return resourceSet(edsCluster("cart", "192.0.2.1")).plus(edsCluster("search", "192.0.2.2"))
}

func TestFetchOneNameInADSMode(t *testing.T) {
	t.Parallel()
	for name, refused := range map[string][]string{
		"all services": nil,
		"no CDS":       {"Clusters"},
		"only ADS":     {"Clusters", "Endpoints"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			streams := new(traffic)
			address := cartAndSearch().atAddress(t, cacheInADSMode, streams.ofStreams(refused...))

			stdout := expectRun(t, 0, "192.0.2.1.*ADS mode", "fetch", address, "cart", "--timeout=50s")
			if strings.Contains(stdout, "search") {
				t.Errorf("another assignment is shown:\n%s", stdout)
			}
			if n := streams.count("/Delta"); n > 0 {
				t.Errorf("opened %d delta streams, want none", n)
			}
		})
	}
}

func TestWatchOneNameInADSMode(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()

	snapshots := cache.NewSnapshotCache(true, cache.IDHash{}, nil)
	publish := func(snapshot *cache.Snapshot) {
		if err := snapshots.SetSnapshot(ctx, "edsctl", snapshot); err != nil {
			t.Error(err)
		}
	}
	publish(cartAndSearch().asSnapshot(t))

	// The cache sends this update only if the request grows with the clusters.
	grown := cartAndSearch().with("192.0.2.1", "192.0.2.9").plus(edsCluster("payments", "192.0.2.3")).asSnapshot(t)
	for i := range grown.Resources {
		grown.Resources[i].Version = "2"
	}
	out := &awaitedOutput{pattern: regexp.MustCompile("1 endpoint"), onMatch: sync.OnceFunc(func() { publish(grown) })}

	recording := filepath.Join(t.TempDir(), "cart.rec")
	args := []string{"watch", serveCache(t, snapshots, cacheInADSMode) + "/cart", "--until", `count("192.0.2.9") == 1`, "--record", recording}
	if code := Main(ctx, testEnv(out, out, nil), args); code != 0 || ctx.Err() != nil {
		t.Fatalf("exit code %d (%v):\n%s", code, ctx.Err(), out.text.String())
	}

	shown := out.text.String() + expectRun(t, 0, "192.0.2.9", "replay", recording)
	if strings.Contains(shown, "search") || strings.Contains(shown, "payments") {
		t.Errorf("other assignments are shown:\n%s", shown)
	}
}

func TestInvalidNeighbourInADSMode(t *testing.T) {
	t.Parallel()
	cart := cartAndSearch().with("192.0.2.2", "db.internal").asServer(t, cacheInADSMode) + "/cart"
	recording := filepath.Join(t.TempDir(), "cart.rec")
	expectRun(t, exit.Findings, "endpoint-not-ip", "fetch", cart, "--timeout=50s", "--record", recording)
	expectRun(t, exit.Findings, "endpoint-not-ip", "replay", recording)
}

func TestNameStaysWithheldIfTheClientGetsNothing(t *testing.T) {
	t.Parallel()
	const lacksSearch = `does not also ask for "search",`
	for name, tt := range map[string]struct {
		resources    resourceSet
		client, want string
	}{
		"leftover":    {cartAndSearch().plus("eds cluster_name: retired"), "envoy", `has "retired", which no cluster asks for.*--bootstrap`},
		"unused name": {cartAndSearch().with("cds name: cart", "cds name: basket"), "envoy", `has "cart", which no cluster asks for`},
		"own stream":  {cartAndSearch().with(edsOverADS, edsFrom("xds")), "envoy", lacksSearch},
		"no clusters": {cartAndSearch().without("cds"), "envoy", lacksSearch},
		"gRPC":        {cartAndSearch(), "grpc", lacksSearch},
		"all clients": {cartAndSearch(), "all", lacksSearch},
		"rejected cluster": {
			cartAndSearch().with("cds name: search", "cds name: search, "+invalidMaglev), "envoy", `rejects the cluster "search".*correct that cluster: .*10`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			address := tt.resources.atAddress(t, cacheInADSMode)
			expectAtTimeout(t, 3*time.Second, exit.Unanswered, tt.want, "fetch", address, "cart", "--client", tt.client, shortWait)
		})
	}
}

func TestRefusedClusterIsNotTakenForALeftover(t *testing.T) {
	t.Parallel()
	address := cartAndSearch().with("cds name: search", "cds name: search, "+invalidMaglev).atAddress(t, cacheInADSMode)
	expectAtTimeout(t, 3*time.Second, exit.Unanswered, `hint: Envoy rejects the cluster "search"`, "fetch", address, "--ack=valid")
}

func TestRejectedClusterWithholdsNothingIfAnotherAsks(t *testing.T) {
	t.Parallel()
	twin := "cds name: twin, type: EDS, eds_cluster_config: {service_name: search, eds_config: {ads: {}}}, " + invalidMaglev
	expectRun(t, exit.OK, "192.0.2.1", "fetch", cartAndSearch().plus(twin).atAddress(t, cacheInADSMode), "cart", "--timeout=50s")
}

func TestRejectedClusterWithholdsNothingIfTheBootstrapAsks(t *testing.T) {
	t.Parallel()
	const static = "  - {name: own, type: EDS, eds_cluster_config: {service_name: search, eds_config: {ads: {}}}}"
	server := cartAndSearch().with("cds name: search", "cds name: search, "+invalidMaglev).asServer(t, cacheInADSMode)
	expectRun(t, exit.OK, "192.0.2.1", "fetch", bootstrapFor(t, server, static), "cart", "--timeout=50s")
}

func TestGateReviewsSiblingThatItHasNotCompared(t *testing.T) {
	t.Parallel()
	invalid := cartAndSearch().with("192.0.2.2", "db.internal")
	server := invalid.with("192.0.2.1", "192.0.2.9").atAddress(t, cacheInADSMode)

	sound := cartAndSearch().atAddress(t, cacheInADSMode)
	saved := saveIn(t, t.TempDir(), "cart.yaml", expectRun(t, exit.OK, "", "fetch", sound, "cart", "--with-clusters", "--timeout=50s"))
	expectRun(t, exit.Findings, "REVIEW.*search", "diff", saved, server+"/cart", "--gate=strict", "--timeout=50s")

	expectRun(t, exit.OK, "192.0.2.9", "diff", invalid.atAddress(t, cacheInADSMode), server, "--name=cart", "--gate=strict", shortWait)
}

func TestGateSaysThatItHasNotReadSiblings(t *testing.T) {
	t.Parallel()
	saved := saveIn(t, t.TempDir(), "cart.yaml", expectRun(t, exit.OK, "", "fetch", cartAndSearch().atAddress(t, ordinaryADS), "cart", "--with-clusters"))
	changed := cartAndSearch().with("192.0.2.1", "192.0.2.9")

	invalid := changed.with("192.0.2.2", "db.internal")
	for _, server := range []string{"xds://" + invalid.atAddress(t, ordinaryADS), invalid.asUnfilteredServer(t)} {
		expectRun(t, exit.OK, `PASS.*not checked: the server's other assignments.*"search".*--name`, "diff", saved, server+"/cart", "--gate=strict")
		expectRun(t, exit.Findings, `FAIL.*Envoy rejects.*"db.internal"`, "diff", saved, server, "--name=cart", "--gate=strict")
	}

	for name, tt := range map[string]struct {
		resources resourceSet
		kind      serverKind
	}{
		"unchanged":     {cartAndSearch(), ordinaryADS},
		"only one":      {resourceSet(edsCluster("cart", "192.0.2.9")), ordinaryADS},
		"own stream":    {changed.with("cds name: search, "+edsOverADS, "cds name: search, "+edsFrom("xds")), ordinaryADS},
		"sent together": {changed, cacheInADSMode},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			screen, code := screenOf(t, "diff", saved, "xds://"+tt.resources.atAddress(t, tt.kind)+"/cart", "--gate=strict", "--timeout=50s")
			if code != exit.OK || strings.Contains(screen, "not checked") {
				t.Errorf("exit code %d:\n%s", code, screen)
			}
		})
	}
}

// A server that lists at once but is slow for names would start again if names were added.
func TestNoNamesAreAddedForSlowServer(t *testing.T) {
	t.Parallel()
	snapshots := cache.NewSnapshotCache(false, cache.IDHash{}, nil)
	if err := snapshots.SetSnapshot(t.Context(), "edsctl", cartAndSearch().asSnapshot(t)); err != nil {
		t.Fatal(err)
	}

	screen, code := screenOf(t, "fetch", serveCache(t, slowForNames{snapshots}, cacheInADSMode), "cart", "--timeout=50s")
	if code != exit.OK || strings.Contains(screen, "ADS mode") {
		t.Errorf("exit code %d:\n%s", code, screen)
	}
}

type slowForNames struct{ cache.SnapshotCache }

func (c slowForNames) CreateWatch(r *cache.Request, s cache.Subscription, out chan cache.Response) (func(), error) {
	if len(r.GetResourceNames()) > 0 && r.GetResponseNonce() == "" {
		time.Sleep(2 * time.Second)
	}
	return c.SnapshotCache.CreateWatch(r, s, out)
}
