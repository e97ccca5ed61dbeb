package author

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/textedit"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/selector"
)

// Verb is an edit of one assignment. It returns the assignment as it is to be and what happens to its text. What stays
// the same is shared with the assignment that it is given, which it must not change.
type Verb struct {
	// Steps are made one after the other, each on the result of the one before.
	Steps []Step
	// Optional: assignments in which the selector matches nothing are passed over, if it matches in one.
	Optional bool
	// AsDocumented lets the steps write disable_overprovisioning into an assignment that is read as v3.
	AsDocumented bool
}

// Step is one pass of a verb. The notes tell the user what changes, and what was deliberately left alone.
type Step func(cla *endpointv3.ClusterLoadAssignment) (*Outcome, error)

// Outcome is what a step does to an assignment. In a step of another package, Want may add, remove and move endpoints and
// localities, or else change their fields, except for typed_filter_metadata.
type Outcome struct {
	Want  *endpointv3.ClusterLoadAssignment
	Notes diag.Notes
	// Predecessors maps endpoints that Want adds to the old ones whose settings they copy. They get their comments too.
	// One that stands in the place of its predecessor keeps all the text that they have in common.
	Predecessors map[*endpointv3.LbEndpoint]selector.Ref

	changes     textedit.Changes
	needsOldAPI bool // the changes write a field that v3 does not have
}

// AddNotes appends to Notes.
func (o *Outcome) AddNotes(notes ...diag.Note) { o.Notes = append(o.Notes, notes...) }

// Edited is the result of an edit.
type Edited struct {
	Data    []byte
	Changes []Change
	// File is the result, read again.
	File  *eds.File
	noted map[string]int // where a name is in Changes
}

// Change says what an edit did to one assignment.
type Change struct {
	Name  string
	Notes diag.Notes // only those about a host have a subject, which is its address
}

// Load reads a file: the same way before and after the edit.
type Load func(data []byte) *eds.File

// Edit applies a verb to the resources of a file that pick chooses.
func Edit(data []byte, file *eds.File, load Load, pick func(*eds.Resource) bool, verb Verb) (*Edited, error) {
	out := &Edited{Data: data, File: file}
	for i, step := range verb.Steps {
		noMatch, err := out.step(load, pick, step, verb.AsDocumented)
		if err == nil && !(verb.Optional && (noMatch.some || i > 0)) {
			err = noMatch.err
		}
		if err != nil {
			return nil, err
		}
	}
	return out, nil
}

// step makes one pass over the file.
func (e *Edited) step(load Load, pick func(*eds.Resource) bool, step Step, asDocumented bool) (match matching, err error) {
	want := map[int]*endpointv3.ClusterLoadAssignment{}
	p := newPending(e.Data)
	first := map[*endpointv3.ClusterLoadAssignment]int{} // an assignment is listed once for each cluster that uses it
	for i, r := range e.File.Resources {
		if !pick(r) {
			continue
		}
		if !r.Node.IsValid() {
			return match, fmt.Errorf("%s: %w", r.Name, &notTextError{"edited", r.Shape, e.File.Format})
		}
		if k, seen := first[r.Assignment]; seen {
			want[i] = want[k]
			continue
		}
		first[r.Assignment] = i
		o, err := step(r.Assignment)
		if none := new(selector.NoMatchError); errors.As(err, &none) {
			match.err = fmt.Errorf("%s: %w", r.Name, err)
			continue
		}
		if err != nil {
			return match, fmt.Errorf("%s: %w", r.Name, err)
		}
		match.some = true
		if o == nil {
			continue
		}
		if o.needsOldAPI && r.APIVersion == envoyapi.V3 && !asDocumented {
			return match, fmt.Errorf("%s: %w", r.Name, errNeedsOldAPI)
		}
		if o.changes.IsEmpty() && o.Want != nil {
			if o.changes, err = deriveChanges(r.Assignment, o); err != nil {
				return match, fmt.Errorf("%s: %w", r.Name, err)
			}
		}
		if o.changes.IsEmpty() {
			if len(o.Notes) > 0 {
				e.note(r.Name, o)
			}
			continue
		}
		patches, err := o.changes.Patches(r.Node)
		if o.Want.GetClusterName() != r.Assignment.GetClusterName() {
			patches = append(patches, renameWrapper(r, o.Want.GetClusterName(), &p.scope)...)
		}
		p.scope.Add(r.Node, nil)
		if err == nil {
			err = p.add(r.Node.Document(), patches)
		}
		if err != nil {
			return match, fmt.Errorf("%s: %w", r.Name, err)
		}
		want[i] = o.Want
		p.changes = append(p.changes, touched{r, &o.changes})
		e.note(r.Name, o)
	}
	if len(p.changes) == 0 {
		return match, nil
	}
	data, err := p.apply()
	if err != nil {
		return match, p.explain(err)
	}
	after := load(data)
	if err := compare(e.File, after, want); err != nil {
		return match, p.explain(err)
	}
	if err := checkScope(&p.scope, e.File, after); err != nil {
		return match, err
	}
	e.Data, e.File = data, after
	return match, nil
}

