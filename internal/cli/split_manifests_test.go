package cli

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const proxyManifest = `apiVersion: v1
kind: ConfigMap
metadata: {name: proxy, namespace: shop}
data:
  envoy.yaml: |
    node: {id: edge, cluster: edge}
    dynamic_resources:
      cds_config: {path_config_source: {path: /etc/xds/cds.yaml}}
      lds_config: {path_config_source: {path: /etc/xds/lds.yaml}}
`

const listenersManifest = `apiVersion: v1
kind: ConfigMap
metadata: {name: listeners, namespace: shop}
data:
  lds.yaml: |
    resources:
    - "@type": type.googleapis.com/envoy.config.listener.v3.Listener
      name: in
      address: {socket_address: {address: 0.0.0.0, port_value: 10000}}
      filter_chains:
      - filters:
        - name: tcp
          typed_config:
            "@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
            stat_prefix: in
            cluster: web
`

const clustersManifest = `apiVersion: v1
kind: ConfigMap
metadata: {name: clusters, namespace: shop}
data:
  cds.yaml: |
    resources:
    - "@type": type.googleapis.com/envoy.config.cluster.v3.Cluster
      name: web
      type: EDS
      connect_timeout: 1s
      common_lb_config: {locality_weighted_lb_config: {}}
      eds_cluster_config: {eds_config: {path_config_source: {path: /etc/xds/eds.yaml}}}
`

const assignmentEnvelope = `    resources:
    - "@type": type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment
`

const hostsManifest = `apiVersion: v1
kind: ConfigMap
metadata: {name: hosts, namespace: shop}
data:
  eds.yaml: |
` + assignmentEnvelope + `      cluster_name: web
      endpoints:
      - locality: {zone: a}
        load_balancing_weight: 3
        lb_endpoints:
        - endpoint: {address: {socket_address: {address: 10.0.0.1, port_value: 80}}}
        - endpoint: {address: {socket_address: {address: 10.0.0.2, port_value: 80}}}
      - locality: {zone: b}
        load_balancing_weight: 1
        lb_endpoints:
        - endpoint: {address: {socket_address: {address: 10.0.0.3, port_value: 80}}}
`

// manifests has texts by the names of their files.
type manifests map[string]string

func (m manifests) joined() manifests {
	var texts []string
	for _, name := range slices.Sorted(maps.Keys(m)) {
		texts = append(texts, m[name])
	}
	return manifests{"all.yaml": strings.Join(texts, "---\n")}
}

