package diagnose_test

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"sigs.k8s.io/yaml"
)

// counters are statistics by their full names, and the counters of hosts by "CLUSTER::ADDRESS::NAME".
type counters map[string]int

// count reads "PREFIX: NAME=N NAME=N; PREFIX: ...". The prefixes "in", "web" and "1" to "9" are short for the connection manager,
// the cluster and its hosts. "u_" and "d_" are short for "upstream_" and "downstream_".
func count(text string) counters {
	out := counters{}
	expand := strings.NewReplacer("u_", "upstream_", "d_rq", "downstream_rq", "d_cx", "downstream_cx")
	for group := range strings.SplitSeq(text, ";") {
		prefix, values, _ := strings.Cut(strings.TrimSpace(group), ": ")
		switch {
		case prefix == "in":
			prefix = "http.in."
		case prefix == "web":
			prefix = "cluster.web."
		case len(prefix) == 1:
			prefix = "web::192.0.2." + prefix + ":80::"
		case !strings.HasSuffix(prefix, "::"):
			prefix += "."
		}
		for _, pair := range strings.Fields(values) {
			name, value, _ := strings.Cut(pair, "=")
			n, err := strconv.Atoi(value)
			if err != nil {
				panic(err)
			}
			name = expand.Replace(name[:min(4, len(name))]) + name[min(4, len(name)):]
			out[prefix+name] += n
		}
	}
	return out
}

func (c counters) plus(others ...counters) counters {
	sum := maps.Clone(c)
	for _, other := range others {
		for name, n := range other {
			sum[name] += n
		}
	}
	return sum
}

func (c counters) times(factor int) counters {
	product := counters{}
	for name, n := range c {
		product[name] = n * factor
	}
	return product
}

// What Envoy 1.40 counts for one request through the connection manager "in" to the cluster "web".
var (
	quiet = count("in: d_rq_total=0 d_rq_completed=0; 1: rq_total=0; 2: rq_total=0;" +
		"web: membership_total=2 membership_healthy=2 u_rq_total=0 u_rq_completed=0 u_cx_http1_total=1 u_cx_connect_attempts_exceeded=0")
	local4xx    = count("in: d_rq_total=1 d_rq_completed=1 d_rq_4xx=1")
	local5xx    = count("in: d_rq_total=1 d_rq_completed=1 d_rq_5xx=1")
	good        = count("in: d_rq_total=1 d_rq_completed=1; web: u_rq_total=1 u_rq_completed=1; 1: rq_total=1 rq_success=1")
	notFound    = good.plus(count("in: d_rq_4xx=1"))
	refused     = ends(503, "web: u_rq_pending_failure_eject=1; 2: cx_total=1 cx_connect_fail=1 rq_error=1")
	erring      = ends(500, reached)
	dropped     = ends(503, "")
	hostless    = ends(503, "web: u_cx_none_healthy=1")
	overflowing = ends(503, "web: u_rq_active_overflow=1; 1: rq_error=1")
	timingOut   = ends(504, reached+"; web: u_rq_timeout=1; 2: rq_timeout=1")
	closed      = ends(503, reached+"; web: u_cx_destroy_remote_with_active_rq=1")
	givenUp     = count("in: d_rq_total=1 d_rq_rx_reset=1; web: u_rq_total=1; 2: rq_total=1")
	waiting     = count("in: d_rq_total=1 d_rq_active=1; web: u_rq_total=1 u_rq_active=1; 2: rq_total=1 rq_active=1")
	streaming   = waiting.plus(count("in: d_rq_completed=1; web: u_rq_completed=1"))
	retried     = good.plus(count("web: u_rq_pending_failure_eject=1 u_rq_retry=1 u_rq_retry_success=1;" +
		"2: cx_total=1 cx_connect_fail=1 rq_error=1"))

	goodAtSecond     = good.plus(count("1: rq_total=-1 rq_success=-1; 2: rq_total=1 rq_success=1"))
	cancelledAtFirst = givenUp.plus(count("1: rq_total=1; 2: rq_total=-1"))
	cutOff           = good.plus(count("in: d_rq_tx_reset=1 d_rq_rx_reset=1; web: u_cx_destroy_remote_with_active_rq=1"))
	denied           = local4xx.plus(count("in: rbac.denied=1"))
)

// sometimes is for a second host that fails only some requests: 40 of the good ones go to it.
var sometimes = goodAtSecond.plus(good.times(-1)).times(40)

// ofOther moves the counters of "web" and of its second host to the cluster "other".
func (c counters) ofOther() counters {
	rename := strings.NewReplacer("cluster.web.", "cluster.other.", "web::192.0.2.2:", "other::192.0.2.9:")
	out := count("cluster.other: u_cx_http1_total=1")
	for name, n := range c {
		out[rename.Replace(name)] = n
	}
	return out
}

// withOther routes the prefix /o to the cluster "other", which has one host.
var withOther = rig{clusters: []string{clusterOf("other", host(9))}, routes: []string{routeTo("/o", "other"), routeTo("/", "web")}}

const reached = "web: u_rq_total=1; 2: rq_total=1 rq_error=1"

// ends returns the counters of a request to which the router responds with a 5xx.
func ends(status int, more string) counters {
	return local5xx.plus(count(fmt.Sprintf("web: u_rq_completed=1 u_rq_5xx=1 u_rq_%d=1;%s", status, more)))
}

// hidden returns what Istio's stats_matcher leaves.
func (c counters) hidden() counters {
	c = maps.Clone(c)
	maps.DeleteFunc(c, func(name string, _ int) bool { return !strings.Contains(name, "::") })
	return c
}

