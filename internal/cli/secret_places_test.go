package cli

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/types/known/anypb"
	"sigs.k8s.io/yaml"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/dev/testsample"
)

// plantedSecret is an old and a new value, and a pattern for any part of either.
type plantedSecret struct{ before, after, parts string }

// secretPlace is a file with the word SECRET in place of a value.
type secretPlace struct {
	name     string
	secret   plantedSecret
	listener string              // Envoy's own configuration, which a server can send too
	text     string              // the file, if there is no listener
	wrap     func(string) string // puts the file into another one
}

// listenerWith returns a listener with more fields in its match and its route, and with more filters. The second route is
// never chosen, so that validate quotes both.
func listenerWith(match, route, filters string) string {
	return fmt.Sprintf(`{name: http, address: {socket_address: {address: 0.0.0.0, port_value: 80}}, filter_chains: [{filters: [{name: http, typed_config: {
    "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager, stat_prefix: http,
    route_config: {virtual_hosts: [{name: all, domains: ["*"], routes: [
      {match: {%[1]s prefix: /}, %[2]s route: {cluster: api}},
      {match: {%[1]s prefix: /a}, %[2]s route: {cluster: api}}]}]},
    http_filters: [%[3]s {name: router, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}}]}}]}]}`,
		match, route, filters)
}

