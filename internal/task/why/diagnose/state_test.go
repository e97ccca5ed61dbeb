package diagnose_test

import (
	"strings"
	"testing"
)

const (
	ofCDS = "cluster_manager.cds"
	ofLDS = "listener_manager.lds"
	ofRDS = "http.in.rds.main"

	laterUpdate = "whether a later update has replaced"
)

// neverSent returns the statistics of a subscription that has timed out.
func neverSent(prefix string) counters {
	return count(prefix + ": update_success=0 update_rejected=0 init_fetch_timeout=1")
}

// rejectedOnce returns the statistics of a subscription that has accepted one update and rejected another.
func rejectedOnce(prefix string) counters {
	return count(prefix + ": update_success=1 update_rejected=1")
}

func (s scenario) disconnected() scenario {
	return s.withFile("stats.txt", strings.Replace(s.files["stats.txt"], "connected_state: 1", "connected_state: 0", 1))
}

var (
	activeListener = lds("active", listener("in", 80, routes(routeTo("/", "web"))))
	rdsListener    = listener("edge", 81, "rds: {route_config_name: main, config_source: {ads: {}}}")
	// rejectedListener is one of which the proxy has no earlier version.
	rejectedListener = `{name: new, error_state: {details: "error adding listener: duplicate address"}}`
)

func TestRootsAreAsSevereAsTheirConsequences(t *testing.T) {
	var r rig
	toGone := rig{routes: []string{routeTo("/", "gone")}, complete: true}
	toAPI := rig{routes: []string{routeTo("/", "api")}, eds: []string{"api"}}
	noListeners := rig{listeners: []string{}}
	edge := listener("edge", 81, routes(routeTo("/", "web")))
	warmingListener := rig{listeners: []string{activeListener, lds("warming", edge)}, eds: []string{"api"}}
	emptyAssignment := count("cluster.api: update_success=1 update_rejected=0")

	twoProxies := scenario{name: "another proxy's connection", files: files{}}
	for name, text := range r.lifetime("", nil).disconnected().files {
		twoProxies.files["a."+name] = text
	}
	for name, text := range toAPI.pages(quiet.plus(neverSent("cluster.api"))) {
		twoProxies.files["b."+name] = text
	}
	twoProxies.causes = []string{"requests_fail not-received api", "not_applied disconnected"}

	runScenarios(t, []scenario{
		toGone.lifetime("rejected clusters, of which a route needs one", rejectedOnce(ofCDS),
			"requests_fail rejected CDS", "requests_fail cluster-missing gone").withGaps(laterUpdate),
		toAPI.lifetime("rejected clusters beside another failure", rejectedOnce(ofCDS).plus(emptyAssignment),
			"requests_fail no-hosts api | lists none", "not_applied rejected CDS").withGaps(laterUpdate),
		toGone.lifetime("missing listeners beside a missing cluster", neverSent(ofLDS),
			"requests_fail cluster-missing gone", "not_applied not-received LDS"),
		noListeners.lifetime("nothing has arrived", neverSent(ofCDS).plus(neverSent(ofLDS)),
			"requests_fail not-received CDS | its clusters (CDS)\n | serve them", "requests_fail not-received LDS"),
		noListeners.lifetime("no listener is expected", neverSent(ofCDS), "not_applied not-received CDS"),
		rig{eds: []string{"api"}}.lifetime("an assignment that nothing needs", neverSent("cluster.api"),
			"not_applied not-received api | its assignment has never arrived | service_name | config_dump.json:1:"),
		rig{eds: []string{"api"}}.lifetime("it keeps the proxy from starting",
			neverSent("cluster.api").plus(count("listener_manager: workers_started=0")),
			"requests_fail not-received api", "requests_fail initializing"),
		warmingListener.lifetime("a listener does not wait for assignments", neverSent("cluster.api"),
			"requests_fail warming edge", "not_applied not-received api"),
		toAPI.lifetime("no connection, and no assignment", neverSent("cluster.api"),
			"requests_fail disconnected", "requests_fail not-received api").disconnected(),
		toAPI.lifetime("no connection beside another failure", emptyAssignment,
			"requests_fail no-hosts api", "not_applied disconnected | !:1:").disconnected(),
		twoProxies,
	})
}

func TestStateOfAProxy(t *testing.T) {
	const rejection = `error_state: {details: "bad filter"}`
	in := listener("in", 80, routes(routeTo("/", "web")))
	toAPI := rig{routes: []string{routeTo("/", "api")}, eds: []string{"api"}}
	withoutRoutes := rig{listeners: []string{lds("active", rdsListener)}}
	none := counters{}
	runScenarios(t, []scenario{
		rig{listeners: []string{activeListener, rejectedListener}}.lifetime("a new listener is rejected", none,
			"requests_fail rejected new | duplicate address"),
		rig{listeners: []string{lds("active", in, rejection)}}.lifetime("an update of a listener is rejected", none,
			"not_applied rejected in | bad filter"),
		rig{listeners: []string{lds("active", in, "warming_state: {listener: "+withType("config.listener.v3.Listener", in)+"}")}}.
			lifetime("an update of a listener is warming", none, "not_applied warming in"),
		rig{secrets: []string{"cert"}}.lifetime("a secret is missing", none, `requests_fail not-received cert | secret "cert"`),
		rig{}.lifetime("endpoints from LEDS are missing", neverSent("cluster.web.leds").plus(count("web: update_success=1 update_rejected=0")),
			"not_applied not-received web | through LEDS"),
		toAPI.lifetime("no statistic says why a cluster is empty", none, "requests_fail no-hosts api | was rejected or has never arrived").
			withGaps("statistics are missing", "have arrived"),
		withoutRoutes.lifetime("routes are missing", neverSent(ofRDS), "requests_fail not-received main | exactly that name").about("shop/", ""),
		withoutRoutes.observed("they explain requests without a route", neverSent(ofRDS), local4xx.plus(count("in: no_route=1")).times(30),
			"requests_fail not-received main | 30 of 30"),
		toAPI.observed("a missing assignment explains requests without a host", neverSent("cluster.api"),
			local5xx.plus(count("cluster.api: u_rq_completed=1 u_rq_5xx=1 u_cx_none_healthy=1")).times(30),
			"requests_fail not-received api | 30 of 30"),
		rig{}.observed("a rejected update of a cluster with hosts does not", rejectedOnce("cluster.web"), among(30, hostless),
			"requests_fail no-usable-host web | 30 of 100", "not_applied rejected web | !30 of 100").withGaps(laterUpdate),
	})
}