// matching says in which assignments a selector matched.
type matching struct {
	some bool  // in at least one
	err  error // why not in another
}

func (e *Edited) note(name string, o *Outcome) {
	if e.noted == nil {
		e.noted = map[string]int{}
	}
	if _, ok := e.noted[name]; !ok {
		e.noted[name] = len(e.Changes)
		e.Changes = append(e.Changes, Change{Name: name})
	}
	c := &e.Changes[e.noted[name]]
	c.Notes = append(c.Notes, o.Notes...)
}

// pending collects the patches of one pass, in terms of the outermost file.
type pending struct {
	data    []byte
	patches []document.Patch
	changes []touched
	scope   textedit.Scope
}

// touched is an assignment with the changes that were asked for.
type touched struct {
	resource *eds.Resource
	changes  *textedit.Changes
}

func newPending(data []byte) *pending { return &pending{data: data} }

func (p *pending) add(d *document.Document, patches []document.Patch) error {
	if !bytes.Equal(d.Outer(), p.data) {
		return errors.New("only UTF-8 files can be edited")
	}
	patches, err := textedit.ToOuterFile(d, patches)
	p.patches = append(p.patches, patches...)
	return err
}

func (p *pending) apply() ([]byte, error) {
	return textedit.Apply(p.data, p.patches)
}

// errNotExact tells that the text would not say what the edit is to say, so that it must not be written.
var errNotExact = errors.New("cannot make this edit in place without changing something else")

// compare checks that a file holds exactly the assignments that it is to hold after an edit.
func compare(before, after *eds.File, want map[int]*endpointv3.ClusterLoadAssignment) error {
	for _, r := range after.Resources {
		if r.Unreadable && !anyUnreadable(before) {
			for _, p := range r.Problems {
				return fmt.Errorf("%w (line %d: %s)", errNotExact, p.Span.Start.Line, p.Message)
			}
		}
	}
	if len(before.Resources) != len(after.Resources) {
		return errNotExact
	}
	for i, r := range before.Resources {
		expected := want[i]
		if expected == nil {
			expected = r.Assignment
		}
		if !r.Followed && !sameAssignment(expected, after.Resources[i].Assignment) { // else another file, or a key read once more
			return errNotExact
		}
	}
	return nil
}

// checkScope fails if a value outside the scope changes through a YAML anchor.
func checkScope(scope *textedit.Scope, before, after *eds.File) error {
	return scope.Check(slices.Concat(before.Docs, before.Embedded), slices.Concat(after.Docs, after.Embedded))
}

func anyUnreadable(f *eds.File) bool {
	for _, r := range f.Resources {
		if r.Unreadable {
			return true
		}
	}
	return false
}

// shallow copies a message; what it holds is shared, its lists are not. It omits the named fields.
func shallow[M proto.Message](m M, omitted ...protoreflect.Name) M {
	from := m.ProtoReflect()
	to := from.New()
	fds := from.Descriptor().Fields()
	for i := range fds.Len() {
		fd := fds.Get(i)
		switch {
		case !from.Has(fd) || slices.Contains(omitted, fd.Name()):
		case fd.IsList():
			list := to.Mutable(fd).List()
			for k := range from.Get(fd).List().Len() {
				list.Append(from.Get(fd).List().Get(k))
			}
		default: // no map is ever changed
			to.Set(fd, from.Get(fd))
		}
	}
	to.SetUnknown(from.GetUnknown())
	return to.Interface().(M)
}

// AnchorError tells that an edit would change text that is used in several places, not all of which are meant.
type AnchorError struct {
	Name string // of the anchor
	Line int    // of the place that was to be edited
}

func (e *AnchorError) Error() string {
	return fmt.Sprintf("line %d: the anchor &%s is also used outside the selection; expand the alias or select all its uses", e.Line, e.Name)
}

// explain replaces errNotExact by an AnchorError if a shared anchor is the cause.
func (p *pending) explain(err error) error {
	if !errors.Is(err, errNotExact) {
		return err
	}
	for _, t := range p.changes {
		if a := t.changes.SharedAnchor(t.resource.Node); a != nil {
			return &AnchorError{Name: a.Name, Line: a.Line}
		}
	}
	return err
}

// notTextError reports that an assignment is not written out as YAML or JSON in its file.
type notTextError struct {
	action string
	shape  eds.Shape
	format eds.Format
}

func (e *notTextError) Error() string {
	if e.shape.ListsHosts() {
		return fmt.Sprintf("a list of a proxy's hosts cannot be %s; convert it first", e.action)
	}
	return fmt.Sprintf("only YAML and JSON can be %s, not %s", e.action, e.format)
}

func (e *notTextError) Unwrap() error { return errors.ErrUnsupported }
