package rendering

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/files/unsaved"
)

// texts are files by path. A path that ends in a slash is the kustomization of that directory.
type texts map[string]string

func (files texts) byName() map[string][]byte {
	all := map[string][]byte{}
	for name, text := range files {
		if strings.HasSuffix(name, "/") {
			name += "kustomization.yaml"
		}
		all[name] = []byte(text)
	}
	return all
}

// needsOf returns the commands that the changed files need. A file counts as read if its name has "eds" or "envoy".
func needsOf(t *testing.T, project, before, changes texts) string {
	t.Helper()
	maps.Copy(project, before)
	old, changed := project.byName(), changes.byName()

	t.Chdir(t.TempDir())
	names := slices.Concat(slices.Collect(maps.Keys(old)), slices.Collect(maps.Keys(changed)))
	for _, name := range names {
		err := os.MkdirAll(filepath.Dir(name), 0o700)
		if text, exists := old[name]; err == nil && exists {
			err = os.WriteFile(name, text, 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
	}

	list := func() []string { return slices.Sorted(slices.Values(names)) }
	catalogs := [2]*Catalog{NewCatalog(input.Disk(nil), "", list), NewCatalog(unsaved.WithContents(input.Disk(nil), changed), "", list)}
	relevant := func(text []byte) bool {
		return strings.Contains(string(text), "static_resources") || strings.Contains(string(text), "VirtualService")
	}
	advisor := NewAdvisor(catalogs, relevant, func(path string) Reading {
		if input.Match([]string{"*eds*", "*envoy*"}, path) {
			return WhollyRead
		}
		return Unread
	}, func(path string) bool { return strings.HasSuffix(path, "rendered/Chart.yaml") })

	var commands []string
	for name := range changed {
		for _, need := range advisor.Needs(name) {
			commands = append(commands, need.Commands...)
		}
	}
	return strings.Join(slices.Compact(slices.Sorted(slices.Values(commands))), "; ")
}

const (
	onBase   = "resources: [../base]\n"
	workload = `apiVersion: apps/v1
kind: Deployment
metadata: {name: edge}
spec:
  replicas: 1
  template:
    spec:
      containers:
      - name: proxy
        image: proxy:1
        args: [-c, /etc/envoy/envoy.yaml, --service-zone, $(ZONE)]
        env: [{name: ZONE, value: a}, {name: OTHER, value: x}]
        volumeMounts: [{name: config, mountPath: /etc/envoy}]
      - {name: app, args: [--quiet], volumeMounts: [{name: own, mountPath: /app}]}
      volumes: [{name: config, configMap: {name: proxy}}, {name: own, configMap: {name: app}}]
`
)

func overlays() texts {
	return texts{
		"base/": "resources: [d.yaml, route.yaml, source.yaml]\nconfigMapGenerator:\n" +
			"- {name: proxy, files: [envoy.yaml, eds.yaml, filter.lua]}\n- {name: app, files: [app.ini], envs: [app.env]}",
		"base/d.yaml": workload, "base/envoy.yaml": "static_resources: {}", "base/eds.yaml": "a", "base/filter.lua": "a", "base/app.ini": "a",
		"base/app.env":     "LEVEL=1",
		"base/route.yaml":  "{kind: VirtualService, metadata: {name: web}}",
		"base/source.yaml": "{kind: Service, metadata: {name: web}, spec: {a: 1, b: 1}}",
		"prod/":            onBase,
	}
}

func TestKustomizationsThatNeedRendering(t *testing.T) {
	overlay := func(text string) texts { return texts{"prod/": onBase + text} }
	operation := func(target, op string) texts {
		return overlay("patches: [{target: {" + target + "}, patch: '[{" + op + "}]'}]")
	}
	ofPod := func(op string) texts {
		return operation("kind: Deployment", strings.Replace(op, "path: ", "path: /spec/template/spec", 1))
	}
	mergePod := func(spec string) texts {
		return overlay("patches: [{patch: '{apiVersion: apps/v1, kind: Deployment, metadata: {name: edge}, spec: {template: {spec: " + spec + "}}}'}]")
	}
	manifest := func(old, with string) texts { return texts{"base/d.yaml": strings.Replace(workload, old, with, 1)} }
	replacement := func(kind, path string) texts {
		return overlay("replacements: [{source: {kind: Service, fieldPath: spec.a}, targets: [{select: {kind: " + kind + "}, fieldPaths: ['" + path + "']}]}]")
	}
	plugin := func(text string) texts { return texts{"prod/": onBase + "transformers: [t.yaml]", "prod/t.yaml": text} }
	remote := func(ref, more string) texts {
		return texts{"prod/": "resources: [../base, 'https://example.invalid/r?ref=" + ref + "']\n" + more}
	}
	template := texts{"base/envoy.yaml": "static_resources: {a: '${PORT} ${LOG_LEVEL}'}"}
	prefixed := manifest("image: proxy:1", "envFrom: [{prefix: LOG_, configMapRef: {name: app}}]")
	maps.Copy(prefixed, template)
	const mergesHosts = "configMapGenerator: [{name: proxy, behavior: merge, files: [eds.yaml]}]"
	const mergeRoute = "patches: [{patch: '{kind: VirtualService, metadata: {name: web, labels: {"

	for _, tt := range []struct {
		name            string
		before, changes texts
		want            bool
	}{
		{"annotation", nil, overlay("commonAnnotations: {a: b}"), false},
		{"label", nil, overlay("labels: [{pairs: {a: b}}]"), false},
		{"replicas and images", nil, overlay("replicas: [{name: edge, count: 2}]\nimages: [{name: proxy, newTag: b}]"), false},
		{"patched replicas", nil, operation("kind: Deployment", "op: replace, path: /spec/replicas, value: 2"), false},
		{"patched annotations", nil, operation("name: web", "op: add, path: /metadata/annotations, value: {a: b}"), false},
		{"patched image", nil, ofPod("op: replace, path: /containers/0/image, value: b"), false},
		{"added sidecar", nil, ofPod("op: add, path: /containers/-, value: {name: log, args: [a]}"), false},
		{"merged resources", nil, mergePod("{containers: [{name: proxy, resources: {limits: {cpu: 1}}}]}"), false},
		{"another container's arguments", nil, mergePod("{containers: [{name: app, args: [b]}]}"), false},
		{"image in the manifest", nil, manifest("proxy:1", "proxy:2"), false},
		{"unused variable", nil, manifest("value: x", "value: z"), false},
		{"another program's files", nil, texts{"base/app.ini": "b", "base/app.env": "LEVEL=2"}, false},
		{"hosts", nil, texts{"base/eds.yaml": "b"}, false},
		{"label of a route", nil, overlay(mergeRoute + "a: b}}}'}]"), false},
		{"built-in labels", nil, plugin("{apiVersion: builtin, kind: LabelTransformer, labels: {a: b}}"), false},
		{"replacement of something else", nil, replacement("Deployment", "spec.replicas"), false},
		{"field that is not copied", replacement("ConfigMap", "data.[eds.yaml]"), texts{"base/source.yaml": "{kind: Service, metadata: {name: web}, spec: {a: 1, b: 2}}"}, false},
		{"key that is not replaced", replacement("ConfigMap", "data.[eds.yaml]"), texts{"base/envoy.yaml": "static_resources: {a: b}"}, false},
		{"annotation beside a remote base", remote("1", ""), remote("1", "commonAnnotations: {a: b}"), false},
		{"new hosts", nil, texts{"prod/": onBase + "configMapGenerator: [{name: proxy, behavior: merge, files: [eds.yaml, b-eds.yaml]}]", "prod/eds.yaml": "b", "prod/b-eds.yaml": "b"}, false},
		{"variable that no template uses", template, texts{"base/app.env": "HOST=b"}, false},
		{"new overlay", nil, texts{"dev/": onBase}, false},

		{"moved mount", nil, manifest("mountPath: /etc/envoy", "mountPath: /etc/proxy"), true},
		{"other volume", nil, manifest("{name: proxy}}", "{name: app}}"), true},
		{"used variable", nil, manifest("value: a", "value: b"), true},
		{"variable in an env file", nil, texts{"base/app.env": "ZONE=b"}, true},
		{"variable of a template", texts{"base/envoy.yaml": "static_resources: {a: '{{ .Env.OTHER }}'}"}, manifest("value: x", "value: z"), true},
		{"variable of a template in an env file", template, texts{"base/app.env": "PORT=2"}, true},
		{"variable with a prefix", prefixed, texts{"base/app.env": "LEVEL=2"}, true},
		{"repeated field", nil, overlay("namePrefix: ''\nnamePrefix: ''"), true},
		{"patched arguments", nil, ofPod("op: replace, path: /containers/0/args/1, value: b"), true},
		{"removed volumes", nil, ofPod("op: remove, path: /volumes"), true},
		{"merged mount", nil, mergePod("{containers: [{name: proxy, volumeMounts: [{name: own, mountPath: /etc/envoy}]}]}"), true},
		{"deleted container", nil, mergePod("{containers: [{name: proxy, $patch: delete}]}"), true},
		{"renamed map", nil, texts{"base/": strings.Replace(overlays()["base/"], "name: proxy", "name: other", 1)}, true},
		{"dropped key without mounts", texts{"base/": "configMapGenerator: [{name: proxy, files: [envoy.yaml, eds.yaml]}]"},
			texts{"base/": "configMapGenerator: [{name: proxy, files: [envoy.yaml]}]"}, true},
		{"mistyped key", texts{"prod/": onBase + mergesHosts, "prod/eds.yaml": "b"}, overlay(strings.Replace(mergesHosts, "[eds", "[eds.yml=eds", 1)), true},
		{"other file for a key", texts{"prod/": onBase + mergesHosts, "prod/eds.yaml": "b", "prod/b-eds.yaml": "c"},
			overlay(strings.Replace(mergesHosts, "[eds", "[eds.yaml=b-eds", 1)), false},
		{"mounted script", nil, texts{"base/filter.lua": "b"}, true},
		{"patched route", nil, operation("name: web", "op: remove, path: /spec/http/0"), true},
		{"Istio's label", nil, overlay(mergeRoute + "istio.io/rev: b}}}'}]"), true},
		{"Istio's annotation", nil, overlay("commonAnnotations: {networking.istio.io/exportTo: .}"), true},
		{"namespace of a route", nil, overlay("namespace: b"), true},
		{"unlisted route", nil, texts{"base/": strings.Replace(overlays()["base/"], "route.yaml, ", "", 1)}, true},
		{"moved key", nil, operation("name: proxy", "op: move, from: /data/eds.yaml, path: /data/b"), true},
		{"replacement of a key", nil, replacement("ConfigMap", `data.eds\.yaml`), true},
		{"replacement of an argument", nil, replacement("Deployment", "spec.template.spec.containers.[name=proxy].args.1"), true},
		{"copied field", replacement("ConfigMap", "data.[eds.yaml]"), texts{"base/source.yaml": "{kind: Service, metadata: {name: web}, spec: {a: 2}}"}, true},
		{"key below a replacement", replacement("ConfigMap", "data.[eds.yaml]"), texts{"base/eds.yaml": "b"}, true},
		{"plugin", nil, plugin("{apiVersion: example.com/v1, kind: Rewriter}"), true},
		{"label that selects a patch", operation("labelSelector: a=b", "op: remove, path: /spec/http"),
			texts{"base/route.yaml": "{kind: VirtualService, metadata: {name: web, labels: {a: b}}}"}, true},
		{"remote base", remote("1", ""), remote("2", ""), true},
		{"remote route", remote("1", ""), remote("1", "patches: [{target: {kind: VirtualService, name: far}, patch: '[{op: remove, path: /spec}]'}]"), true},
		{"syntax error", nil, overlay("\tnamespace: a"), true},
		{"templated patch", texts{"prod/": onBase + "patches: [{path: p}]", "prod/p": "a: b: 1"}, texts{"prod/p": "a: b: 2"}, true},
	} {
		want := map[bool]string{true: "kustomize build prod"}[tt.want]
		if got := needsOf(t, overlays(), tt.before, tt.changes); got != want {
			t.Errorf("%s: got %q, want %q", tt.name, got, want)
		}
	}
}

func TestValuesThatNeedRendering(t *testing.T) {
	for _, tt := range []struct {
		file, before, after string
		want                bool
	}{
		{"env/prod.yaml", "{port: 80, global: a}", "{port: 81, global: a}", true},
		{"env/prod.json", `{"shop": {"port": 80}}`, `{"shop": {"port": 81}}`, true},
		{"env/prod.yaml", "a: 1", "a: 1\n---\nport: null", true},
		{"env/prod.yaml", "port: {{ a }}1", "port: {{ a }}2", true},
		{"env/prod.yaml", "port: 80", "{port: 80, title: a}", true},
		{"shop/eu.yaml", "other: 1", "other: 2", true},
		{"env/prod.yaml.j2", "port: 80", "port: 81", true},
		{"env/prod.tftpl", "port: 80", "port: 81", true},
		{"shop/scripts/release.sh", "a", "b", false},
		{"shop/LICENSE", "a", "b", false},
		{"env/Makefile", "port: a", "port: b", false},
		{"env/values.yaml", "{port: 80, theme: a}", "{port: 80, theme: b}", false},
		{"env/prod.yaml", "shop: {owner: a}", "shop: {owner: b}", false},
		{"env/prod.yaml", "size: 1", "size: 2", false},
		{"database/eu.yaml", "port: 80", "port: 81", false},
		{"shop/ci/a.yaml", "port: 80", "port: 81", false},
		{"web-eds.yaml", "resources: [a]", "resources: [b]", false},
		{"k8s/kustomization.yaml", "resources: [a]", "resources: [b]", false},
		{"k8s/a.yaml", "apiVersion: v1\nport: 80", "apiVersion: v1\nport: 81", false},
	} {
		charts := texts{
			"shop/Chart.yaml": "name: shop", "shop/values.yaml": "{port: 80, resources: {}}", "shop/templates/a.yaml": "kind: VirtualService\nname: {{ .Values.title | default 1 }}",
			"database/Chart.yaml": "name: database", "database/values.yaml": "size: 1",
		}
		want := map[bool]string{true: "helm template shop -f " + tt.file}[tt.want]
		if got := needsOf(t, charts, texts{tt.file: tt.before}, texts{tt.file: tt.after}); got != want {
			t.Errorf("%s with %q: got %q, want %q", tt.file, tt.after, got, want)
		}
	}
}

func TestFileThatAChartMayInclude(t *testing.T) {
	chart := texts{"shop/Chart.yaml": "name: shop", "shop/templates/a.yaml": "kind: VirtualService\ncode: {{ .Files.Get .Values.script }}"}
	if got := needsOf(t, chart, texts{"shop/scripts/auth.lua": "a()"}, texts{"shop/scripts/auth.lua": "b()"}); got != "helm template shop" {
		t.Errorf("got %q", got)
	}
}

func TestValuesOfAliasedAndRenderedCharts(t *testing.T) {
	for _, tt := range []struct{ before, after, want string }{
		{"front: {port: 80}", "front: {port: 81}", "helm template site -f a.yaml"},
		{"back: {port: 80}", "back: {port: 81}", ""},
		{"{hosts: [a], zone: a}", "{hosts: [b], zone: a}", "helm template rendered -f a.yaml"},
		{"{hosts: [a], theme: dark}", "{hosts: [b], theme: dark}", ""},
	} {
		charts := texts{
			"site/Chart.yaml": "{name: site, dependencies: [{name: shop, alias: front}]}", "site/charts/shop/Chart.yaml": "name: shop",
			"site/charts/shop/values.yaml": "port: 80", "site/charts/shop/templates/a.yaml": "kind: VirtualService",
			"rendered/Chart.yaml": "name: rendered", "rendered/values.yaml": "{hosts: [], zone: a}", "rendered/templates/a.yaml": "kind: VirtualService",
		}
		if got := needsOf(t, charts, texts{"a.yaml": tt.before}, texts{"a.yaml": tt.after}); got != tt.want {
			t.Errorf("%q: got %q, want %q", tt.after, got, tt.want)
		}
	}
}
