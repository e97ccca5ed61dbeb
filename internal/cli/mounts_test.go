package cli

import (
	"maps"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/cmdutil/exit"
)

const staticProxyManifest = `apiVersion: v1
kind: ConfigMap
metadata: {name: proxy, namespace: shop}
data:
  envoy.yaml: |
    node: {id: edge, cluster: edge}
    dynamic_resources:
      lds_config: {path_config_source: {path: /etc/xds/lds.yaml}}
    static_resources:
      clusters:
      - name: web
        type: EDS
        common_lb_config: {locality_weighted_lb_config: {}}
        eds_cluster_config:
          eds_config:
            path_config_source:
              path: /etc/xds/eds.yaml
`

func deploymentWith(name string, volumes ...string) string {
	return "---\napiVersion: apps/v1\nkind: Deployment\nmetadata: {name: " + name + "}\n" +
		"spec: {template: {spec: {volumes: [" + strings.Join(volumes, ", ") + "]}}}\n"
}

func oneProxy() manifests {
	return manifests{"edge.yaml": staticProxyManifest, "edge-lds.yaml": listenersManifest, "edge-eds.yaml": hostsManifest}
}

func (m manifests) with(name, text string) manifests {
	changed := maps.Clone(m)
	changed[name] = text
	return changed
}

func (m manifests) without(name string) manifests {
	changed := maps.Clone(m)
	delete(changed, name)
	return changed
}

func (m manifests) moved(from, to string) manifests { return m.without(from).with(to, m[from]) }

func (m manifests) replaced(name string, oldNew ...string) manifests {
	return m.with(name, strings.NewReplacer(oldNew...).Replace(m[name]))
}

func TestVolumesChooseAmongKeys(t *testing.T) {
	const proxy, hosts = "{configMap: {name: proxy}}", "{configMap: {name: hosts}}"
	other := deploymentWith("other", hosts)
	for name, tt := range map[string]struct {
		workloads  string
		isFollowed bool
	}{
		"only another workload mounts it": {deploymentWith("edge", proxy) + other, false},
		"both mount it":                   {deploymentWith("edge", proxy, hosts) + other, true},
		"projected":                       {deploymentWith("edge", "{projected: {sources: ["+proxy+"]}}") + other, false},
		"a patch mounts it":               {deploymentWith("edge, namespace: shop", proxy) + deploymentWith("edge", hosts) + other, true},
		"nothing mounts it":               {deploymentWith("edge", proxy), true},
		"nothing mounts the bootstrap":    {other, true},
		"a namesake in another namespace": {deploymentWith("edge", proxy) + deploymentWith("other, namespace: mall", hosts), true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			files := oneProxy().with("pods.yaml", tt.workloads)
			files.replaced("edge-eds.yaml", "cluster_name: web", "cluster_name: api").write(t)
			for _, path := range []string{".", "edge.yaml", "edge-eds.yaml"} {
				if rules := rulesFoundIn(t, path); slices.Contains(rules, "eds-cluster-name-mismatch") != tt.isFollowed {
					t.Errorf("validate %s found %v", path, rules)
				}
			}

			files.write(t)
			_, stderr, _ := runMain(t, "edit", "edge.yaml", "drain", "10.0.0.1")
			if isEdited := !maps.Equal(files, files.reread(t)); isEdited != tt.isFollowed {
				t.Errorf("edited: %v\n%s", isEdited, stderr)
			}
		})
	}
}

