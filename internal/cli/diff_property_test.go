package cli

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	bootstrapv3 "github.com/envoyproxy/go-control-plane/envoy/config/bootstrap/v3"
	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/dev/testsample"
)

// repository has the text of each file by its name.
type repository map[string]string

// The drawn site is JSON, which is YAML too, so that it can have any extension.
const (
	siteBootstrap = `{"node": {"id": "edge-1", "cluster": "edge"},
"admin": {"address": {"socket_address": {"address": "127.0.0.1", "port_value": 9901}}},
"static_resources": {
"listeners": [
 {"name": "front", "address": {"socket_address": {"address": "0.0.0.0", "port_value": 8000}}, "filter_chains": [{"filters": [
  {"name": "http", "typed_config": {
   "@type": "type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager",
   "stat_prefix": "front",
   "http_filters": [{"name": "router", "typed_config": {"@type": "type.googleapis.com/envoy.extensions.filters.http.router.v3.Router"}}],
   "route_config": {"virtual_hosts": [{"name": "all",
    "domains": ["shop.example", "www.shop.example"],
    "routes": [
     {"match": {"prefix": "/api"}, "route": {"cluster": "api"}}
     ,{"match": {"prefix": "/"}, "route": {"cluster": "web"}}
    ]}]}}}]}]}
 ,{"name": "spare", "address": {"socket_address": {"address": "0.0.0.0", "port_value": 8001}}, "filter_chains": [{"filters": []}]}
],
"clusters": [
 {"name": "web", "type": "EDS", "eds_cluster_config": {"eds_config": {"path_config_source": {"path": "./endpoints.json"}}}},
 {"name": "api", "type": "STATIC", "connect_timeout": "1s", "load_assignment": {"cluster_name": "api", "endpoints": [{"lb_endpoints": [
  {"endpoint": {"address": {"socket_address": {"address": "192.0.2.11", "port_value": 80}}}}
  ,{"endpoint": {"address": {"socket_address": {"address": "192.0.2.12", "port_value": 80}}}}
  ,{"endpoint": {"address": {"socket_address": {"address": "192.0.2.13", "port_value": 80}}}}
 ]}]}}
]}}
`
	siteEndpoints = `{"resources": [{"@type": "type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment", "cluster_name": "web", ` +
		`"endpoints": [{"lb_endpoints": [` + siteHost + `]}]}]}` + "\n"
	siteHost = `{"endpoint": {"address": {"socket_address": {"address": "192.0.2.1", "port_value": 8080}}}}`
)

// drawnSite is one version of an environment. Without endpoints it lacks that file.
type drawnSite struct{ bootstrap, endpoints string }

// siteEdit replaces text in either file of a site.
type siteEdit struct{ name, old, new string }

func (s drawnSite) with(edits ...siteEdit) drawnSite {
	for _, e := range edits {
		s = drawnSite{strings.ReplaceAll(s.bootstrap, e.old, e.new), strings.ReplaceAll(s.endpoints, e.old, e.new)}
	}
	return s
}

func harmfulEdits() []siteEdit {
	lineWith := func(text string) string {
		lines := strings.SplitAfter(siteBootstrap, "\n")
		return lines[slices.IndexFunc(lines, func(line string) bool { return strings.Contains(line, text) })]
	}
	return []siteEdit{
		{"catch-all route removed", lineWith(`"prefix": "/"}`), ""},
		{"listener removed", lineWith(`"spare"`), ""},
		{"domain dropped", `, "www.shop.example"`, ""},
		{"route to no cluster", `{"cluster": "api"}`, `{"cluster": "apj"}`},
		{"three hosts become one", lineWith("192.0.2.12") + lineWith("192.0.2.13"), ""},
		{"all hosts removed", siteHost, ""},
		{"assignment deleted", siteEndpoints, ""},
		{"timeout of zero", `"connect_timeout": "1s"`, `"connect_timeout": "0s"`},
	}
}

