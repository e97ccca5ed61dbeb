package kustomize

import (
	"cmp"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
)

// The messages for a patch that finds no object, as formats for its ID.
const (
	noObject        = "the patch of %s matches no object"
	otherAPIVersion = "the patch of %s has another apiVersion than that object"
)

// apply makes an edit, or records it on the objects that it may change.
func (e *evaluation) apply(edit *Edit) {
	if why := e.whyUnmatched(edit); why != "" {
		e.report(edit.Place, e.refusal(), "%s", why)
		return
	}

	e.followNames(edit)
	for _, o := range e.targetsOf(edit) {
		if !e.spend(1) {
			return
		}

		switch matches, isKnown := o.isSelected(edit.Target); {
		case !isKnown:
			o.record(edit)
		case !matches:
		case edit.Means == Namespace:
			e.rename(o, cmp.Or(edit.Node.Text(), o.Namespace), o.Name)
		case edit.Means == Prefix:
			o.Affixes = edit.Node.Text() + o.Affixes
			e.rename(o, o.Namespace, edit.Node.Text()+o.Name)
		case edit.Means == Suffix:
			o.Affixes += edit.Node.Text()
			e.rename(o, o.Namespace, o.Name+edit.Node.Text())
		case edit.Means == Image:
			o.renameImage(edit.Node)
		case edit.Means == MergePatch:
			e.merge(o, edit)
		case edit.Means == JSONPatch:
			e.operate(o, edit)
		default:
			o.record(edit)
		}
	}
}

// record keeps an edit that is not applied, or only to the labels and annotations.
func (o *Object) record(edit *Edit) {
	o.Edits = append(o.Edits, edit)
	switch edit.Means {
	case Labels, Annotations:
		name := map[Means]string{Labels: fieldLabels, Annotations: fieldAnnotations}[edit.Means]
		o.HasUnknownLabels = o.HasUnknownLabels || edit.pairs == nil
		for _, pairs := range edit.pairs {
			o.addPairs(name, pairs)
		}
	case Replacement:
		for _, path := range edit.Paths {
			o.doubt(Steps(path))
		}
	case MergePatch, JSONPatch, Plugin:
		o.doubt(nil)
	}
}

func (e *evaluation) targetsOf(edit *Edit) []*Object {
	if !edit.Target.isExact {
		return slices.DeleteFunc(slices.Clone(e.Objects), func(o *Object) bool { return e.isDeleted[o] || !edit.Target.Selects(o) })
	}

	id := edit.Target.ID
	found := e.find(id)
	switch {
	case len(found) == 1 && !edit.Target.hasVersionOf(found[0]):
		e.report(edit.Place, Conflict, otherAPIVersion, id)
		return nil
	case len(found) == 1 || !holdsKeys(id):
	case len(found) > 1:
		e.report(edit.Place, Conflict, "the patch of %s matches %d objects", id, len(found))
		return nil
	case e.HasGaps: // it may be one of a remote base or a chart
		o := newObject(id, edit.Place)
		o.IsPartial = true
		e.add(o, edit.Place)
		return []*Object{o}
	default:
		e.report(edit.Place, Conflict, noObject, id)
	}
	return found
}

// merge applies a strategic merge patch.
func (e *evaluation) merge(o *Object, edit *Edit) {
	patch := k8s.ObjectOf(edit.Node)
	directive := k8s.Text(patch.Node, patchDirective)
	if directive == "delete" {
		e.removeKeys(o, func(*Key) bool { return true })
		e.isDeleted[o] = true
		return
	}
	if edit.mayRename && patch.Name != "" {
		e.rename(o, o.Namespace, patch.Name)
	}

	o.addMetadata(k8s.Child(patch.Node, "metadata"))
	if o.IsWorkload() {
		o.workload = merged(o.workload, k8s.Value(patch.Node))
	}
	if o.IsWorkload() && strings.Contains(o.Group, ".") { // only a schema tells whether the lists of a custom resource are merged
		o.doubt(PodPath(o.Kind))
	}
	if !o.HoldsKeys() {
		o.Edits = append(o.Edits, edit)
		return
	}

	patch.Kind = o.Kind // with a target, the patch's own kind is ignored
	for _, f := range k8s.Fields(patch.Node) {
		if section := f.Key.Text(); slices.Contains(sections(), section) {
			e.mergeSection(o, section, f.Value, inlineKeys(edit.File, patch.ID, section, f.Value))
		}
	}
}

