package main

// verdict is what becomes of a kustomization.
type verdict string

const (
	built    verdict = "builds it"
	doubted  verdict = "builds it, and edsctl adds a note"
	confined verdict = "builds it only without the load restrictor, and edsctl adds a note"
	refused  verdict = "refuses it, and edsctl reports an error"
)

// writtenCase is the kustomization of an overlay.
type writtenCase struct {
	text string
	want verdict
}

const (
	onBase    = "resources: [../base]\n"
	removes   = onBase + "patches:\n- target: {kind: ConfigMap, name: m}\n  patch: |\n    - {op: remove, path: /data/"
	generates = onBase + "configMapGenerator:\n- {name: m, behavior: merge, "
)

// everyField has the fields that edsctl accepts and that need no program or file of their own.
const everyField = `apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
metadata: {name: a, namespace: a, labels: {a: b}, annotations: {a: b}}
resources: [../base]
bases: []
components: []
crds: []
configurations: []
generators: []
transformers: []
validators: []
buildMetadata: []
helmCharts: []
helmChartInflationGenerator: []
helmGlobals: {}
openapi: {}
sortOptions: {order: fifo}
namespace: a
namePrefix: a-
nameSuffix: -a
commonLabels: {a: b}
commonAnnotations: {a: b}
labels: [{pairs: {c: d}, includeSelectors: true, includeTemplates: true, fields: []}]
generatorOptions: {labels: {a: b}, annotations: {a: b}, disableNameSuffixHash: true, immutable: true}
configMapGenerator: [{name: c, namespace: a, behavior: create, env: own.env, envs: [], files: [own], literals: [l=1], options: {}}]
secretGenerator: [{name: s, type: Opaque, literals: [l=1]}]
patchesStrategicMerge: []
patchesJson6902: []
patches:
- path: patch.yaml
  patch: ""
  target: {group: "", version: v1, kind: ConfigMap, name: m, namespace: "", labelSelector: "", annotationSelector: ""}
  options: {allowNameChange: false, allowKindChange: false}
images: [{name: a, newName: b, newTag: c, tagSuffix: "", digest: ""}]
imageTags: []
replicas: []
replacements:
- source: {group: "", version: v1, kind: Secret, name: s, namespace: "", fieldPath: type, options: {delimiter: "", index: 0, encoding: ""}}
  targets: [{select: {name: c}, reject: [{name: m}], fieldPaths: [metadata.labels.e], options: {create: true}}]
- {sourceValue: a, path: "", targets: [{select: {name: c}, fieldPaths: [metadata.labels.e]}]}
vars: [{name: A, objref: {apiVersion: v1, kind: Secret, name: s}, fieldref: {fieldPath: type}}]
`

func writtenCases() []writtenCase {
	return []writtenCase{
		{everyField, built},
		{"RESOURCES: [../base]", built},
		{onBase + "patches:\nimages:", built},
		{onBase + "<<: {namespace: a}\nnamespace: b", built},

		{onBase + "configMapGenerators: []", refused},
		{onBase + "x-shared: &shared a", refused},
		{onBase + "metadata: {title: a}", refused},
		{onBase + "generatorOptions: {disableHash: true}", refused},
		{generates + "file: [own]}", refused},
		{generates + "type: Opaque}", refused},
		{generates + "options: {hash: false}}", refused},
		{onBase + "patches: [{file: patch.yaml}]", refused},
		{onBase + "patches: [{path: patch.yaml, target: {apiVersion: v1}}]", refused},
		{onBase + "patches: [{path: patch.yaml, options: {allowRename: true}}]", refused},
		{onBase + "images: [{name: a, tag: b}]", refused},
		{onBase + "labels: [{app: a}]", refused},
		{onBase + "replicas: [{name: a, replicas: 1}]", refused},
		{onBase + "replacements: [{source: {name: m, path: a}}]", refused},
		{onBase + "vars: [{name: A, ref: {}}]", refused},

		{generates + "files: own}", refused},
		{onBase + "images: {name: a}", refused},
		{onBase + "generatorOptions: [a]", refused},
		{onBase + "patches: [patch.yaml]", refused},
		{onBase + "patches: [{target: {name: m}}]", refused},
		{onBase + "patchesStrategicMerge: [{path: patch.yaml}]", refused},

		{onBase + "namespace: a\nnamespace: b", doubted},
		{onBase + "patches: [patch.yaml]\npatches: [{path: patch.yaml}]", doubted},
		{generates + "files: [a=own], files: [b=own]}", doubted},
		{generates + "files: [own], literals: [own=1]}", refused},
		{generates + "envs: [own.env, own.env]}", refused},

		{generates + "files: [b=../base/a]}", confined},
		{generates + "envs: [../base/outer.env]}", confined},
		{onBase + "patches: [{path: ../base/patch.yaml}]", confined},
		{"resources: [../base/patch.yaml]", confined},

		{removes + "a}", built},
		{removes + "absent}", refused},
		{removes + "a}\n    - {op: remove, path: /data/a}", refused},
	}
}

// files returns those of the base and the overlay, which is in the directory top.
func (c writtenCase) files() map[string]string {
	const patch = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: m}\ndata: {p: patched}\n"
	return map[string]string{
		"base/kustomization.yaml": "configMapGenerator: [{name: m, files: [a], literals: [z=1]}]",
		"base/a":                  "a",
		"base/outer.env":          "A=1",
		"base/patch.yaml":         patch,
		"top/kustomization.yaml":  c.text,
		"top/own":                 "b",
		"top/own.env":             "A=1",
		"top/patch.yaml":          patch,
	}
}
