package kustomize_test

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/files/checkout"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/project/kustomize"
)

// files has texts by path. A path that ends in a slash is the kustomization of that directory, and "-> X" is a link.
type files map[string]string

type project struct {
	root   string
	builds map[string]*kustomize.Build
}

func evaluate(t *testing.T, layers ...files) project {
	t.Helper()
	p := project{root: filepath.Join(checkout.RealPath(t.TempDir()), "checkout"), builds: map[string]*kustomize.Build{}}
	all := files{}
	for _, layer := range layers {
		maps.Copy(all, layer)
	}

	var names []string
	for _, name := range slices.Sorted(maps.Keys(all)) {
		path := filepath.Join(p.root, name)
		if strings.HasSuffix(name, "/") {
			path = filepath.Join(path, "kustomization.yaml")
		}
		err := os.MkdirAll(filepath.Dir(path), 0o700)
		if target, isLink := strings.CutPrefix(all[name], "-> "); err == nil && isLink {
			err = os.Symlink(target, path)
		} else if err == nil {
			err = os.WriteFile(path, []byte(all[name]), 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
		if !strings.HasPrefix(name, "../") {
			names = append(names, path)
		}
	}

	reader := kustomize.NewReader(kustomize.Options{Tree: input.Disk(nil), Checkout: func(string) string { return p.root }})
	for _, b := range reader.Builds(names) {
		p.builds[p.relative(b.Dir)] = b
	}
	return p
}

func (p project) relative(path string) string { return strings.TrimPrefix(path, p.root+"/") }

func (p project) place(at kustomize.Place) string {
	return strings.TrimSuffix(fmt.Sprintf("%s:%d", p.relative(at.File), at.Span.Start.Line), ":0")
}

// keys lists the keys of a build with their places, and marks the objects that are partial or have edits.
func (p project) keys(dir string) string {
	var words []string
	for _, o := range p.builds[dir].Maps() {
		words = append(words, o.Ref()+strings.Repeat("?", len(o.Edits))+map[bool]string{true: "+"}[o.IsPartial]+":")
		for _, key := range o.Keys() {
			words = append(words, key.Name+"="+p.place(key.Place))
		}
	}
	return strings.Join(words, " ")
}

func (p project) problems(dir string) string {
	var lines []string
	for _, problem := range p.builds[dir].Problems {
		lines = append(lines, p.place(problem.Place)+": "+problem.Message)
	}
	return strings.Join(lines, "\n")
}

const (
	onBase    = "resources: [../base]\n"
	mergesA   = "configMapGenerator: [{name: m, behavior: merge, files: [a]}]\n"
	component = "kind: Component\n"
	mapHead   = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: m}\n"
	target    = "target: {kind: ConfigMap, name: m}"

	dropsLabelled = "patches: [{patch: '[{op: remove, path: /data/a}]', target: {labelSelector: 'a in (b, c)'}}]"
)

func base() files {
	return files{"base/": "configMapGenerator: [{name: m, files: [a, b]}]", "base/a": "", "base/b": "", "top/a": "", "c/a": ""}
}

var keyTests = []struct {
	name string
	more files
	want string
}{
	{"unchanged", files{"top/": onBase}, "m: a=base/a b=base/b"},
	{"merge", files{"top/": onBase + mergesA}, "m: a=top/a b=base/b"},
	{"replace", files{"top/": onBase + "configMapGenerator: [{name: m, behavior: replace, files: [b=a]}]"}, "m: b=top/a"},
	{"literal", files{"top/": onBase + "configmapgenerator: [{name: m, behavior: merge, literals: [a=1]}]"}, "m: a=top/kustomization.yaml:2 b=base/b"},
	{"renamed", files{"top/": onBase + "namespace: ns\nnamePrefix: p-\nnameSuffix: -s"}, "ns/p-m-s: a=base/a b=base/b"},
	{"earlier name", files{"mid/": onBase + "namespace: ns\nnamePrefix: p-", "top/": "resources: [../mid]\n" + mergesA}, "ns/p-m: a=top/a b=base/b"},
	{"component after generator", files{"c/": component + mergesA, "top/": onBase + mergesA + "components: [../c]"}, "m: a=c/a b=base/b"},
	{"patch after component", files{
		"c/": component + mergesA, "top/": onBase + "components: [../c]\npatches: [{path: p.yaml}]", "top/p.yaml": mapHead + "data: {a: x}",
	}, "m: a=top/p.yaml:4 b=base/b"},
	{"inline patch", files{"top/": onBase + "patches:\n- patch: |\n    apiVersion: v1\n    kind: ConfigMap\n    metadata: {name: m}\n    data:\n      a: x\n      b: null"},
		"m: a=top/kustomization.yaml:8"},
	{"replaced data", files{"top/": onBase + "patchesStrategicMerge: [p.yaml]", "top/p.yaml": mapHead + "data: {$patch: replace, c: x}"}, "m: c=top/p.yaml:4"},
	{"deleted", files{"top/": onBase + "patches: [{path: p.yaml}]", "top/p.yaml": mapHead + "$patch: delete"}, ""},
	{"JSON patch", files{
		"top/": onBase + "patches: [{path: p.yaml, " + target + "}]", "top/p.yaml": "- {op: remove, path: /data/a}\n- {op: add, path: /data/c~0, value: x}",
	}, "m: b=base/b c~=top/p.yaml:2"},
	{"other target", files{"top/": onBase + "patches: [{patch: '[{op: remove, path: /data}]', target: {name: 'm.+'}}]"}, "m: a=base/a b=base/b"},
	{"other version", files{"top/": onBase + "patches: [{patch: '[{op: remove, path: /data/a}]', target: {version: v2}}]"}, "m: a=base/a b=base/b"},
	{"removal after a copy", files{"top/": onBase + "patches: [{patch: '[{op: copy, from: /data/a, path: /data/c}, {op: remove, path: /data/c}]', " + target + "}]"},
		"m?: a=base/a b=base/b"},
	{"removal from an absent env file", files{
		"top/": onBase + "configMapGenerator: [{name: m, behavior: merge, envs: [x.env]}]\npatches: [{patch: '[{op: remove, path: /data/X}]', " + target + "}]",
	}, "m: a=base/a b=base/b"},
	{"generator plugin", files{"top/": onBase + "generators: ['{apiVersion: builtin, kind: ConfigMapGenerator, metadata: {name: m}, behavior: merge}']"},
		"m?: a=base/a b=base/b"},
	{"object for Flux", files{"top/": "apiVersion: kustomize.toolkit.fluxcd.io/v1\nspec: {path: .}"}, ""},
	{"move", files{"top/": onBase + "patches: [{patch: '[{op: move, from: /data/a, path: /data/b}]', " + target + "}]"}, "m?: a=base/a b=base/b"},
	{"other label", files{"top/": onBase + dropsLabelled}, "m: a=base/a b=base/b"},
	{"label", files{"mid/": onBase + "commonLabels: {a: b}", "top/": "resources: [../mid]\n" + dropsLabelled}, "m?: b=base/b"},
	{"label of a generator", files{"top/": onBase + mergesA + "generatorOptions: {labels: {a: b}}\n" + dropsLabelled}, "m: b=base/b"},
	{"unknown label", files{
		"mid/": onBase + "transformers: ['{apiVersion: builtin, kind: LabelTransformer, labels: {a: b}}']", "top/": "resources: [../mid]\n" + dropsLabelled,
	}, "m??: a=base/a b=base/b"},
	{"remote base", files{"top/": "resources: ['https://example.invalid/base']\n" + mergesA}, "m+: a=top/a"},
	{"absent secret", files{"top/": "secretGenerator: [{name: s, files: [key], envs: [x.env]}]"}, "s: key=top/kustomization.yaml:1"},
	{"link", files{"top/Kustomization": "resources: [shared]", "top/shared": "-> ../base"}, "m: a=base/a b=base/b"},
	{"stringData", files{"top/": "resources: [s.yaml]", "top/s.yaml": "kind: Secret\nmetadata: {name: s}\nstringData: {a: x}\ndata: {a: eQ==}"}, "s: a=top/s.yaml:3"},
	{"collection", files{"x/": onBase + "namespace: x", "y/": onBase + "namespace: z", "top/": "resources: [../x, ../y]"},
		"x/m: a=base/a b=base/b z/m: a=base/a b=base/b"},
}

func TestKeys(t *testing.T) {
	t.Parallel()
	for _, tt := range keyTests {
		p := evaluate(t, base(), tt.more)
		if got := p.keys("top") + p.problems("top"); got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
		if got := p.keys("base"); got != "m: a=base/a b=base/b" {
			t.Errorf("%s: the base has become %q", tt.name, got)
		}
	}
}

func TestProblems(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		onBase + "\tnamespace: a":                    "top/kustomization.yaml:2: YAML syntax error",
		"resources: ../base":                         "top/kustomization.yaml:1: resources must be a list",
		"resources: [../broken]":                     "broken/kustomization.yaml:1: a kustomization must be a mapping",
		"\nresources: [.]":                           "top/kustomization.yaml:2: the kustomization includes itself",
		"components: [../loop]":                      "loop/kustomization.yaml:2: the kustomization includes itself",
		"resources: [../gone]":                       `top/kustomization.yaml:1: "../gone" cannot be read: no such file`,
		"resources: [../../outside]":                 `top/kustomization.yaml:1: "../../outside" cannot be read: it is outside the checkout`,
		"configMapGenerator: [{files: [out/token]}]": `top/kustomization.yaml:1: "out/token" cannot be read: it is outside the checkout`,
		"patches: [{path: ../.git/config}]":          `top/kustomization.yaml:1: "../.git/config" cannot be read: it is outside the checkout`,
		mergesA:                                      "top/kustomization.yaml:1: ConfigMap m does not exist",
		onBase + "configMapGenerator: [{name: m}]":   "top/kustomization.yaml:2: ConfigMap m exists already",
		"resources: [../base, ../base]":              "top/kustomization.yaml:1: ConfigMap m is defined twice",
		"components: [../base]":                      "top/kustomization.yaml:1: the directory has no Component",
		"patches: [{path: p.yaml}]":                  "top/p.yaml:1: the patch of ConfigMap m matches no object",

		"resource: [../base]":                                `top/kustomization.yaml:1: a kustomization has no field "resource" (did you mean "resources"?)`,
		"patches:\n- target: {apiVersion: v1}":               `top/kustomization.yaml:2: target has no field "apiVersion"`,
		"patches: [p.yaml]":                                  `top/kustomization.yaml:1: an entry of patches must be a mapping, such as "path: p.yaml"`,
		"patches: [{}]":                                      "top/kustomization.yaml:1: the entry has neither a path nor a patch",
		"namespace: a\nnamespace: b":                         `top/kustomization.yaml:2: the field "namespace" is repeated`,
		"secretGenerator: [{files: [a, a]}]":                 `top/kustomization.yaml:1: the generator of Secret has the key "a" twice`,
		"secretGenerator: [{files: [../base/a, ../base/b]}]": "top/kustomization.yaml:1: this file is outside the kustomization's directory",
		"generators: ['{kind: ksops}']":                      "top/kustomization.yaml:1: this generator is not applied",

		onBase + "patches: [{patch: '[{op: remove, path: /data/c}]', " + target + "}]":          `top/kustomization.yaml:2: the patch removes the key "c"`,
		onBase + "patches: [{patch: '{apiVersion: v2, kind: ConfigMap, metadata: {name: m}}'}]": "top/kustomization.yaml:2: the patch of ConfigMap m has another apiVersion",
	} {
		p := evaluate(t, base(), files{
			"top/": text, "top/p.yaml": mapHead, "top/out": "-> ../../outside", "broken/": "[]", "loop/": component + "components: [.]",
			"../outside/": "", "../outside/token": "", ".git/config": "",
		})
		if got := p.problems("top"); !strings.HasPrefix(got, want) || strings.Contains(got, "\n") {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

// conformance/kustomize has the real Kustomize judge such cases, except for those with remote files or placeholders.
func TestOnlyCertainRefusalsAreInvalid(t *testing.T) {
	t.Parallel()
	const (
		own      = "resources: [d.yaml]\n"
		misspelt = "replicas: [{name: envoj, count: 2}]\n"
	)
	patch := func(apiVersion, kind, metadata string) string {
		return fmt.Sprintf("patches: [{patch: '{apiVersion: %s, kind: %s, metadata: {%s}}'}]", apiVersion, kind, metadata)
	}

	for text, want := range map[string]string{
		"images: [{name: a, newTag: 1.40}]":   "newTag must be a string, but 1.40 is a number unless it is quoted",
		"images: [{name: a, newTag: '1.40'}]": "",
		"commonAnnotations: {a: on}":          `"a" in commonAnnotations must be a string, but on is a boolean unless it is quoted`,
		"replicas: [{count: '2'}]":            "count must be a number, not a string",
		"replicas:\n- count: ${COUNT}":        "",
		`replicas: [{count: !!int "2"}]`:      "",
		"commonAnnotations: {a: 0x1p-2}":      "",
		"replicas: [{count: COUNT}]":          "",

		own + misspelt: `the entry of replicas for "envoj" matches no Deployment or StatefulSet (did you mean "envoy"?)`,
		own + "namePrefix: a-\nreplicas: [{name: a-envoy}]":             "",
		own + "replicas: [{name: '${NAME}'}]":                           "",
		own + misspelt + "generators: ['{kind: ksops}']":                "",
		"resources: [d.yaml, 'https://example.invalid/a']\n" + misspelt: "",
		"resources: [d.yaml, empty.yaml]\n" + misspelt:                  "",
		"resources: [d.yaml, template.yaml]\n" + misspelt:               "",

		own + "patches: [{patch: '[{op: add, path: /spec, value: {}}]'}]":                        "a JSON patch needs a target",
		own + "patches: [{patch: '[{op: add, path: /spec, value: {}}]', target: {name: envoy}}]": "",
		"resources: [../mid]\nnamePrefix: q-\nreplicas: [{name: q-envoy}]\n" +
			"patches: [{options: {allowNameChange: true}, patch: '{apiVersion: apps/v1, kind: Deployment, metadata: {name: envoy}}'}]": "",

		own + patch("v1", "Service", "name: front"):                       "",
		own + patch("v1", "Service", "name: fronts"):                      `the patch of Service fronts matches no object (did you mean "front"?)`,
		own + patch("v1", "Deployment", "name: envoy"):                    "the patch of Deployment envoy has another apiVersion than that object",
		own + patch("apps/v1", "Deployment", "name: envoy, namespace: a"): "the patch of Deployment a/envoy has another namespace than that object",
	} {
		p := evaluate(t, files{
			"mid/": own + "namePrefix: p-", "mid/d.yaml": "{apiVersion: apps/v1, kind: Deployment, metadata: {name: envoy}}",
			"top/": text, "top/empty.yaml": "", "top/template.yaml": "{apiVersion: apps/v1, kind: Deployment, metadata: {name: '${NAME}'}}",
			"top/d.yaml": "{apiVersion: apps/v1, kind: Deployment, metadata: {name: envoy}}\n---\n{apiVersion: v1, kind: Service, metadata: {name: front}}",
		})

		got := ""
		for _, problem := range p.builds["top"].Problems {
			if problem.Kind == kustomize.Invalid {
				got += problem.Message
			}
		}
		if got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

func TestInclusionAndHistory(t *testing.T) {
	t.Parallel()
	p := evaluate(t, base(), files{
		"c/": component + onBase + "configMapGenerator: [{name: m, behavior: replace, files: [a]}]", "top/": "components: [../c]",
	})
	top, below := p.builds["top"], p.builds["base"]
	if len(p.builds) != 2 || top.IsIncluded || !below.IsIncluded || !slices.Equal(top.Includes, []*kustomize.Build{below}) {
		t.Errorf("got the builds %+v", p.builds)
	}

	was := below.Maps()[0].Keys()
	if top.Maps()[0].Keys()[0].Replaces != was[0] || !slices.Equal(top.Removed, was[1:]) {
		t.Errorf("got %s, after removing %v", p.keys("top"), top.Removed)
	}
}

func TestMounts(t *testing.T) {
	t.Parallel()
	const head = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: d}\nspec:\n template:\n  spec:\n"
	p := evaluate(t, base(), files{
		"base/": "resources: [d.yaml]\nconfigMapGenerator: [{name: m, files: [a, b]}]",
		"base/d.yaml": head + "   containers: [{name: c, volumeMounts: [{name: v, mountPath: /etc}, {name: v, mountPath: /one, subPath: b}]}]\n" +
			"   volumes: [{name: v, configMap: {name: m}}]",
		"x/": onBase + "namePrefix: x-\npatches: [{path: p.yaml, target: {name: d}}]",
		"x/p.yaml": "- {op: add, path: /spec/template/spec/volumes/-, value: {name: z, configMap: {name: m}}}\n" +
			"- {op: add, path: /spec/template/spec/containers/0/volumeMounts/-, value: {name: z, mountPath: /z}}",
		"y/": onBase + "namePrefix: y-\npatches: [{path: p.yaml}]\nsecretGenerator: [{name: s}]",
		"y/p.yaml": head + "   containers: [{name: c, volumeMounts: [{name: w, mountPath: /one, subPath: null}]}]\n" +
			"   volumes: [{name: w, projected: {sources: [{secret: {name: s, items: [{key: k, path: p}]}}]}}]",
		"top/": "resources: [../x, ../y]",
	})

	var got []string
	for _, o := range p.builds["top"].Objects {
		for _, c := range o.Containers {
			for _, m := range c.Mounts() {
				got = append(got, fmt.Sprintf("%s %s %s[%s]", o.Name, m.Path, m.Object.Name, m.Key))
			}
		}
	}
	if want := []string{"x-d /etc x-m[]", "x-d /one x-m[b]", "x-d /z x-m[]", "y-d /one/p y-s[k]", "y-d /etc y-m[]"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestDoublingIsRefused(t *testing.T) {
	t.Parallel()
	const depth = 40
	builds, components := files{"0/": onBase}, files{"0/": component, "top/": fmt.Sprintf("components: [../%d]", depth)}
	builds["top/"] = fmt.Sprintf("resources: [../%d]", depth)
	for i := range depth {
		builds[fmt.Sprintf("a%d/", i)] = fmt.Sprintf("resources: [../%d]\nnamePrefix: a", i)
		builds[fmt.Sprintf("b%d/", i)] = fmt.Sprintf("resources: [../%d]\nnamePrefix: b", i)
		builds[fmt.Sprintf("%d/", i+1)] = fmt.Sprintf("resources: [../a%d, ../b%[1]d]", i)
		components[fmt.Sprintf("%d/", i+1)] = component + fmt.Sprintf("components: [../%d, ../%[1]d]", i)
	}

	for _, layout := range []files{builds, components} {
		if b := evaluate(t, base(), layout).builds["top"]; len(b.Problems) != 1 || b.Problems[0].Kind != kustomize.TooLarge {
			t.Errorf("got %d objects and the problems %v", len(b.Objects), b.Problems)
		}
	}
}

func FuzzBuild(f *testing.F) {
	for _, tt := range keyTests {
		f.Add(tt.more["top/"], tt.more["c/"], tt.more["top/p.yaml"])
	}
	f.Add("resources: [../base, .]\nreplacements: [{targets: [{select: {name: '('}}]}]\ntransformers: [p.yaml, ../c]", "", "kind: X")

	f.Fuzz(func(t *testing.T, top, other, patch string) {
		p := evaluate(t, base(), files{"top/": "#\n" + top, "c/": "#\n" + other, "top/p.yaml": "#\n" + patch, "../outside/a": ""})
		for dir, b := range p.builds {
			for _, entry := range b.Listed {
				if !checkout.Contains(p.root, entry.Path) {
					t.Errorf("%s lists %s", dir, entry.Path)
				}
			}
			for _, o := range b.Maps() {
				for _, key := range o.Keys() {
					if !checkout.Contains(p.root, key.File) {
						t.Errorf("%s has a key from %q", dir, key.File)
					}
				}
			}
		}
		if b := p.builds["base"]; b.Problems == nil && p.keys("base") != "m: a=base/a b=base/b" {
			t.Errorf("the base has become %q", p.keys("base"))
		}
	})
}