func TestQuestionsAboutAProxy(t *testing.T) {
	var r rig
	const leftOut, unknown = "1 cause about other resources", `no cluster or assignment named "api"`
	tls := "transport_socket: {name: tls, typed_config: " + typed("extensions.transport_sockets.tls.v3.UpstreamTlsContext",
		"common_tls_context: {tls_certificate_sds_secret_configs: [{name: cert, sds_config: {ads: {}}}]}") + "}"
	noSecret := rig{secrets: []string{"cert"}}
	waits := rig{secrets: []string{"cert"}, warming: []string{edsCluster("api", tls)}, routes: []string{routeTo("/", "api")}}
	badListener := rig{listeners: []string{activeListener, rejectedListener}}
	misspelt := r.lifetime("a name that nothing explains", neverSent(ofLDS)).about("", "api")
	misspelt.err = "no assignment or cluster is named"
	misspelt.usage = true
	none := counters{}
	runScenarios(t, []scenario{
		noSecret.lifetime("a secret that the cluster does not need", none).about("", "web").withNotes(leftOut),
		noSecret.lifetime("a secret that a request may need", none, "not_applied not-received cert").about("shop/", ""),
		rig{secrets: []string{"cert"}, settings: tls}.lifetime("a secret that the cluster needs", none, "not_applied not-received cert").
			about("", "web"),
		waits.lifetime("a secret for which the cluster may wait", none, "requests_fail warming api", "not_applied not-received cert").
			about("", "api"),
		badListener.lifetime("a listener, and a cluster", none).about("", "web").withNotes(leftOut),
		badListener.lifetime("a listener that the request does not need", none).about("shop/", "").withNotes(leftOut),
		badListener.lifetime("a listener that may have the missing route", none, "requests_fail rejected new", "requests_fail no-route").
			about("other/", ""),
		r.lifetime("a name, and no clusters from CDS", neverSent(ofCDS), "not_applied not-received CDS").about("", "api").withNotes(unknown),
		r.lifetime("a name, and no connection", none, "not_applied disconnected").disconnected().about("", "api").withNotes(unknown),
		misspelt,
	})
}

func TestPagesShowWhetherALoggedEventIsOver(t *testing.T) {
	var r rig
	rejected := func(kind, reason string) string {
		return entry(0, "gRPC config for "+typePrefix+"config."+kind+" rejected: "+reason)
	}
	badCluster := rejected("cluster.v3.Cluster", "bad")
	badListener := rig{listeners: []string{activeListener, rejectedListener}}
	const timeout = "initial fetch timed out for " + typePrefix + "config.endpoint.v3.ClusterLoadAssignment"
	toAPI := rig{routes: []string{routeTo("/", "api")}, eds: []string{"api"}}
	emptyAssignment := count("cluster.api: update_success=1 update_rejected=0")
	none := counters{}
	runScenarios(t, []scenario{
		r.lifetime("it is over", none, "warning rejected CDS | no longer show").withLog(badCluster),
		r.lifetime("the pages show something else", none, "not_applied disconnected", "warning rejected CDS | no longer show").
			disconnected().withLog(badCluster),
		r.lifetime("the pages cannot tell", none, "not_applied rejected CDS | !no longer show").
			hiding("connected_state").withLog(badCluster).withGaps("statistics are missing"),
		rig{routes: []string{routeTo("/", "gone")}, complete: true}.lifetime("it explains a missing cluster", none,
			"requests_fail rejected CDS | a.log:1", "requests_fail cluster-missing gone").
			hiding("connected_state").withLog(badCluster).withGaps("statistics are missing"),
		r.lifetime("pages do not show a crash", none, "requests_fail crashed").withLog(entry(0, "Caught Abort")),
		toAPI.lifetime("a cluster still has no hosts", emptyAssignment, "requests_fail no-hosts api", "not_applied not-received EDS").
			withLog(entry(0, timeout)),
		toAPI.lifetime("which says nothing about a rejection", emptyAssignment, "requests_fail no-hosts api", "warning rejected CDS").
			withLog(badCluster),
		badListener.lifetime("the same rejection", none, "requests_fail rejected new | a.log:1").
			withLog(rejected("listener.v3.Listener", "Error adding/updating listener(s) new: duplicate address")),
		badListener.lifetime("another rejection", none, "requests_fail rejected new | !a.log", "not_applied rejected LDS | bad filter").
			withLog(rejected("listener.v3.Listener", "Error adding/updating listener(s) old: bad filter")),
		r.lifetime("a counted rejection of another type", rejectedOnce(ofRDS),
			"not_applied rejected CDS | bad", "not_applied rejected main | !a.log").withLog(badCluster).withGaps(laterUpdate),
	})
}