func (e *evaluation) mergeSection(o *Object, section string, patch document.Node, keys []*Key) {
	directive := k8s.Text(patch, patchDirective)
	dropsOthers := isNull(patch) || directive == "replace" || directive == "delete"
	if directive == "delete" {
		keys = nil
	}

	isDropped := map[string]bool{}
	for _, f := range k8s.Fields(patch) {
		isDropped[f.Key.Text()] = isNull(f.Value)
	}
	e.replaceKeys(o, keys, func(key *Key) bool { return key.section == section && (dropsOthers || isDropped[key.Name]) })
}

// Operation is one step of a JSON patch.
type Operation struct {
	Op         string
	Path, From []string
	Value      document.Node
}

// Operations returns the steps of a JSON patch.
func (e *Edit) Operations() (all []Operation) {
	for _, n := range k8s.Items(e.Node) {
		all = append(all, Operation{k8s.Text(n, "op"), pointer(k8s.Text(n, "path")), pointer(k8s.Text(n, "from")), k8s.Child(n, "value")})
	}
	return all
}

var pointerEscapes = strings.NewReplacer("~1", "/", "~0", "~")

// pointer returns the steps of a JSON pointer.
func pointer(text string) []string {
	steps := strings.Split(text, "/")[1:]
	for i, step := range steps {
		steps[i] = pointerEscapes.Replace(step)
	}
	return steps
}

// operate applies a JSON patch.
func (e *evaluation) operate(o *Object, edit *Edit) {
	isRecorded := false
	for _, op := range edit.Operations() {
		isApplied := e.spend(1) && e.applyOperation(o, edit, op) && o.HoldsKeys()
		if !isApplied && !isRecorded { // at once, because a later step may remove a key that this one has added
			o.Edits, isRecorded = append(o.Edits, edit), true
		}
	}
}

// applyOperation reports whether the keys of the object are still known.
func (e *evaluation) applyOperation(o *Object, edit *Edit, op Operation) bool {
	isSet := op.Op == "add" || op.Op == "replace"
	isOfKeys := func(path []string) bool { return len(path) > 0 && slices.Contains(sections(), path[0]) }
	owner := k8s.ID{Kind: o.Kind, Namespace: edit.Target.Namespace, Name: edit.Target.Name}

	switch {
	case op.Op == "test":
	case len(op.Path) == 0:
		o.doubt(nil)
		return false
	case isSet && slices.Equal(op.Path, []string{"metadata", "name"}):
		e.rename(o, o.Namespace, op.Value.Text())
	case isSet && slices.Equal(op.Path, []string{"metadata", "namespace"}):
		e.rename(o, op.Value.Text(), o.Name)
	case isSet && slices.Equal(op.Path, []string{"apiVersion"}):
		o.version = versionIn(op.Value.Text())
	case op.Path[0] == "metadata" && !isOfKeys(op.From):
		o.metadata, _ = o.operated(o.metadata, op, op.Path[1:]).(map[string]any)
	case o.IsWorkload():
		o.workload = o.operated(o.workload, op, op.Path)
	case !o.HoldsKeys(), !isOfKeys(op.Path) && !isOfKeys(op.From):
	case !isSet && op.Op != "remove", len(op.Path) > 2:
		return false
	case len(op.Path) == 1:
		section := op.Path[0]
		e.replaceKeys(o, inlineKeys(edit.File, owner, section, op.Value), func(key *Key) bool { return key.section == section })
	case isSet:
		e.setKeys(o, []*Key{inlineKey(edit.File, owner, op.Path[0], op.Path[1], op.Value)})
	case o.lacks(op.Path[1]):
		kind := e.refusal()
		if e.HasGaps { // a remote component may have added it
			kind = Conflict
		}
		e.report(edit.Place, kind, "the patch removes the key %q, which %s does not have", op.Path[1], o.FirstID())
	default:
		e.removeKeys(o, func(key *Key) bool { return key.section == op.Path[0] && key.Name == op.Path[1] })
	}
	return true
}

// lacks reports whether nothing that edsctl skips can have given the object a key.
func (o *Object) lacks(name string) bool {
	if o.Key(name) != nil || o.IsPartial || o.hasUnreadKeys || len(o.Unapplied()) > 0 {
		return false
	}
	isBlankKey := func(f k8s.Field) bool { return f.Key.Text() == name && isNull(f.Value) }
	return !slices.ContainsFunc(k8s.Fields(k8s.Child(o.Node, sectionData)), isBlankKey)
}
