package main

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"path"
	"slices"
)

// fields is a mapping. The files are written as JSON, which is YAML too.
type fields = map[string]any

func (l *layer) add(field string, entry any) {
	entries, _ := l.fields[field].([]any)
	l.fields[field] = append(entries, entry)
}

// object is a ConfigMap or Secret, as its first definition names it.
type object struct{ kind, namespace, name string }

// layout is a repository in the making.
type layout struct {
	*rand.Rand
	files map[string]string
	count int // makes each text and file distinct
}

// layer is one kustomization.
type layer struct {
	*layout
	dir     string
	fields  fields
	objects []object
}

// generate returns a base, some overlays on it or on each other, and perhaps a collection of two. A few of them are invalid.
func generate(r *rand.Rand) map[string]string {
	all := &layout{Rand: r, files: map[string]string{}}
	base := all.newLayer("base")
	for range 1 + r.IntN(3) {
		base.define()
	}
	base.finish()

	layers := []*layer{base}
	for i := range 1 + r.IntN(3) {
		below := pick(r, layers...)
		overlay := all.newLayer(fmt.Sprint("overlay", i))
		overlay.objects = slices.Clone(below.objects)
		overlay.add(pick(r, "resources", "resources", "bases"), "../"+below.dir)
		overlay.change()
		if r.IntN(3) == 0 {
			overlay.addComponent()
		}
		overlay.finish()
		layers = append(layers, overlay)
	}

	if len(layers) > 2 && r.IntN(2) == 0 {
		fleet := all.newLayer("fleet")
		fleet.add("resources", "../"+layers[1].dir)
		fleet.add("resources", "../"+layers[2].dir)
		fleet.finish()
	}
	return all.files
}