func secretPlaces() []secretPlace {
	word := plantedSecret{"marmalade", "gooseberry", "marmal|gooseb"} // only its place shows that it is secret
	uuid := plantedSecret{"3f9c1a7e-52db-4c08-9e61-7ab4d20c85f3", "8b21d6f4-07ac-49e3-b5d8-61c3fa90e247", "3f9c1a7e|8b21d6f4|7ab4d20c|61c3fa90"}
	key := plantedSecret{"q7Zk29/fLw83XbT41mNc6+Ud0s==", "Hs48vR/t02KdP7yWe95Ja+Pq3x==", "q7Zk29|Hs48vR|Ud0s|Pq3x"}

	matches := func(header string) string {
		return listenerWith(`headers: [{name: `+header+`, string_match: {exact: "SECRET"}}],`, "", "")
	}
	sets := func(header string) string {
		return listenerWith("", `request_headers_to_add: [{header: {key: `+header+`, value: "SECRET"}}],`, "")
	}
	lua := func(code string) string {
		const filter = `{name: lua, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.lua.v3.Lua, default_source_code: {inline_string: %q}}},`
		return listenerWith("", "", fmt.Sprintf(filter, "function envoy_on_request(h)\n"+code+"\nend\n"))
	}
	object := func(group, kind, spec string) string {
		return "apiVersion: " + group + "/v1\nkind: " + kind + "\nmetadata:\n  name: shop\nspec:\n  " + spec + "\n"
	}
	virtualService := func(rule string) string {
		return object("networking.istio.io", "VirtualService", "hosts: [shop]\n  http:\n  - "+rule)
	}
	const secret = "apiVersion: v1\nkind: Secret\nmetadata: {name: envoy}\n"
	inStringData := func(text string) string {
		return secret + "stringData:\n  envoy.yaml: |\n    " + strings.ReplaceAll(text, "\n", "\n    ")
	}
	inData := func(text string) string {
		return secret + "data:\n  envoy.yaml: " + base64.StdEncoding.EncodeToString([]byte(text)) + "\n"
	}
	inTemplate := func(text string) string { return "{{- if .Values.enabled }}\n" + text + "\n{{- end }}\n" }

	unparsed := func(text string) string { // the error is on the line of the secret
		return regexp.MustCompile(`(exact|value): "`).ReplaceAllString(text, `$1: ] "`)
	}
	misspelt := func(text string) string { return strings.ReplaceAll(text, "string_match: {exact", "strng: {exct") }
	const healthCheck = `{name: any, typed_config: {"@type": type.googleapis.com/envoy.config.core.v3.HealthCheck, http_health_check: {path: "/up?token=SECRET"}}},`

	payload := plantedSecret{"41555448", "50415353", "41555448|50415353"}
	tcpCheck := strings.Replace(healthCheck, `http_health_check: {path: "/up?token=SECRET"}`, `tcp_health_check: {send: {text: "SECRET"}}`, 1)
	inRoute := func(fields string) string {
		return strings.ReplaceAll(listenerWith("", "", ""), "cluster: api", "cluster: api, "+fields)
	}
	answers := strings.ReplaceAll(listenerWith("", "", ""), "route: {cluster: api}", "direct_response: {status: 200, body: {inline_string: SECRET}}")
	misspell := func(from, to string) func(string) string {
		return func(text string) string { return strings.ReplaceAll(text, from, to) }
	}

	anywhere := []secretPlace{
		{name: "credential match", secret: word, listener: matches("x-api-key")},
		{name: "generated match", secret: uuid, listener: matches("x-origin-verify")},
		{name: "credential header", secret: word, listener: sets("x-internal-auth")},
		{name: "generated header", secret: key, listener: sets("x-origin-verify")},
		{name: "metadata", secret: word, listener: listenerWith("", "metadata: {filter_metadata: {shop: {api_token: SECRET}}},", "")},
		{name: "UUID in a script", secret: uuid, listener: lua("local id = 'SECRET'")},
		{name: "base64 in a script", secret: key, listener: lua("local id = 'SECRET'")},
		{name: "table in a script", secret: word, listener: lua("local keys = {\n'SECRET',\n}")},
		{name: "argument in a script", secret: word, listener: lua("h:headers():add(\n'x-api-key',\n'SECRET')")},
		{name: "VirtualService match", secret: word, text: virtualService("match:\n    - headers:\n        x-api-key:\n          exact: SECRET")},
		{name: "VirtualService query", secret: word, text: virtualService("match: [{queryParams: {key: {exact: SECRET}}}]")},
		{name: "VirtualService header", secret: word, text: virtualService("headers:\n      request:\n        set:\n          internal-auth: SECRET")},
		{name: "VirtualService generated header", secret: uuid, text: virtualService("headers: {request: {set: {x-origin-verify: SECRET}}}")},
		{name: "HTTPRoute", secret: word, text: object("gateway.networking.k8s.io", "HTTPRoute", "rules: [{matches: [{headers: [{name: x-api-key, value: SECRET}]}]}]")},
		{name: "AuthorizationPolicy", secret: word, text: object("security.istio.io", "AuthorizationPolicy", "rules:\n  - when:\n    - key: request.headers[x-api-key]\n      values:\n      - SECRET")},
		{name: "WasmPlugin", secret: word, text: object("extensions.istio.io", "WasmPlugin", "pluginConfig:\n    keys: [SECRET]")},
	}
	places := []secretPlace{
		{name: "credential on an unparsed line", secret: word, listener: matches("x-api-key"), wrap: unparsed},
		{name: "generated match on an unparsed line", secret: uuid, listener: matches("x-origin-verify"), wrap: unparsed},
		{name: "generated header on an unparsed line", secret: key, listener: sets("x-origin-verify"), wrap: unparsed},
		{name: "generated match in an unknown field", secret: uuid, listener: matches("x-origin-verify"), wrap: misspelt},
		{name: "path of a health check", secret: word, listener: listenerWith("", "", healthCheck)},
		{name: "match in a Secret", secret: word, listener: matches("x-origin-verify"), wrap: inStringData},
		{name: "match in an encoded Secret", secret: word, listener: matches("x-origin-verify"), wrap: inData},
		{name: "header in a Secret", secret: word, listener: sets("x-origin-verify"), wrap: inStringData},
		{name: "script in an encoded Secret", secret: word, listener: lua("h:logInfo('SECRET')"), wrap: inData},
		{name: "default of a template", secret: word, listener: strings.ReplaceAll(sets("x-api-key"), "SECRET", "{{ k | default('SECRET') }}"), wrap: inTemplate},
		{name: "variable of a template", secret: word, text: "{% set password = 'SECRET' %}\n" + virtualService("name: a")},
		{name: "command in a template", secret: word, text: virtualService("name: curl -u admin:SECRET --password SECRET"), wrap: inTemplate},
		{name: "rewritten path", secret: uuid, listener: inRoute("prefix_rewrite: /SECRET")},
		{name: "path in a misspelt field", secret: uuid, listener: inRoute("prefix_rewrite: /SECRET"), wrap: misspell("prefix_rewrite", "new_prefix")},
		{name: "misspelt password", secret: word, listener: inRoute("password: SECRET"), wrap: misspell("password", "pasword")},
		{name: "payload of a health check", secret: payload, listener: listenerWith("", "", tcpCheck)},
		{name: "body of a response", secret: word, listener: answers},
		{name: "template of a Secret", secret: word, listener: sets("x-origin-verify"), wrap: func(s string) string { return inTemplate(inStringData(s)) }},
	}
	for _, p := range anywhere {
		places = append(places, p)
		p.name += " in a template"
		p.wrap = inTemplate
		places = append(places, p)
	}
	return places
}