func TestGateOnUnfollowedKeys(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip(err)
	}

	one := oneProxy()
	second := strings.NewReplacer("metadata: {name: ", "metadata: {name: inner-", "web", "api", "edge", "inner", "10.0.0", "10.0.1")
	twins := maps.Clone(one)
	for name, text := range one {
		twins[second.Replace(name)] = second.Replace(text)
	}
	head, _, _ := strings.Cut(hostsManifest, "|\n")
	emptied := head + "''\n"
	copied := one.with("staging/edge-eds.yaml", hostsManifest)
	unloaded := manifests{"hosts.yaml": hostsManifest}
	const tls = `type: EDS
        transport_socket:
          name: tls
          typed_config:
            "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext
            common_tls_context: {validation_context: {trusted_ca: {filename: /etc/xds/ca.pem}}}`
	withCA := one.replaced("edge.yaml", "type: EDS", tls).replaced("edge-eds.yaml", "\ndata:\n", "\ndata:\n  ca.pem: text\n")
	alone := one.without("edge-eds.yaml").without("edge-lds.yaml")

	for name, tt := range map[string]struct {
		before, after manifests
		verdict       string
	}{
		"a second proxy in the file": {one.joined(), twins.joined(), "review"},
		"twins, a comment":           {twins.joined(), twins.replaced("edge.yaml", "kind:", "# edge\nkind:").joined(), "pass"},
		"twins, emptied":             {twins.joined(), twins.with("edge-eds.yaml", emptied).joined(), "review"},
		"twins, first listener":      {twins.joined(), twins.replaced("edge-lds.yaml", "10000", "100000").joined(), "review"},
		"twins, second listener":     {twins.joined(), twins.replaced("inner-lds.yaml", "10000", "100000").joined(), "review"},

		"renamed hosts":              {one, one.moved("edge-eds.yaml", "backend-endpoints.yaml"), "pass"},
		"renamed listeners":          {one, one.moved("edge-lds.yaml", "public-listeners.yaml"), "pass"},
		"renamed bootstrap":          {one, one.moved("edge.yaml", "front.yaml"), "pass"},
		"renamed with a certificate": {withCA, withCA.moved("edge-eds.yaml", "backend-endpoints.yaml"), "pass"},
		"renamed with its object":    {one, one.replaced("edge-eds.yaml", "name: hosts", "name: backend").moved("edge-eds.yaml", "backend-eds.yaml"), "review"},
		"moved to a directory":       {one, one.moved("edge-eds.yaml", "hosts/edge-eds.yaml"), "review"},
		"namespace left out":         {one, one.replaced("edge-eds.yaml", ", namespace: shop", ""), "review"},
		"emptied":                    {one, one.with("edge-eds.yaml", emptied), "fail"},
		"moved and emptied":          {one, one.without("edge-eds.yaml").with("backend-eds.yaml", emptied), "fail"},
		"deleted beside a copy":      {copied, copied.without("edge-eds.yaml"), "fail"},
		"deleted, and a copy moves":  {copied, copied.without("edge-eds.yaml").moved("staging/edge-eds.yaml", "qa/edge-eds.yaml"), "fail"},
		"deleted beside a new proxy": {one, twins.without("edge-eds.yaml"), "fail"},

		"folded path":         {alone, alone.replaced("edge.yaml", " /etc/xds/eds", " >-\n                /etc/xds/eds"), "pass"},
		"escaped path":        {alone, alone.replaced("edge.yaml", "/etc/xds/lds.yaml", `"/etc/xds/lds\x2eyaml"`), "pass"},
		"another folded path": {alone, alone.replaced("edge.yaml", " /etc/xds/eds", " >-\n                /etc/xds/web"), "fail"},

		"lost response":   {unloaded, unloaded.replaced("hosts.yaml", assignmentEnvelope, ""), "review"},
		"only a list":     {unloaded, unloaded.replaced("hosts.yaml", "    resources:\n", ""), "review"},
		"gained response": {unloaded.replaced("hosts.yaml", assignmentEnvelope, ""), unloaded, "pass"},
	} {
		t.Run(name, func(t *testing.T) {
			tt.before.changeTo(t, tt.after)
			paths := []string{"."}
			if tt.after["edge.yaml"] != "" {
				paths = append(paths, "edge.yaml")
			}
			for _, path := range paths {
				if got := gateVerdictOf(t, path); got != tt.verdict {
					stdout, _, _ := runMain(t, "diff", "--base", "HEAD", "--gate", "harm", path)
					t.Errorf("the gate says %s for %s, want %s:\n%s", got, path, tt.verdict, stdout)
				}
			}
		})
	}
}

