package files

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/base/pairing"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
)

// compareMounts reports configuration that moves to another ConfigMap, Secret or key, unless the pods follow it, and pods
// that mount other configuration than before.
func (c *Comparer) compareMounts() error {
	before, after := c.Old.AllMounts(), c.New.AllMounts()
	if len(before) == 0 || c.Old.Workspace.IsBuild() { // the workloads of a build are among the other inputs
		return nil
	}

	oldPods, err := workloadsOf(c.Old, before)
	if err != nil {
		return err
	}
	pods, err := workloadsOf(c.New, slices.Concat(before, after))
	if err != nil {
		return err
	}

	report := func(subject, file string, line int, text string) {
		c.Add(result.Uncompared{Field: result.ReasonMount, Text: text, File: file, Line: line}.Review(subject, file, file))
	}
	uses := func(id k8s.ID) bool {
		return slices.ContainsFunc(pods, func(w *workload) bool { return slices.Contains(w.sources, id) })
	}

	added, successors := side.MountsNotIn(after, before), map[k8s.ID]k8s.ID{}
	for _, was := range side.MountsNotIn(before, after) {
		if len(added) == 0 {
			// The comparison of its content shows the removal, unless another object's key takes its place.
			isReplaced := slices.ContainsFunc(c.Files.Changed, func(p result.FilePair) bool { return c.SettlesKey(p, was.Key) })
			if isReplaced && uses(was.ID) {
				report(was.Name, was.File, 0, fmt.Sprintf("%s is removed, but pods still mount that %s", was, was.Kind))
			}
			continue
		}
		sameKey := slices.IndexFunc(added, func(m side.Mount) bool { return m.Key == was.Key })
		sameObject := slices.IndexFunc(added, func(m side.Mount) bool { return m.ID == was.ID })
		now := added[max(0, sameKey, sameObject)]
		successors[was.ID] = now.ID
		if was.Key != now.Key || uses(was.ID) || !uses(now.ID) {
			report(was.Name, now.File, now.FirstLine, fmt.Sprintf("%s is now %s, and pods may still use the old name", was, now))
		}
	}

	for _, p := range pairing.Match(oldPods, pods, func(w *workload) pairing.Key {
		return pairing.Key{Name: w.Kind + " " + w.Name, Owner: w.Namespace, File: w.file}
	}) {
		was, now := p.Old, p.New
		if was == nil || now == nil || len(was.sources) == 0 {
			continue
		}
		follows := func(a, b k8s.ID) bool { return a == b || successors[a] == b }
		if !slices.Equal(was.paths, now.paths) || !slices.EqualFunc(was.sources, now.sources, follows) {
			text := fmt.Sprintf("%s mounts or reads other configuration than before: %s -> %s", now, was.mountText(), now.mountText())
			report(now.Name, now.file, now.line, text)
		}
	}
	return nil
}

// workload is an object with pods, such as a Deployment.
type workload struct {
	k8s.ID
	file    string
	line    int
	sources []k8s.ID // those of its volumes that hold Envoy configuration
	paths   []string // how it mounts them, and the files that its arguments name
}

// workloadsOf returns the objects of a side that have pods, and which of the given keys these mount.
func workloadsOf(s *side.Index, mounts []side.Mount) (found []*workload, err error) {
	for _, f := range s.Roots() {
		data, err := s.ReadText(f)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", f.Name, err)
		}
		if !bytes.Contains(data, []byte("containers")) {
			continue
		}
		docs, _ := k8s.Parse(data, document.Limits{}) // a template is compared as text
		for _, o := range k8s.Objects(docs...) {
			w := &workload{ID: o.ID, file: f.Name, line: o.Span().Start.Line}
			for _, at := range [][]string{{"spec"}, {"spec", "template", "spec"}} {
				if spec := k8s.Child(o.Node, at...); k8s.Child(spec, "containers").IsValid() {
					w.readPod(spec, mounts)
					found = append(found, w)
				}
			}
		}
	}
	return found, nil
}

var configPath = lazy.Regexp(`[\w./-]+\.(ya?ml|json|pb|pb_text)\b`)

func (w *workload) readPod(spec document.Node, mounts []side.Mount) {
	list := func(n document.Node, key string) []document.Node { return k8s.Items(k8s.Child(n, key)) }
	var volumes []string
	for _, volume := range list(spec, "volumes") {
		for _, source := range append(list(k8s.Child(volume, "projected"), "sources"), volume) {
			for field, kind := range map[string]string{"configMap": "ConfigMap", "secret": "Secret"} { // only one is set
				reference := k8s.Child(source, field)
				name := k8s.Text(reference, "name") + k8s.Text(reference, "secretName")
				i := slices.IndexFunc(mounts, func(m side.Mount) bool {
					mayShareNamespace := m.Namespace == w.Namespace || m.Namespace == "" || w.Namespace == ""
					return m.Kind == kind && m.Name == name && mayShareNamespace
				})
				if i < 0 {
					continue
				}

				w.sources = append(w.sources, mounts[i].ID)
				volumes = append(volumes, k8s.Text(volume, "name"))
				for _, item := range list(reference, "items") {
					w.paths = append(w.paths, fmt.Sprintf("key %s as %s", k8s.Text(item, "key"), k8s.Text(item, "path"))+aside("mode", item))
				}
			}
		}
	}

	for _, container := range slices.Concat(list(spec, "initContainers"), list(spec, "containers")) {
		before := len(w.paths)
		for _, m := range list(container, "volumeMounts") {
			if slices.Contains(volumes, k8s.Text(m, "name")) {
				w.paths = append(w.paths, "mount at "+k8s.Text(m, "mountPath")+aside("subPath", m))
			}
		}
		if len(w.paths) > before {
			for _, argument := range slices.Concat(list(container, "command"), list(container, "args")) {
				for _, name := range configPath().FindAllString(argument.Text(), -1) {
					w.paths = append(w.paths, "argument "+name)
				}
			}
		}
	}
}

// aside returns an optional field of an object in parentheses, or "".
func aside(key string, object document.Node) string {
	if value := k8s.Child(object, key); value.IsValid() {
		return fmt.Sprintf(" (%s %v)", key, k8s.Value(value))
	}
	return ""
}

// mountText lists the sources and paths of a workload.
func (w *workload) mountText() string {
	parts := grouping.Map(w.sources, k8s.ID.String)
	return cmp.Or(strings.Join(append(parts, w.paths...), ", "), "(none)")
}