// write returns a new directory with the file.
func (p secretPlace) write(t *testing.T, value string) string {
	t.Helper()
	const cluster = "{name: api, load_assignment: {cluster_name: api, endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 80}}}}]}]}}"
	text := cmp.Or(p.text, "static_resources:\n  listeners:\n  - "+p.listener+"\n  clusters:\n  - "+cluster+"\n")
	text = strings.ReplaceAll(text, "SECRET", value)
	if p.wrap != nil {
		text = p.wrap(text)
	}
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "config.yaml"), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return dir
}

// serve returns the source of a control plane that has the listener. A cluster has it too, as its metadata, because -vv and
// recordings show no listeners.
func (p secretPlace) serve(t *testing.T) string {
	t.Helper()
	data, err := yaml.YAMLToJSON([]byte(strings.ReplaceAll(p.listener, "SECRET", p.secret.after)))
	if err != nil {
		t.Fatal(err)
	}
	listener := &listenerv3.Listener{}
	if err := protojson.Unmarshal(data, listener); err != nil {
		t.Fatal(err)
	}
	packed, err := anypb.New(listener)
	if err != nil {
		t.Fatal(err)
	}
	cluster := &clusterv3.Cluster{Name: "api", Metadata: &corev3.Metadata{TypedFilterMetadata: map[string]*anypb.Any{"copy": packed}}}
	return serveByType(t, func(typeURL string) *discoveryv3.DiscoveryResponse {
		switch {
		case strings.HasSuffix(typeURL, ".Listener"):
			return sotw(typeURL, "1", "1", listener)
		case strings.HasSuffix(typeURL, ".Cluster"):
			return sotw(typeURL, "1", "1", cluster)
		}
		return sotw(typeURL, "1", "1")
	})
}

// TestSecretPlaces crosses every kind of place that can hold a secret with every format of the commands that describe it.
func TestSecretPlaces(t *testing.T) {
	t.Parallel()
	formats := map[string][]string{}
	for _, cmd := range NewRoot(&console.Env{}).Commands() {
		formats[cmd.Name()] = formatFlags(cmd)
	}
	if !slices.Contains(formats["diff"], "--output=json") {
		t.Fatalf("the gate's JSON is not among %q", formats["diff"])
	}
	formats["fetch"] = []string{"", "--output=yaml", "--output=json"} // the others cannot hold listeners
	withoutSecret := secretPlace{listener: listenerWith("", "", "")}.write(t, "")
	for i, p := range secretPlaces() {
		t.Run(p.name, func(t *testing.T) {
			t.Parallel()
			before := p.write(t, p.secret.before)
			after := p.write(t, p.secret.after)
			if stdout, stderr, code := runMain(t, "diff", before, after, "--gate=strict"); code != 1 {
				t.Errorf("the gate does not see the change; exit code %d:\n%s%s", code, stdout, stderr)
			}
			runs := [][]string{
				{"diff", before, after},
				{"diff", before, after, "--gate=harm"},
				{"diff", before, after, "--gate=harm", "-v"},
				{"diff", t.TempDir(), after, "--gate=harm"},
				{"diff", withoutSecret, after, "--gate=harm"},
				{"validate", after},
				{"validate", filepath.Join(after, "config.yaml")},
				{"simulate", after, "--routes"},
				{"simulate", after, "--route=shop/", "--explain"},
				{"why", after, "--route=shop/"},
			}
			leak := regexp.MustCompile(p.secret.parts)
			if p.listener != "" && p.wrap == nil {
				server := p.serve(t)
				fetch := []string{"fetch", server, "--plaintext", "--with-listeners"}
				if stdout, stderr, _ := runMain(t, fetch...); !strings.Contains(stdout, "router") {
					t.Errorf("fetch does not print the listener:\n%s%s", stdout, stderr)
				}
				runs = append(runs, fetch)
				recording := filepath.Join(t.TempDir(), "recording")
				_, log, _ := runMain(t, "fetch", server, "--plaintext", "-vv", "--record", recording, "--node-metadata", "api_token="+p.secret.before)
				for name, output := range map[string]string{"-vv": log, "the recording": recorded(t, recording)} {
					if !strings.Contains(output, "router") || leak.MatchString(output) {
						t.Errorf("%s lacks the listener or shows a secret:\n%q", name, output)
					}
				}
			}
			for j, args := range runs {
				for _, format := range testsample.OfNames(formats[args[0]], 1, uint64(i*len(runs)+j)) {
					stdout, stderr, code := runMain(t, append(args, strings.Fields(format)...)...)
					if code == exit.Usage {
						t.Errorf("%s %s is a usage error, so nothing was checked: %s", args, format, stderr)
					}
					output := stdout + stderr
					if at := leak.FindStringIndex(output); at != nil {
						t.Errorf("%s %s shows a secret: %q", args, format, output[max(0, at[0]-150):at[1]])
					}
				}
			}
		})
	}
}
