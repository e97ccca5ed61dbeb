// Package convert writes assignments in another format, shape or API version, and reports what is lost on the way.
package convert

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/text/literal"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Conversion says what is to be made of files. Empty fields keep what the files have.
type Conversion struct {
	Format eds.Format
	Shape  eds.Shape
	// Version, if it is v3, also replaces each endpoint_name by its definition, because no client of v3 looks it up.
	Version envoyapi.APIVersion
	// Name, if set, selects the assignment with this name, or that of the cluster with this name.
	Name string
}

// Input is a file to convert, read and as bytes.
type Input struct {
	File *eds.File
	Data []byte
}

// Result is what a conversion gives.
type Result struct {
	Data  []byte
	Names []string // of the assignments in Data
	// Losses are what the target does not support; it is left out of Data.
	Losses []Loss
	// Omitted is what the requested shape or format has no place for, such as comments, or the listeners of a bootstrap
	// whose clusters are extracted.
	Omitted []Loss
}

// ShapeError tells that the shape to write must be said.
type ShapeError struct{ Shape eds.Shape }

func (e *ShapeError) Error() string {
	if e.Shape == "" {
		return "the inputs have different shapes"
	}
	return fmt.Sprintf("cannot convert the whole %s with these options", e.Shape)
}

// ErrVersions tells that the API version to write must be said.
var ErrVersions = errors.New("the assignments have different API versions")

// NoAssignmentError tells that there is nothing to convert.
type NoAssignmentError struct {
	File   string
	Format eds.Format
}

func (e *NoAssignmentError) Error() string { return e.File + ": no assignment found" }

// isResponse tells whether a shape has a place for no resource at all.
func isResponse(s eds.Shape) bool {
	return s == eds.ShapeResponse || s == eds.ShapeDeltaResponse || s == eds.ShapeCDS
}

// Convert writes the assignments of files in another format, shape and API version. Documents whose shape and version
// stay as they are go from text to text as a whole, with all that is around the assignments.
func (c Conversion) Convert(in []Input) (*Result, error) {
	if c.keepsDocuments(in) {
		return c.documents(in)
	}
	b, err := c.collect(in, c.Name == "")
	if err != nil {
		return nil, err
	}
	out := &Result{Losses: b.losses, Omitted: b.omitted, Names: b.names}
	out.Data, err = b.target.Write(b.items)
	return out, err
}

// Split is Convert with one output for each assignment.
func (c Conversion) Split(in []Input) ([]Result, error) {
	b, err := c.collect(in, false)
	if err != nil {
		return nil, err
	}
	if b.target.Shape == eds.ShapeList {
		b.target.Shape = eds.ShapeAssignment
	}
	out := make([]Result, len(b.items))
	for i := range b.items {
		data, err := b.target.Write(b.items[i : i+1])
		if err != nil {
			return nil, err
		}
		out[i] = Result{Data: data, Names: b.names[i : i+1]}
	}
	if len(out) > 0 {
		out[0].Losses, out[0].Omitted = b.losses, b.omitted
	}
	return out, nil
}

func isText(f eds.Format) bool { return f == eds.YAML || f == eds.JSON || f == eds.JSONLines }

// keepsDocuments tells whether only the text format of whole documents changes.
func (c Conversion) keepsDocuments(in []Input) bool {
	if !isText(c.Format) || c.Name != "" {
		return false
	}
	for _, f := range in {
		if !isText(f.File.Format) || len(f.File.Docs) == 0 {
			return false
		}
		for _, r := range f.File.Resources {
			switch {
			case c.Shape != "" && c.Shape != r.Shape, c.Version != "" && c.Version != r.APIVersion && r.Kind() == eds.KindAssignment:
				return false
			case c.Version == envoyapi.V3 && envoyapi.InlineNamedEndpoints(r.Assignment) != r.Assignment:
				return false
			case r.Shape == eds.ShapeList && c.Format == eds.JSONLines && f.File.Format != eds.JSONLines:
				return false
			}
		}
	}
	return true
}

