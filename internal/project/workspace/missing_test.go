package workspace

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

// dumpOf returns the config dump of a bootstrap whose secret "cert" has not arrived.
func dumpOf(t *testing.T, bootstrap string) string {
	t.Helper()
	data, err := yaml.YAMLToJSON([]byte(bootstrap))
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf(`{"configs": [{"@type": "type.googleapis.com/envoy.admin.v3.BootstrapConfigDump", "bootstrap": %s},
{"@type": "type.googleapis.com/envoy.admin.v3.SecretsConfigDump", "dynamic_warming_secrets": [{"name": "cert"}]}]}`, data)
}

func TestRoutesOfARunningProxy(t *testing.T) {
	t.Parallel()
	socket := func(side, context string) string {
		return `transport_socket: {name: tls, typed_config: {"@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.` + side + `TlsContext, common_tls_context: {` + context + `}}}`
	}
	const (
		cert, other = "{name: cert, sds_config: {ads: {}}}", "{name: other, sds_config: {ads: {}}}"
		ecds        = "config_discovery: {config_source: {ads: {}}, type_urls: [type.googleapis.com/envoy.extensions.filters.http.rbac.v3.RBAC]"
		noFilter    = "extension_config_discovery.http_filter.auth.update_success: 0\n"
		refused     = "cluster.a.upstream_rq_maintenance_mode: 1\n"
		active      = "listener_manager.total_listeners_active: 2\n"
		serves      = "accept 0"
		fails       = "accept 1 resource-not-received"
		changed     = "accept 0 runtime-changed"
	)
	certificates := func(list string) string { return "tls_certificate_sds_secret_configs: [" + list + "]" }
	plain := routedProxy("cluster: a")
	inChain := func(text string) string {
		return strings.Replace(plain, "filter_chains: [{", "filter_chains: [{"+text+", ", 1)
	}
	inCluster := func(text string) string {
		return proxyWith("name: a, "+text, "192.0.2.1", "80") + "  listeners: [{" + listenerWith("cluster: a") + "}]\n"
	}
	withFilter := func(text string) string {
		return strings.Replace(plain, "http_filters: [", "http_filters: [{name: auth, "+text+"}, ", 1)
	}
	for _, tt := range []struct{ name, bootstrap, stats, want string }{
		{"nothing needs the secret", plain, "", serves},
		{"the listener needs it", inChain(socket("Downstream", certificates(cert))), "", fails},
		{"the listener has another certificate", inChain(socket("Downstream", certificates(other+", "+cert))), "", "accept 0 resource-not-received"},
		{"the listener needs another secret", inChain(socket("Downstream", certificates(other))), "", serves},
		{"a static secret has the name", inChain(socket("Downstream", certificates("{name: cert}"))), "", serves},
		{"the cluster needs it", inCluster(socket("Upstream", certificates(other)+", validation_context_sds_secret_config: "+cert)), "", fails},
		{"some hosts may need it", inCluster("transport_socket_matches: [{name: m, " + socket("Upstream", certificates(cert)) + "}]"), "", "accept 0 secret-missing"},
		{"a filter has not arrived", withFilter(ecds + "}"), noFilter, fails},
		{"the filter is disabled", withFilter("disabled: true, " + ecds + "}"), noFilter, "accept 0 resource-not-received"},
		{
			"the filter has a default", withFilter(ecds + `, default_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.rbac.v3.RBAC}}`), noFilter,
			"accept 0 filters resource-not-received",
		},
		{"the filter has arrived", withFilter(ecds + "}"), strings.Replace(noFilter, "0", "1", 1), "accept 0 filters"},
		{"runtime overrides", plain, "runtime.admin_overrides_active: 1\n", changed},
		{"maintenance mode", plain, refused, changed},
		{"maintenance mode is over", plain, refused + "runtime.admin_overrides_active: 0\n", serves},
		{"all listeners are stopped", plain, active + "listener_manager.listener_stopped: 2\n", "accept 1 listener-warming"},
		{"some listeners are stopped", plain, active + "listener_manager.listener_stopped: 1\n", "accept 0 listeners-stopped"},
	} {
		if got := firstRoute(t, "a.dump.json", dumpOf(t, tt.bootstrap), "a.stats.txt", tt.stats); got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestLoneStatisticsJoinTheOnlyProxyWithoutAny(t *testing.T) {
	t.Parallel()
	for names, owner := range map[string]string{
		"a.dump.json prom.txt":                         "a.dump.json",
		"a.dump.json stats.txt":                        "a.dump.json",
		"a.dump.json a.stats.txt b.dump.json prom.txt": "b.dump.json",
		"a.dump.json b.dump.json prom.txt":             "",
		"a.dump.json other.txt prom.txt":               "",
		"a.dump.json b.stats.txt":                      "",
		"a/dump.json b/stats.txt":                      "",
	} {
		var tree []string
		args := strings.Fields(names)
		for _, name := range args {
			text := "server.state: 0\n"
			if strings.HasSuffix(name, ".json") {
				text = dumpOf(t, routedProxy("cluster: a"))
			}
			tree = append(tree, name, text)
		}
		dir := writeTree(t, tree...)
		for i := range args {
			args[i] = filepath.Join(dir, args[i])
		}
		inv, err := openWith(t, Config{}).Inventory(t.Context(), args)
		got := ""
		for _, f := range inv.Files {
			if f.Pages != nil && filepath.Clean(f.Pages.Stats.Name) == args[len(args)-1] {
				got = filepath.Base(f.Name)
			}
		}
		if got != owner || (err != nil) != (owner == "") {
			t.Errorf("%s: the statistics belong to %q, want %q; error: %v", names, got, owner, err)
		}
	}
}

func TestDumpShowsAMissingFilter(t *testing.T) {
	t.Parallel()
	listener, err := yaml.YAMLToJSON([]byte(`{"@type": type.googleapis.com/envoy.config.listener.v3.Listener, ` +
		strings.Replace(listenerWith("cluster: a"), "http_filters: [", "http_filters: [{name: auth, config_discovery: {config_source: {ads: {}}, type_urls: [a]}}, ", 1) + "}"))
	if err != nil {
		t.Fatal(err)
	}
	const ecds = `{"@type": "type.googleapis.com/envoy.admin.v3.EcdsConfigDump", "ecds_filters": [{"ecds_filter": {"name": "%s"}}]}, `
	for section, want := range map[string]string{
		"": "accept 0 filters", fmt.Sprintf(ecds, "auth"): "accept 0 filters", fmt.Sprintf(ecds, "other"): "accept 1 resource-not-received",
	} {
		sections := fmt.Sprintf(`}, %s{"@type": "type.googleapis.com/envoy.admin.v3.ListenersConfigDump", "dynamic_listeners": [{"name": "in", "active_state": {"listener": %s}}]},`, section, listener)
		dump := strings.Replace(dumpOf(t, proxyWith("name: a", "192.0.2.1", "80")), "},\n", sections, 1)
		if got := firstRoute(t, "a.dump.json", dump); got != want {
			t.Errorf("%s: got %q, want %q", section, got, want)
		}
	}
}