// imperfections are in both versions: placeholders, and an old error in each kind of resource.
func imperfections() []siteEdit {
	return []siteEdit{
		{"node placeholder", "edge-1", "${NODE_ID}"},
		{"admin placeholder", "9901", "${ADMIN_PORT}"},
		{"listener placeholder", "8000", "{{ port }}"},
		{"host placeholder", "192.0.2.11", "${API_HOST}"},
		{"endpoint placeholder", "8080", "${PORT}"},
		{"condition", `"static_resources": {`, "\n{% if edge %}\n{% endif %}\n" + `"static_resources": {`},
		{"error in the bootstrap", `"admin": {`, `"vendor": 1, "admin": {`},
		{"error in the listener", `"stat_prefix": "front",`, `"stat_prefix": "front", "vendor": 1,`},
		{"error in the routes", `"name": "all",`, `"name": "all", "vendor": 1,`},
		{"error in a cluster", `"type": "EDS",`, `"type": "EDS", "vendor": 1,`},
		{"host name in a static cluster", "192.0.2.11", "api.internal"},
		{"undecoded cluster", `"type": "STATIC",`, `"type": "STATIC", "dns_refresh_rate": "soon",`},
		{"undecoded endpoint", "8080", `"http"`},
		{"error in the assignment", `"cluster_name": "web", `, `"cluster_name": "web", "policy": {"overprovisioning_factor": 0}, `},
	}
}

// storage says under which names, and in which wrapper, a repository keeps a site.
type storage struct{ bootstrap, endpoints string }

// encode converts JSON to the format that a name calls for. Protobuf cannot hold an unknown field or a value of the wrong type.
func encode(name, text string, m proto.Message) (string, error) {
	marshal := proto.Marshal
	switch filepath.Ext(name) {
	case ".pb":
	case ".pb_text", ".textproto":
		marshal = prototext.MarshalOptions{Multiline: true, Resolver: envoyapi.Types}.Marshal
	default:
		return text, nil
	}
	if err := (protojson.UnmarshalOptions{Resolver: envoyapi.Types}).Unmarshal([]byte(text), m); err != nil {
		return "", err
	}
	data, err := marshal(m)
	return string(data), err
}

// save adds a site to a repository, unless the storage cannot hold it.
func (how storage) save(r repository, dir string, s drawnSite) error {
	text, err := encode(how.bootstrap, strings.ReplaceAll(s.bootstrap, "endpoints.json", how.endpoints), &bootstrapv3.Bootstrap{})
	if err != nil {
		return err
	}
	switch how.bootstrap {
	case "config-map.yaml":
		text = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: envoy}\ndata:\n  envoy.yaml: |\n    " + strings.ReplaceAll(text, "\n", "\n    ")
	case "secret.yaml":
		text = "apiVersion: v1\nkind: Secret\nmetadata: {name: envoy}\ndata:\n  envoy.yaml: " + base64.StdEncoding.EncodeToString([]byte(text)) + "\n"
	case "start.sh":
		text = "cat >envoy.json <<END\n" + text + "END\n"
	}
	r[dir+"/"+how.bootstrap] = text
	if s.endpoints != "" {
		r[dir+"/"+how.endpoints], err = encode(how.endpoints, s.endpoints, &discoveryv3.DiscoveryResponse{})
	}
	return err
}

var (
	bootstrapNames = []string{
		"envoy.yaml", "envoy.yml", "envoy.json", "envoy.conf", "envoy.pb", "envoy.pb_text", "envoy.textproto",
		"envoy.yaml.tmpl", "envoy.json.j2", "envoy.template.yaml", "config-map.yaml", "secret.yaml", "start.sh",
	}
	endpointsNames = []string{"eds.yaml", "eds.yml", "eds.json", "eds.jsonl", "eds.conf", "eds.pb", "eds.pb_text", "eds.textproto"}
)

// drawStorage draws one that can hold each version of a site.
func drawStorage(rng *rand.Rand, versions ...drawnSite) storage {
	for {
		how := storage{drawOne(rng, bootstrapNames...), drawOne(rng, endpointsNames...)}
		if !slices.ContainsFunc(versions, func(s drawnSite) bool { return how.save(repository{}, "", s) != nil }) {
			return how
		}
	}
}

func drawImperfections(rng *rand.Rand) (edits []siteEdit) {
	for range rng.IntN(3) {
		edits = append(edits, drawOne(rng, imperfections()...))
	}
	return edits
}