// documents converts the trees of text files.
func (c Conversion) documents(in []Input) (*Result, error) {
	out := &Result{}
	var values []*literal.Value
	var reader literal.Reader
	for _, f := range in {
		for _, r := range f.File.Resources {
			if err := unreadable(r); err != nil {
				return nil, err
			}
			if r.Kind() != eds.KindAssignment {
				continue
			}
			out.Names = append(out.Names, r.Name)
			p := pruner{yaml: c.Format == eds.YAML && f.File.Format != eds.YAML, text: true, whole: true}
			p.message(proto.Clone(r.Original).ProtoReflect(), nil, nil)
			out.Losses = append(out.Losses, placed(p.losses, r)...)
		}
		for _, d := range f.File.Docs {
			if !d.Root.IsValid() {
				continue
			}
			v, err := reader.FromNode(d.Root)
			if err != nil {
				return nil, fmt.Errorf("%s: %w", f.File.Name, err)
			}
			values = append(values, v)
		}
	}
	if len(in) == 1 && in[0].File.Format == c.Format {
		out.Data = bytes.Clone(in[0].Data)
		return out, nil
	}
	for _, f := range in {
		out.Omitted = append(out.Omitted, omittedText(f)...)
	}
	var err error
	out.Data, err = encodeValues(c.Format, values)
	return out, err
}

// batch is what is written from the messages, rather than from the text.
type batch struct {
	c       Conversion
	target  Target
	items   []Item
	names   []string
	losses  []Loss
	omitted []Loss
}

// collect converts the assignments of files one by one. whole is set if they all go to the same output.
func (c Conversion) collect(in []Input, whole bool) (*batch, error) {
	b := &batch{c: c, target: Target{Format: c.Format}}
	if err := b.choose(in); err != nil {
		return nil, err
	}
	if b.target.Shape == eds.ShapeBootstrap {
		if whole {
			b.keepBootstrap(in)
		}
		if b.target.bootstrap == nil && c.Shape == "" {
			return nil, &ShapeError{b.target.Shape}
		}
	}
	var envelopes []*envelope
	for _, f := range in {
		wrapping := newWrapping(f)
		for _, r := range c.selected(f) {
			e, err := wrapping.of(r)
			if err != nil {
				return nil, fmt.Errorf("%s: %w", r.File, err)
			}
			if r.Kind() != eds.KindAssignment && e != nil && e.other {
				return nil, &NoAssignmentError{r.File, f.File.Format}
			}
			if e != nil && !slices.Contains(envelopes, e) {
				envelopes = append(envelopes, e)
			}
			if err := b.add(r, e, f.File.Format); err != nil {
				return nil, err
			}
		}
		for _, e := range wrapping.all() {
			e.file = f.File.Name
			b.losses = append(b.losses, e.others(f.File.Name)...)
		}
		b.noteSurroundings(f)
	}
	if len(b.items) == 0 && len(b.losses) == 0 && !isResponse(b.target.Shape) {
		return nil, &NoAssignmentError{in[0].File.Name, in[0].File.Format}
	}
	if len(envelopes) == 1 {
		b.envelope(envelopes[0], envelopes[0].file)
	}
	for _, e := range envelopes {
		b.noteEnvelope(e)
	}
	slices.SortStableFunc(b.losses, func(x, y Loss) int {
		return cmp.Or(strings.Compare(x.File, y.File), x.Span.Start.Line-y.Span.Start.Line, x.Span.Start.Column-y.Span.Start.Column)
	})
	return b, nil
}

// selected returns the resources of a file that Name selects.
func (c Conversion) selected(f Input) []*eds.Resource {
	return slices.DeleteFunc(withoutRepeats(f.File.Resources), func(r *eds.Resource) bool {
		return c.Name != "" && !r.HasName(c.Name)
	})
}

// withoutRepeats keeps one of the two resources of an EDS cluster that has a load_assignment: the assignment from EDS if
// there is one, and otherwise the cluster as it is written.
func withoutRepeats(all []*eds.Resource) []*eds.Resource {
	out := slices.Clone(all)
	for _, inline := range all {
		if !inline.Superseded {
			continue
		}
		i := slices.IndexFunc(out, func(r *eds.Resource) bool { return r.Cluster == inline.Cluster && !r.Superseded })
		if i < 0 {
			continue
		}
		if out[i].Kind() == eds.KindAssignment {
			i = slices.Index(out, inline)
		}
		out = slices.Delete(out, i, i+1)
	}
	return out
}