// saved returns /stats and /clusters. flags are those of the hosts of "web", by their numbers.
func (c counters) saved(flags map[int]string) files {
	stats := "control_plane.connected_state: 1\nserver.live: 1\nserver.state: 0\n"
	clusters := ""
	seen := map[string]bool{}
	for _, name := range slices.Sorted(maps.Keys(c)) {
		i := strings.LastIndex(name, "::")
		if i < 0 {
			stats += fmt.Sprintf("%s: %d\n", name, c[name])
			continue
		}
		if host := name[:i]; !seen[host] {
			seen[host] = true
			flag := "healthy"
			for n, set := range flags {
				if host == fmt.Sprintf("web::192.0.2.%d:80", n) {
					flag = set
				}
			}
			clusters += host + "::health_flags::" + flag + "\n"
		}
		clusters += fmt.Sprintf("%s::%d\n", name, c[name])
	}
	return files{"stats.txt": stats, "clusters.txt": clusters}
}

// rig is the configuration of a running proxy. The zero value routes everything to "web", which has two hosts.
type rig struct {
	routes   []string
	filters  []string
	settings string // of "web"
	clusters []string
	flags    map[int]string

	listeners []string // from lds; if not nil, they replace the listener "in"
	eds       []string // the names of EDS clusters without hosts
	warming   []string // clusters
	secrets   []string // the names of those that have not arrived
	complete  bool     // the dump has a bootstrap, so a cluster that it lacks does not exist
}

// lds returns the entry of a listener in a config dump. state is "active" or "warming".
func lds(state, listener string, fields ...string) string {
	name, _, _ := strings.Cut(listener[1:], ",")
	return object(append(fields, name, state+"_state: {listener: "+withType("config.listener.v3.Listener", listener)+"}")...)
}

func edsCluster(name string, fields ...string) string {
	return object(append([]string{"name: " + name, "type: EDS", "eds_cluster_config: {eds_config: {ads: {}}}"}, fields...)...)
}

func (r rig) pages(c counters) files {
	if r.routes == nil {
		r.routes = []string{routeTo("/", "web")}
	}
	clusters := slices.Clone(r.clusters)
	if !slices.ContainsFunc(clusters, func(c string) bool { return strings.HasPrefix(c, "{name: web,") }) {
		clusters = append(clusters, cluster("web", r.settings, object(hosts(host(1), host(2)))))
	}
	if r.listeners == nil {
		r.listeners = []string{lds("active", listener("in", 80, routes(r.routes...), r.filters...))}
	}
	all := c.saved(r.flags)
	for _, name := range r.eds {
		clusters = append(clusters, edsCluster(name))
		all["clusters.txt"] += name + "::added_via_api::true\n"
	}
	var secrets []string
	for _, name := range r.secrets {
		secrets = append(secrets, "{name: "+name+", version_info: uninitialized}")
	}
	sections := []string{
		clustersDump(clusters, r.warming),
		typed("admin.v3.ListenersConfigDump", "dynamic_listeners: "+list(r.listeners...)),
		typed("admin.v3.SecretsConfigDump", "dynamic_warming_secrets: "+list(secrets...)),
	}
	if r.complete {
		const ads = "dynamic_resources: {ads_config: {api_type: GRPC}}"
		sections = append(sections, typed("admin.v3.BootstrapConfigDump", "bootstrap: "+object(node, ads)))
	}
	dump, err := yaml.YAMLToJSON([]byte("configs: " + list(sections...)))
	if err != nil {
		panic(err)
	}
	all["config_dump.json"] = string(dump)
	return all
}

// lifetime returns the scenario of saved pages after some requests.
func (r rig) lifetime(name string, requests counters, causes ...string) scenario {
	return scenario{name: name, files: r.pages(quiet.plus(requests)), causes: causes}
}

// observed returns the scenario of some requests before a window, and some within it.
func (r rig) observed(name string, earlier, now counters, causes ...string) scenario {
	s := r.lifetime(name, earlier.plus(now), causes...)
	s.before = quiet.plus(earlier).saved(r.flags)
	return s
}

func (s scenario) withGaps(gaps ...string) scenario {
	s.gaps = gaps
	return s
}

func (s scenario) withNotes(notes ...string) scenario {
	s.notes = notes
	return s
}

// hiding leaves out the lines of /stats and /clusters that have any of the parts.
func (s scenario) hiding(parts ...string) scenario {
	hide := func(all files) files {
		all = maps.Clone(all)
		for _, name := range []string{"stats.txt", "clusters.txt"} {
			if text, ok := all[name]; ok {
				all[name] = strings.Join(slices.DeleteFunc(strings.SplitAfter(text, "\n"), func(line string) bool {
					return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(line, part) })
				}), "")
			}
		}
		return all
	}
	s.files = hide(s.files)
	s.before = hide(s.before)
	return s
}

// statsOnly returns the scenario of a saved /stats page after some requests.
func statsOnly(name string, requests counters, causes ...string) scenario {
	page := quiet.plus(requests, count("cluster_manager: warming_clusters=0")).saved(nil)["stats.txt"]
	return scenario{name: name, files: files{"stats.txt": page}, causes: causes, gaps: []string{"ADMIN/config_dump", "ADMIN/clusters"}}
}

func (s scenario) withLog(lines ...string) scenario {
	s.files = s.files.withLog(lines...)
	return s
}

func (s scenario) withFile(name, text string) scenario {
	s.files = maps.Clone(s.files)
	s.files[name] = text
	return s
}

func (s scenario) aboutHost(selector string) scenario {
	s.endpoint = selector
	return s
}

func (s scenario) about(route, cluster string) scenario {
	s.route = route
	s.cluster = cluster
	return s
}
