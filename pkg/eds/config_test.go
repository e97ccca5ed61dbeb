package eds

import (
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
)

func TestListenersOfDump(t *testing.T) {
	t.Parallel()
	dump := strings.NewReplacer("LISTENER", `"@type": `+envoyapi.URLPrefix+listenerMessage, "ROUTES", `"@type": `+envoyapi.URLPrefix+routeConfigMessage).Replace(`
configs:
- "@type": type.googleapis.com/envoy.admin.v3.BootstrapConfigDump
  bootstrap: {node: {id: a}, static_resources: {listeners: [{name: static}]}}
- static_listeners: [{listener: {LISTENER, name: static}}]
  dynamic_listeners:
  - active_state: {listener: {LISTENER, name: active}}
    warming_state: {listener: {LISTENER, name: next}}
    draining_state: {listener: {LISTENER, name: old}}
- static_route_configs: [{route_config: {ROUTES, name: inline}}]
  dynamic_route_configs: [{route_config: {ROUTES, name: rds}}]
`)
	f := NewLoader(Options{}).Load("dump.yaml", []byte(dump), false)
	var got []string
	for _, l := range f.Listeners() {
		got = append(got, l.Bootstrap.NodeID+"/"+l.Message.GetName())
	}
	for _, r := range f.RouteConfigs() {
		got = append(got, r.Bootstrap.NodeID+"/"+r.Message.GetName())
	}
	if want := []string{"a/static", "a/active", "a/rds"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if slices.ContainsFunc(f.Configs, func(c *Config) bool { return !c.Unchecked && !c.Inactive }) {
		t.Error("a part of a dump is to be checked")
	}
}

func TestAddPagesKeepsSecretsHidden(t *testing.T) {
	t.Parallel()
	const secret = "s3cr3tvalue0123456789"
	const dump = `{"configs": [{"@type": "type.googleapis.com/envoy.admin.v3.ListenersConfigDump", "dynamic_listeners": [
		{"name": "in", "error_state": {"details": "cannot use ` + secret + `",
		"failed_configuration": {"private_key": {"inline_string": "` + secret + `"}}}}]}]}`
	f := NewLoader(Options{}).Load("dump.json", []byte(dump), true)
	f.AddPages(nil, []byte("listener_manager.lds.update_rejected: 1\n"))
	if len(f.Configs) != 1 || f.State().Facts[0].Line != 2 {
		t.Fatalf("got %d configs and the facts %v, want one rejection on line 2", len(f.Configs), f.State().Facts)
	}
	if p := f.Configs[0].Entry.Problems[0]; p.Rule != "update-rejected" || strings.Contains(p.Message, secret) {
		t.Errorf("got %+v", p)
	}
}
