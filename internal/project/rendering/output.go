package rendering

import (
	"errors"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
)

// Output is what one command printed.
type Output struct {
	Name string // as an input, such as render://prod
	Data []byte
	// Environment is the name that the user gave to the command, if any.
	Environment string
	// Namespace is the one that helm was given, into which it installs the objects that name none.
	Namespace string
	// Absent is set if Data is empty because this version cannot be rendered. Excused is the reason, unless that is just
	// that the version lacks the chart or kustomization.
	Absent  bool
	Excused *Error

	err       *Error
	uses      *usage
	parse     sync.Once
	docs      []*document.Document
	syntaxErr error
}

func (o *Output) documents() []*document.Document {
	o.parse.Do(func() { o.docs, o.syntaxErr = k8s.Parse(o.Data, document.Limits{}) })
	return o.docs
}

// SyntaxError returns why the output is not valid YAML, or nil.
func (o *Output) SyntaxError() error {
	o.documents()
	return o.syntaxErr
}

// charts returns the names of the top-level charts in Helm's comments.
func (o *Output) charts() (names []string) {
	for _, doc := range o.documents() {
		if name, _, found := strings.Cut(k8s.HelmSource(doc), "/"); found && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// place returns the name of the output with the template and the object at a line.
func (o *Output) place(line int) string {
	for _, doc := range slices.Backward(o.documents()) {
		if !doc.Root.IsValid() || doc.Root.Span().Start.Line > line {
			continue
		}
		place := o.Name
		if source := k8s.HelmSource(doc); source != "" {
			place += "/" + source
		}
		for _, object := range slices.Backward(k8s.Objects(doc)) {
			if object.Span().Start.Line <= line {
				return place + " (" + object.String() + ")"
			}
		}
		return place
	}
	return o.Name
}

// Outputs are those of all commands for one version of the files.
type Outputs []*Output

// Err joins the failures of the commands.
func (outputs Outputs) Err() error {
	var errs []error
	for _, o := range outputs {
		if o.err != nil {
			errs = append(errs, o.err)
		}
	}
	return errors.Join(errs...)
}

// Names returns the names of the outputs as inputs.
func (outputs Outputs) Names() []string {
	names := make([]string, len(outputs))
	for i, o := range outputs {
		names[i] = o.Name
	}
	return names
}

// Named returns the output with a name, or nil.
func (outputs Outputs) Named(name string) *Output {
	for _, o := range outputs {
		if o.Name == name {
			return o
		}
	}
	return nil
}

// Place returns how to show the file of a line: render://prod/shop/templates/proxy.yaml (ConfigMap envoy). The name of any
// other input is returned as it is.
func (outputs Outputs) Place(file string, line int) string {
	if o := outputs.Named(file); o != nil {
		return o.place(line)
	}
	return file
}

// Use reports whether any of the commands uses a file.
func (outputs Outputs) Use(file string) bool {
	return slices.ContainsFunc(outputs, func(o *Output) bool { return o.uses.has(file) })
}

// Omit reports whether a file is a template of a chart, and none of the outputs has an object from it.
func (outputs Outputs) Omit(file string) bool {
	_, inChart, found := strings.Cut("/"+file, "/templates/")
	if !found || strings.HasPrefix(path.Base(file), "_") {
		return false
	}
	fromHelm := false
	for _, o := range outputs {
		for _, doc := range o.documents() {
			source := k8s.HelmSource(doc)
			if strings.HasSuffix(source, "/templates/"+inChart) && len(k8s.Objects(doc)) > 0 {
				return false
			}
			fromHelm = fromHelm || source != ""
		}
	}
	return fromHelm
}