// choose finds the shape and the version to write.
func (b *batch) choose(in []Input) error {
	for _, f := range in {
		for _, r := range f.File.Resources {
			if err := unreadable(r); err != nil {
				return err
			}
		}
	}
	b.target.Shape, b.target.Version = b.c.Shape, b.c.Version
	for _, f := range in {
		for _, r := range b.c.selected(f) {
			shape := r.Shape
			if b.c.Shape == "" && b.target.Shape != "" && b.target.Shape != shape {
				return &ShapeError{}
			}
			if b.target.Shape == "" {
				b.target.Shape = shape
			}
			if r.Kind() != eds.KindAssignment {
				continue
			}
			if b.c.Version == "" && b.target.Version != "" && b.target.Version != r.APIVersion {
				return ErrVersions
			}
			if b.target.Version == "" {
				b.target.Version = r.APIVersion
			}
		}
	}
	if b.target.Version == "" {
		b.target.Version = envoyapi.V3
	}
	if b.target.Shape == "" || !slices.Contains(Shapes(), b.target.Shape) {
		return &ShapeError{b.target.Shape}
	}
	return nil
}

// add converts one resource.
func (b *batch) add(r *eds.Resource, e *envelope, format eds.Format) error {
	it := Item{Wrapper: e.wrapper(r)}
	it.Wrapped = r.Response != nil && r.Response.Wrapped
	keepCluster := holdsClusters(b.target.Shape)
	if r.Kind() != eds.KindAssignment && (r.Cluster == nil || !keepCluster) {
		if r.Response != nil && r.Response.Count > 0 && !r.Response.NoBody && r.Cluster == nil {
			b.losses = append(b.losses, Loss{File: r.File, Span: r.Node.Span(), Message: fmt.Sprintf("unsupported resource type %q", r.Response.AnyURL)})
		}
		return nil
	}
	p := b.pruner(format)
	if keepCluster && r.Cluster != nil {
		if b.target.Version != envoyapi.V3 {
			return &TargetError{fmt.Sprintf("%s: cannot convert a Cluster to %s; only assignments can change API version", r.File, b.target.Version)}
		}
		it.Cluster = b.cluster(r, format)
	}
	if r.Kind() == eds.KindAssignment {
		m, err := b.assignment(r, p)
		if err != nil {
			return fmt.Errorf("%s: %q: %w", r.File, r.Name, err)
		}
		it.Assignment = m
	}
	if it.Wrapper != nil {
		p.losses = nil
		p.wrapper(it.Wrapper)
		b.losses = append(b.losses, placed(p.losses, r)...)
	}
	b.items, b.names = append(b.items, it), append(b.names, r.Name)
	return nil
}

func (b *batch) pruner(from eds.Format) *pruner {
	return &pruner{to: b.target.Version, yaml: b.c.Format == eds.YAML && from != eds.YAML, text: isText(b.c.Format) || b.c.Format == eds.TextProto, fromText: from != eds.Binary}
}

// assignment converts the message of a resource.
func (b *batch) assignment(r *eds.Resource, p *pruner) (proto.Message, error) {
	source := proto.Clone(r.Original)
	out := envoyapi.NewAssignment(b.target.Version)
	p.message(source.ProtoReflect(), out.ProtoReflect().Descriptor(), nil)
	b.losses = append(b.losses, placed(append(p.losses, dropped(r)...), r)...)
	if err := envoyapi.Transcode(out, source); err != nil {
		return nil, err
	}
	if err := sameBytes(source, out); err != nil {
		return nil, err
	}
	if v3, isV3 := out.(*endpointv3.ClusterLoadAssignment); isV3 && b.c.Version == envoyapi.V3 {
		out = envoyapi.InlineNamedEndpoints(v3)
	}
	return out, nil
}

// InVersion is an assignment of any version in another, and what that cannot say.
func InVersion(m proto.Message, to envoyapi.APIVersion) (proto.Message, []Loss, error) {
	source, out := proto.Clone(m), envoyapi.NewAssignment(to)
	p := pruner{to: to}
	p.message(source.ProtoReflect(), out.ProtoReflect().Descriptor(), nil)
	if err := envoyapi.Transcode(out, source); err != nil {
		return nil, nil, err
	}
	return out, p.losses, sameBytes(source, out)
}

// sameBytes is the check after a conversion: the versions share numbers and types, so the bytes must be the same.
func sameBytes(source, out proto.Message) error {
	o := proto.MarshalOptions{Deterministic: true}
	before, err := o.Marshal(source)
	if err != nil {
		return err
	}
	after, err := o.Marshal(out)
	if err != nil {
		return err
	}
	if !bytes.Equal(before, after) {
		return errors.New("the converted message differs from the original")
	}
	return nil
}