func pick[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

func encode(value any) string {
	data, _ := json.Marshal(value) // the values are mappings, lists and strings
	return string(data) + "\n"
}

func (all *layout) newLayer(dir string) *layer {
	return &layer{layout: all, dir: dir, fields: fields{}}
}

func (l *layer) unique(prefix string) string {
	l.count++
	return fmt.Sprint(prefix, l.count)
}

func (l *layer) write(name, text string) string {
	l.files[path.Join(l.dir, name)] = text
	return name
}

func (l *layer) finish() {
	for _, field := range []string{"namespace", "namePrefix", "nameSuffix"} {
		if l.IntN(3) == 0 {
			l.fields[field] = l.dir
		}
	}
	switch labels := l.someLabels(); l.IntN(6) {
	case 0:
		l.fields["commonLabels"] = labels
	case 1:
		l.add("labels", fields{"pairs": labels})
	case 2:
		l.fields["generatorOptions"] = fields{"labels": labels}
	}
	l.write(pick(l.Rand, "kustomization.yaml", "kustomization.yml", "Kustomization"), encode(l.fields))
}

func (l *layer) someLabels() fields { return fields{"tier": pick(l.Rand, "a", "b")} }

func (l *layer) addComponent() {
	component := l.newLayer(l.dir + "part")
	component.fields = fields{"apiVersion": "kustomize.config.k8s.io/v1alpha1", "kind": "Component"}
	component.objects = l.objects
	component.change()
	component.write("kustomization.yaml", encode(component.fields))
	l.add("components", "../"+component.dir)
}

func (l *layer) someKeys() []string {
	keys := []string{"a.yaml", "b.yaml", "c.yaml", "d"}
	l.Shuffle(len(keys), func(i, j int) { keys[i], keys[j] = keys[j], keys[i] })
	return keys[:1+l.IntN(3)]
}

func (l *layer) value(o object) string {
	text := l.unique("text") + "\nsecond line\n"
	if o.kind == "Secret" {
		return base64.StdEncoding.EncodeToString([]byte(text))
	}
	return text
}

func (l *layer) data(o object) fields {
	data := fields{}
	for _, key := range l.someKeys() {
		data[key] = l.value(o)
	}
	return data
}

func (o object) manifest(data fields) fields {
	metadata := fields{"name": o.name}
	if o.namespace != "" {
		metadata["namespace"] = o.namespace
	}
	return fields{"apiVersion": "v1", "kind": o.kind, "metadata": metadata, "data": data}
}

func (l *layer) define() {
	o := object{pick(l.Rand, "ConfigMap", "ConfigMap", "Secret"), pick(l.Rand, "", "", "default", "own"), l.unique("map")}
	l.objects = append(l.objects, o)
	if l.IntN(2) == 0 {
		l.addGenerator(o, pick(l.Rand, "", "create"))
	} else {
		l.add("resources", l.write(l.unique("manifest")+".yaml", encode(o.manifest(l.data(o)))))
	}
}

func (l *layer) addGenerator(o object, behavior string) {
	generator := &layer{fields: fields{"name": o.name, "namespace": o.namespace, "behavior": behavior}}
	if l.IntN(2) == 0 {
		generator.fields["options"] = fields{"labels": l.someLabels()}
	}
	for _, key := range l.someKeys() {
		switch l.IntN(5) {
		case 0:
			generator.add("literals", key+"="+fmt.Sprintf(pick(l.Rand, "%s", "'%s'", `"%s=x"`), l.unique("literal")))
		case 1:
			generator.add("envs", l.write(l.unique("variables"), "# comment\n\n  "+key+"="+l.unique("'variable")+"\r\n"))
		case 2:
			generator.add("files", l.write(path.Join(l.unique("folder"), key), l.unique("file")))
		default:
			generator.add("files", key+"="+l.write(l.unique("file"), l.unique("file")))
		}
	}
	l.add(map[string]string{"ConfigMap": "configMapGenerator", "Secret": "secretGenerator"}[o.kind], generator.fields)
}

func (l *layer) change() {
	for range 1 + l.IntN(3) {
		o := pick(l.Rand, l.objects...)
		if l.IntN(40) == 0 {
			o.name = "misspelt"
		}

		switch l.IntN(7) {
		case 0:
			l.define()
		case 1, 2:
			l.addGenerator(o, pick(l.Rand, "merge", "merge", "replace"))
		case 3, 4:
			l.addMergePatch(o)
		default:
			l.addJSONPatch(o)
		}
	}
}

func (l *layer) targetOf(o object) fields {
	return pick(l.Rand,
		fields{"kind": o.kind, "name": o.name},
		fields{"version": "v1", "kind": o.kind, "name": o.name + "|other"},
		fields{"version": pick(l.Rand, "v2", "v."), "kind": o.kind, "name": o.name},
		fields{"kind": o.kind, "name": o.name, "labelSelector": pick(l.Rand, "tier=a", "tier != a", "tier", "!tier", "tier in (b, c)", "tier,tier notin (b)")},
	)
}

// patchEntry has a patch inline or in a file.
func (l *layer) patchEntry(patch any) fields {
	if l.IntN(2) == 0 {
		return fields{"patch": encode(patch)}
	}
	return fields{"path": l.write(l.unique("patch")+".yaml", encode(patch))}
}

func (l *layer) addMergePatch(o object) {
	data := l.data(o)
	patch := o.manifest(data)
	switch l.IntN(12) {
	case 0, 1:
		data[l.someKeys()[0]] = nil
	case 2:
		data["$patch"] = "replace"
	case 3:
		patch["$patch"] = "delete"
	}

	entry := l.patchEntry(patch)
	switch l.IntN(4) {
	case 0:
		for _, text := range entry {
			l.add("patchesStrategicMerge", text)
		}
		return
	case 1:
		entry["target"] = l.targetOf(o)
	}
	l.add("patches", entry)
}

func (l *layer) addJSONPatch(o object) {
	key := "/data/" + l.someKeys()[0]
	set := fields{"op": "add", "path": key, "value": l.value(o)}
	operations := pick(l.Rand,
		[]fields{set},
		[]fields{set, {"op": "replace", "path": key, "value": l.value(o)}},
		[]fields{set, {"op": "remove", "path": key}},
		[]fields{set, {"op": "remove", "path": "/data/" + l.someKeys()[0]}},
		[]fields{{"op": "replace", "path": "/data", "value": l.data(o)}},
		[]fields{set, {"op": "replace", "path": "/metadata/name", "value": l.unique("name")}},
	)
	entry := l.patchEntry(operations)
	entry["target"] = l.targetOf(o)

	// After a rename in the deprecated field, Kustomize refuses a patch that uses the old name, whereas edsctl applies it.
	field := pick(l.Rand, "patches", "patches", "patchesJson6902")
	if operations[len(operations)-1]["path"] == "/metadata/name" {
		field = "patches"
	}
	l.add(field, entry)
}
