package rendering

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/project/kustomize"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
)

// watch has the paths of the fields that matter in an object. The step to an item of a list is the item's name.
type watch [][]string

const (
	anyStep   = "*"
	istioStep = "*istio*" // a label or annotation on which istiod may act
)

// isIndex matches the steps that may mean any item, because earlier patches can reorder a list.
func isIndex(step string) bool { return indexStep().MatchString(step) }

var indexStep = lazy.Regexp(`^(\d+|-|\*)$`)

func isSameStep(watched, step string) bool {
	return watched == step || watched == anyStep || isIndex(watched) || isIndex(step) || watched == istioStep && strings.Contains(step, "istio")
}

// overlap reports whether a path leads to a watched field or lies in one, and whether it is the latter.
func (w watch) overlap(path []string) (touches, isInside bool) {
	for _, watched := range w {
		shared := min(len(watched), len(path))
		if slices.EqualFunc(watched[:shared], path[:shared], isSameStep) {
			touches = true
			isInside = isInside || len(path) >= len(watched)
		}
	}
	return touches, isInside
}

func (w watch) touches(path []string) bool {
	touches, _ := w.overlap(path)
	return touches
}

// values returns a line for each watched value in a manifest or a strategic merge patch. n is the value at a path.
func (w watch) values(path []string, n document.Node) (lines []string) {
	touches, isInside := w.overlap(path)
	if !touches || !n.IsValid() {
		return nil
	}
	if isInside || n.Kind() == document.Scalar {
		return []string{strings.Join(path, "/") + "=" + encode(n)}
	}

	for _, f := range k8s.Fields(n) {
		if f.Key.Text() == "$patch" { // it replaces or deletes all that is around it
			lines = append(lines, w.values(path, f.Value)...)
		} else {
			lines = append(lines, w.values(append(slices.Clip(path), f.Key.Text()), f.Value)...)
		}
	}
	slices.Sort(lines)

	for _, item := range k8s.Items(n) {
		lines = append(lines, w.values(append(slices.Clip(path), cmp.Or(k8s.Text(item, "name"), anyStep)), item)...)
	}
	return lines
}

// operations returns a line for each step of a JSON patch that may change a watched field.
func (w watch) operations(edit *kustomize.Edit) (lines []string) {
	for _, op := range edit.Operations() {
		path := op.Path
		if name := k8s.Text(op.Value, "name"); name != "" && len(path) > 0 && path[len(path)-1] == "-" {
			path[len(path)-1] = name
		}

		switch {
		case op.Op == "test":
		case op.Op == "add" && len(path) > 0 && path[0] == "metadata":
			lines = append(lines, w.values(path, op.Value)...)
		case w.touches(path), op.Op == "move" && w.touches(op.From):
			lines = append(lines, op.Op+" "+strings.Join(path, "/")+" "+strings.Join(op.From, "/")+"="+encode(op.Value))
		}
	}
	return lines
}

func encode(n document.Node) string {
	data, _ := json.Marshal(k8s.Value(n)) // Value returns nothing that JSON cannot hold
	return string(data)
}