func (r repository) write(t *testing.T, dir string) {
	t.Helper()
	for name, text := range r {
		if err := os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700); err != nil {
			t.Fatal(err)
		}
		saveIn(t, dir, name, text)
	}
}

// enterCheckout changes to a new checkout, which has one version of a repository in HEAD and another in its working tree.
func enterCheckout(t *testing.T, before, after repository) {
	t.Helper()
	dir := t.TempDir()
	t.Chdir(dir)
	before.write(t, dir)
	for _, command := range []string{"init", "add -A", "-c user.name=a -c user.email=a@example.com -c commit.gpgsign=false commit -m old", "rm -r ."} {
		if out, err := exec.CommandContext(t.Context(), "git", strings.Fields(command)...).CombinedOutput(); err != nil {
			t.Fatalf("git %s: %v: %s", command, err, out)
		}
	}
	after.write(t, dir)
}

// gateVerdict compares two versions of a repository, as directories or as a revision and the working tree.
func gateVerdict(t *testing.T, before, after repository, withGit bool) string {
	t.Helper()
	dir := t.TempDir()
	args := []string{filepath.Join(dir, "old"), filepath.Join(dir, "new")}
	if withGit {
		enterCheckout(t, before, after)
		args = []string{"--base", "HEAD"}
	} else {
		before.write(t, args[0])
		after.write(t, args[1])
	}
	stdout, stderr, _ := runMain(t, append([]string{"diff", "--gate", "harm", "--max-load", "2", "-o", "json"}, args...)...)
	var report struct{ Gate struct{ Verdict string } }
	if err := json.Unmarshal([]byte(stdout), &report); err != nil {
		return "error: " + stderr
	}
	return report.Gate.Verdict
}

// TestGateAccountsForEveryChange draws a harmful change and a repository around it. It is not parallel, because --base uses the
// working directory.
func TestGateAccountsForEveryChange(t *testing.T) {
	if testing.Short() {
		t.Skip("needs dozens of seeds, which take minutes under the race detector")
	}
	_, noGit := exec.LookPath("git")
	sound := drawnSite{siteBootstrap, siteEndpoints}
	save := func(how storage, r repository, dir string, s drawnSite) {
		if err := how.save(r, dir, s); err != nil {
			t.Fatal(err)
		}
	}
	drawn := map[string]bool{}
	for seed := range uint64(testsample.Count(54, 120)) {
		rng := rand.New(rand.NewPCG(seed, 0))
		harm, flaws := drawOne(rng, harmfulEdits()...), drawImperfections(rng)
		was, now := sound.with(flaws...), sound.with(harm).with(flaws...)
		how := drawStorage(rng, was, now)
		drawn[how.bootstrap], drawn[how.endpoints] = true, true
		newDir := drawOne(rng, "prod", "prod", "sites/production")
		withGit := noGit == nil && rng.IntN(4) == 0
		before, after := repository{}, repository{}
		save(how, before, "prod", was)
		save(how, after, newDir, now)
		description := fmt.Sprintf("seed %d: %s in %v, now in %s, with %q, git %v", seed, harm.name, how, newDir, flaws, withGit)

		alone := gateVerdict(t, before, after, withGit)
		isPlain := len(flaws) == 0 && how.bootstrap != "start.sh"
		if alone != "fail" && (isPlain || alone != "review") {
			t.Errorf("%s: %s", description, alone)
		}
		others := repository{}
		for _, dir := range []string{"dev", "prod-eu", "sites/test"}[:1+rng.IntN(3)] {
			site := sound.with(drawImperfections(rng)...)
			save(drawStorage(rng, site), others, dir, site)
		}
		maps.Copy(before, others)
		maps.Copy(after, others)
		if got := gateVerdict(t, before, after, withGit); got != alone {
			t.Errorf("%s: %s, but %s beside %v", description, alone, got, slices.Sorted(maps.Keys(others)))
		}
	}
	for _, name := range slices.Concat(bootstrapNames, endpointsNames) {
		if !drawn[name] {
			t.Errorf("no seed changes a site with %s", name)
		}
	}
}