func TestEditWarnsOfAKeyThatIsNotReloaded(t *testing.T) {
	const source = "path: /etc/xds/eds.yaml"
	for setting, wantsWarning := range map[string]bool{"": true, "watched_directory: {path: /etc/xds}": false, "poll_interval: 1s": false} {
		split := oneProxy().replaced("edge.yaml", source, source+"\n              "+setting)
		for path, files := range map[string]manifests{"edge.yaml": split, "edge-eds.yaml": split, ".": split, "all.yaml": split.joined()} {
			t.Chdir(t.TempDir())
			files.write(t)
			for _, isChange := range []bool{true, false} {
				stdout, stderr, code := runMain(t, "edit", path, "drain", "10.0.0.1")
				warns := strings.Contains(stdout+stderr, "watched_directory: {path: /etc/xds}")
				if code != exit.OK || warns != (wantsWarning && isChange) {
					t.Errorf("edit %s with %q: status %d\n%s%s", path, setting, code, stdout, stderr)
				}
			}
		}
	}
}

func TestValidateNamesASkippedAssignment(t *testing.T) {
	const resembling = "cluster_name: api\nendpoints: [192.0.2.7:80]\n"
	files := manifests{
		"hosts.yaml": hostsManifest, "snake.yaml": resembling, "camel.json": `{"clusterName": "db", "endpoints": ["192.0.2.8:80"]}`,
		"nested.yaml": "etcd: {cluster_name: a, endpoints: [b]}\n", "etcd/elsewhere.yaml": resembling,
	}
	t.Chdir(t.TempDir())
	files.write(t)

	stdout, stderr, code := runMain(t, "validate", ".")
	for name, want := range map[string]bool{"snake.yaml": true, "camel.json": true, "nested.yaml": false, "elsewhere.yaml": false} {
		if code != exit.OK || strings.Contains(stdout+stderr, name) != want {
			t.Errorf("status %d; want %s named: %v\n%s%s", code, name, want, stdout, stderr)
		}
	}
}

func TestGateOnSeparatingTwoProxies(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip(err)
	}

	second := strings.NewReplacer("metadata: {name: ", "metadata: {name: inner-", "edge", "inner", "10.0.0", "10.0.1", "10000", "10001")
	pod := "apiVersion: v1\nkind: Pod\nmetadata: {name: edge}\nspec: {containers: [{name: envoy}], volumes: [{configMap: {name: hosts}}]}\n---\n"
	edge := oneProxy().joined()["all.yaml"] + "---\n"
	inner, innerHosts := second.Replace(edge), second.Replace(hostsManifest)
	before := manifests{"all.yaml": pod + edge + inner}
	byProxy := manifests{"all.yaml": pod + edge, "inner.yaml": inner}
	byKind := before.replaced("all.yaml", hostsManifest, "", innerHosts, "").with("a.yaml", hostsManifest).with("b.yaml", innerHosts)

	for name, tt := range map[string]struct {
		after   manifests
		verdict string
	}{
		"a file for each proxy":          {byProxy, "pass"},
		"a file for each assignment":     {byKind, "pass"},
		"a listener changes as well":     {byProxy.replaced("all.yaml", "10000", "10002"), "review"},
		"a mounted ConfigMap is deleted": {before.replaced("all.yaml", hostsManifest, ""), "review"},
	} {
		t.Run(name, func(t *testing.T) {
			before.changeTo(t, tt.after)
			if got := gateVerdictOf(t, "."); got != tt.verdict {
				stdout, _, _ := runMain(t, "diff", "--base", "HEAD", "--gate", "harm")
				t.Errorf("the gate says %s, want %s:\n%s", got, tt.verdict, stdout)
			}
		})
	}
}
