package main

import (
	"fmt"
	"slices"
)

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
	onOthers  = "resources: [../others]\n"
	onRenamed = "resources: [../renamed]\n"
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

func writtenCases() []writtenCase { return slices.Concat(fieldCases(), typeCases(), nameCases()) }

func fieldCases() []writtenCase {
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

// typeCases gives each kind of field a value of the wrong type, and its sound twin.
func typeCases() (all []writtenCase) {
	add := func(wrong, right string, formats ...string) {
		for _, format := range formats {
			all = append(all, writtenCase{onOthers + fmt.Sprintf(format, wrong), refused}, writtenCase{onOthers + fmt.Sprintf(format, right), built})
		}
	}

	const tag = "images: [{name: a, newTag: %s}]"
	for _, value := range []string{"1.40", "7", "089", "1_000", "1234e56", "true", "on", "n"} {
		add(value, "'"+value+"'", tag, "commonAnnotations: {a: %s}")
	}
	add("[a]", "1.40.0", tag)
	add("{a: b}", "2027-01-01", tag)
	add("0x10", "123e456", tag)
	add("1", "!!str 1", tag)
	add("[a]", "{a: null}", "commonLabels: %s")
	add("{a: b, a: 1}", "{a: 1, a: b}", "commonLabels: %s")
	add("a: b", "a=b", "configMapGenerator: [{name: c, literals: [%s]}]")
	add("spec.a", "[metadata.labels.a]", "replacements: [{sourceValue: a, targets: [{select: {name: d}, fieldPaths: %s, options: {create: true}}]}]")

	add("1", "'1'",
		"namespace: %s", "nameSuffix: %s", "commonLabels: {a: %s}", "labels: [{pairs: {a: %s}}]", "metadata: {labels: {a: %s}}",
		"generatorOptions: {annotations: {a: %s}}", "configMapGenerator: [{name: c, options: {labels: {a: %s}}}]",
		"patches: [{path: patch.yaml, target: {version: %s}}]",
		"replacements: [{sourceValue: %s, targets: [{select: {name: d}, fieldPaths: [metadata.labels.a], options: {create: true}}]}]")
	add("'2'", "2", "replicas: [{name: d, count: %s}]",
		"replacements: [{sourceValue: a, targets: [{select: {name: d}, fieldPaths: [metadata.name], options: {delimiter: '-', index: %s}}]}]")
	add("'true'", "yes", "generatorOptions: {disableNameSuffixHash: %s}", "labels: [{pairs: {a: b}, includeSelectors: %s}]",
		"patches: [{path: patch.yaml, target: {name: m}, options: {allowNameChange: %s}}]")
	return all
}

// nameCases has edits that name no object, and those that name one in a less obvious way.
func nameCases() []writtenCase {
	object := func(apiVersion, kind, metadata string) string {
		return fmt.Sprintf("'{apiVersion: %s, kind: %s, metadata: {%s}}'", apiVersion, kind, metadata)
	}
	patch := func(apiVersion, kind, metadata string) string {
		return "patches: [{patch: " + object(apiVersion, kind, metadata) + "}]"
	}
	scale := func(name string) string { return "replicas: [{name: " + name + ", count: 2}]" }
	replace := func(path, value string) string {
		return fmt.Sprintf(`patch: '[{"op": "replace", "path": %q, "value": %q}]'`, path, value)
	}
	after := func(first, second string) string {
		return onOthers + "patches:\n- {target: {name: d}, " + first + "}\n- patch: " + second
	}

	return []writtenCase{
		{onOthers + patch("apps/v1", "Deployment", "name: d"), built},
		{onOthers + patch("apps/v1", "Deployment", "name: e"), refused},
		{onOthers + patch("apps/v1", "StatefulSet", "name: d"), refused},
		{onOthers + patch("apps/v1beta1", "Deployment", "name: d"), refused},
		{onOthers + patch("v1", "Deployment", "name: d"), refused},
		{onOthers + "patches: [{patch: '{kind: Deployment, metadata: {name: d}}'}]", refused},
		{onOthers + patch("apps/v1", "Deployment", "name: d, namespace: default"), built},
		{onOthers + patch("apps/v1", "Deployment", "name: d, namespace: a"), refused},
		{onOthers + patch("v1", "Service", "name: s, namespace: a"), built},
		{onOthers + patch("v1", "Service", "name: s"), refused},
		{onOthers + patch("rbac.authorization.k8s.io/v1", "ClusterRole", "name: r, namespace: a"), built},
		{onOthers + patch("rbac.authorization.k8s.io/v1", "ClusterRole", "name: e"), refused},
		{onOthers + "patchesStrategicMerge: [" + object("apps/v1", "Deployment", "name: d") + "]", built},
		{onOthers + "patchesStrategicMerge: [" + object("apps/v1", "Deployment", "name: e") + "]", refused},
		{onOthers + "patches: [{patch: " + object("apps/v2", "Deployment", "name: e") + ", target: {name: absent}}]", built},
		{onBase + patch("v1", "ConfigMap", "name: m"), built},
		{onBase + patch("v1", "ConfigMap", "name: e"), refused},
		{onBase + patch("v2", "ConfigMap", "name: m"), refused},

		{onRenamed + patch("apps/v1", "Deployment", "name: d"), built},
		{onRenamed + patch("apps/v1", "Deployment", "name: p-d-s, namespace: b"), built},
		{onRenamed + patch("apps/v1", "Deployment", "name: p-d, namespace: b"), built},
		{onRenamed + patch("apps/v1", "Deployment", "name: d, namespace: b"), built},
		{onRenamed + patch("apps/v1", "Deployment", "name: p-d-s"), refused},
		{onRenamed + patch("v1", "Namespace", "name: b"), built},
		{onOthers + "namePrefix: p-\n" + patch("apps/v1", "Deployment", "name: p-d"), refused},
		{onOthers + "namespace: b\n" + patch("apps/v1", "Deployment", "name: d, namespace: b"), refused},

		{after(replace("/metadata/name", "e"), object("apps/v1", "Deployment", "name: e")), built},
		{after(replace("/apiVersion", "apps/v2"), object("apps/v2", "Deployment", "name: d")), built},
		{after("options: {allowNameChange: true}, patch: "+object("v1", "A", "name: e"), object("apps/v1", "Deployment", "name: e")), built},
		{after("options: {allowKindChange: true}, patch: "+object("apps/v1", "StatefulSet", "name: d"), object("apps/v1", "StatefulSet", "name: d")), built},
		{after("patch: "+object("apps/v1", "Deployment", "name: e"), object("apps/v1", "Deployment", "name: e")), refused},

		{onOthers + scale("d"), built},
		{onOthers + scale("e"), refused},
		{onOthers + scale("s"), refused},
		{onOthers + scale("rollout"), refused},
		{onOthers + "configurations: [rollouts.yaml]\n" + scale("rollout"), built},
		{onOthers + "namePrefix: p-\n" + scale("d"), built},
		{onOthers + "namePrefix: p-\n" + scale("p-d"), built},
		{onRenamed + scale("p-d-s"), built},
		{onRenamed + scale("d-s"), refused},
	}
}

// otherObjects hold no keys.
const otherObjects = `apiVersion: apps/v1
kind: Deployment
metadata: {name: d}
spec: {template: {spec: {containers: [{name: c, image: a}]}}}
---
{apiVersion: v1, kind: Service, metadata: {name: s, namespace: a}}
---
{apiVersion: v1, kind: Namespace, metadata: {name: a}}
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: r}}
---
{apiVersion: argoproj.io/v1alpha1, kind: Rollout, metadata: {name: rollout}}
`

// files returns those of the base and the overlay, which is in the directory top.
func (c writtenCase) files() map[string]string {
	const patch = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: m}\ndata: {p: patched}\n"
	return map[string]string{
		"base/kustomization.yaml":    "configMapGenerator: [{name: m, files: [a], literals: [z=1]}]",
		"base/a":                     "a",
		"base/outer.env":             "A=1",
		"base/patch.yaml":            patch,
		"others/kustomization.yaml":  "resources: [objects.yaml]",
		"others/objects.yaml":        otherObjects,
		"renamed/kustomization.yaml": "resources: [../others]\nnamespace: b\nnamePrefix: p-\nnameSuffix: -s",
		"top/rollouts.yaml":          "replicas: [{kind: Rollout, path: spec/replicas, create: true}]",
		"top/kustomization.yaml":     c.text,
		"top/own":                    "b",
		"top/own.env":                "A=1",
		"top/patch.yaml":             patch,
	}
}