func (m manifests) write(t *testing.T) {
	t.Helper()
	for name, text := range m {
		if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

// changeTo commits the files in a new working directory, and replaces them with others.
func (m manifests) changeTo(t *testing.T, next manifests) {
	t.Helper()
	t.Chdir(t.TempDir())
	m.write(t)
	for _, command := range []string{"init --template=", "add -A", "-c user.name=a -c user.email=a@example.com -c commit.gpgsign=false commit -m old"} {
		if out, err := exec.CommandContext(t.Context(), "git", strings.Fields(command)...).CombinedOutput(); err != nil {
			t.Fatalf("git %s: %v: %s", command, err, out)
		}
	}

	for name := range m {
		if err := os.Remove(name); err != nil {
			t.Fatal(err)
		}
	}
	next.write(t)

	// Otherwise it depends on the clock which of the rewritten files git reports as changed. Its exit code says whether any has.
	_ = exec.CommandContext(t.Context(), "git", "update-index", "-q", "--refresh").Run()
}

// reread returns what the files hold now.
func (m manifests) reread(t *testing.T) manifests {
	t.Helper()
	current := manifests{}
	for name := range m {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		current[name] = string(text)
	}
	return current
}

func rulesFoundIn(t *testing.T, path string) (rules []string) {
	t.Helper()
	var report struct{ Findings []struct{ Rule string } }
	runForJSON(t, "validate", []string{path}, &report)
	for _, f := range report.Findings {
		if f.Rule != "grpc-eds-config-source" { // always in the cluster's file, which not every path includes
			rules = append(rules, f.Rule)
		}
	}
	slices.Sort(rules)
	return rules
}

func sharesAndStatusOf(t *testing.T, path string) string {
	t.Helper()
	var report struct {
		Results []struct{ Endpoints []struct{ Share float64 } }
	}
	stdout, _, code := runMain(t, "simulate", path, "-o", "json")
	if err := json.Unmarshal([]byte(stdout), &report); err != nil && stdout != "" {
		t.Fatal(err)
	}
	return fmt.Sprintf("%.3f, status %d", report.Results, code)
}

func gateVerdictOf(t *testing.T, path string) string {
	t.Helper()
	var report struct{ Gate struct{ Verdict string } }
	runForJSON(t, "diff", []string{"--base", "HEAD", "--gate", "harm", path}, &report)
	return report.Gate.Verdict
}

func TestSplitManifestsEqualJoined(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip(err)
	}

	sound := manifests{"proxy.yaml": proxyManifest, "listeners.yaml": listenersManifest, "cds.yaml": clustersManifest, "hosts.yaml": hostsManifest}
	for _, tt := range []struct{ name, file, from, to, rule, verdict string }{
		{"sound", "hosts.yaml", "kind:", "# hosts\nkind:", "", "pass"},
		{"renamed assignment", "hosts.yaml", "cluster_name: web", "cluster_name: api", "eds-cluster-name-mismatch", "fail"},
		{"host name", "hosts.yaml", "10.0.0.3", "web.example", "endpoint-not-ip", "fail"},
		{"bare assignment", "hosts.yaml", assignmentEnvelope, "", "file-eds-wrong-shape", "fail"},
		{"syntax error", "hosts.yaml", "{zone: b}", "{zone: b", "syntax", "fail"},
		{"renamed key", "hosts.yaml", "eds.yaml:", "eds.yml:", "eds-path-not-found", "fail"},
		{"other namespace", "hosts.yaml", "shop", "mall", "eds-path-not-found", "fail"},
		{"renamed ConfigMap", "hosts.yaml", "name: hosts", "name: hosts-2", "", "review"},
		{"renamed cluster", "cds.yaml", "name: web", "name: api", "eds-cluster-name-mismatch", "fail"},
		{"invalid listener", "listeners.yaml", "10000", "100000", "config-constraint", "fail"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			changed := maps.Clone(sound)
			changed[tt.file] = strings.Replace(sound[tt.file], tt.from, tt.to, 1)

			sound.joined().changeTo(t, changed.joined())
			rules, shares := rulesFoundIn(t, "."), sharesAndStatusOf(t, ".")
			if tt.rule != "" && !slices.Contains(rules, tt.rule) {
				t.Errorf("joined: found %v, want %s", rules, tt.rule)
			}
			if got := gateVerdictOf(t, "."); got != tt.verdict {
				t.Errorf("joined: the gate says %s, want %s", got, tt.verdict)
			}
			_, _, editCode := runMain(t, "edit", ".", "drain", "10.0.0.1")
			edited := changed.joined().reread(t)

			sound.changeTo(t, changed)
			paths := []string{".", "proxy.yaml", "cds.yaml", "hosts.yaml"}
			switch {
			case tt.rule == "eds-path-not-found": // the files are no longer connected
				paths = paths[:1]
			case tt.file != "hosts.yaml":
				paths = paths[:2]
			}

			for _, path := range []string{".", "proxy.yaml", tt.file} {
				if got := gateVerdictOf(t, path); got != tt.verdict {
					t.Errorf("the gate says %s for %s, want %s", got, path, tt.verdict)
				}
			}
			if got := rulesFoundIn(t, tt.file); tt.file != "hosts.yaml" && !slices.Contains(got, tt.rule) {
				t.Errorf("validate %s: found %v, want %s", tt.file, got, tt.rule)
			}
			for _, path := range paths {
				if got := rulesFoundIn(t, path); !slices.Equal(got, rules) {
					t.Errorf("validate %s: found %v, want %v", path, got, rules)
				}
				if got := sharesAndStatusOf(t, path); got != shares {
					t.Errorf("simulate %s: %s, want %s", path, got, shares)
				}

				_, stderr, code := runMain(t, "edit", path, "drain", "10.0.0.1")
				if isSame := maps.Equal(changed.reread(t).joined(), edited); !isSame || (code == 0) != (editCode == 0) {
					t.Errorf("edit %s: same text %v, status %d, want %d\n%s", path, isSame, code, editCode, stderr)
				}
				changed.write(t)
			}
		})
	}

	t.Run("second key", func(t *testing.T) {
		for _, name := range []string{"hosts.yaml", "cds.yaml", "listeners.yaml"} {
			patched := maps.Clone(sound)
			patched["patch.yaml"] = sound[name]
			sound.changeTo(t, patched)
			for _, path := range []string{".", "proxy.yaml", "patch.yaml"} {
				if got := gateVerdictOf(t, path); got != "review" {
					t.Errorf("with a copy of %s, the gate says %s for %s, want review", name, got, path)
				}
			}
		}
	})

	t.Run("second key removed", func(t *testing.T) {
		for _, name := range []string{"hosts.yaml", "cds.yaml"} {
			patched := maps.Clone(sound)
			patched["patch.yaml"] = sound[name]
			patched.changeTo(t, sound)
			if got := gateVerdictOf(t, "."); got != "review" {
				t.Errorf("without the copy of %s, the gate says %s, want review", name, got)
			}
		}
	})

	t.Run("the split of a Secret and of a key that nothing loads", func(t *testing.T) {
		head, content, _ := strings.Cut(hostsManifest, "|\n")
		split := maps.Clone(sound)
		split["hosts.yaml"] = strings.Replace(head, "ConfigMap", "Secret", 1) + base64.StdEncoding.EncodeToString([]byte(content)) + "\n"
		split["spare.yaml"] = strings.NewReplacer("hosts", "spare", "eds.yaml", "api.yaml", "web", "api").Replace(hostsManifest)
		split.joined().changeTo(t, split)
		if got := gateVerdictOf(t, "."); got != "pass" {
			t.Errorf("the gate says %s, want pass", got)
		}
	})

	t.Run("the split of two proxies with old warnings", func(t *testing.T) {
		both := manifests{}
		for name, text := range sound {
			both[name] = strings.Replace(text, "load_balancing_weight: 1", "", 1)
			both["mall-"+name] = strings.Replace(both[name], "shop", "mall", 1)
		}
		both.joined().changeTo(t, both)
		if stdout, _, code := runMain(t, "diff", "--base", "HEAD", "--gate", "strict"); code != 0 {
			t.Errorf("status %d, want 0:\n%s", code, stdout)
		}
	})
}
