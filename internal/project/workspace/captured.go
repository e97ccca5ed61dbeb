package workspace

import (
	"bytes"
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/text/capture"
	"github.com/edsctl/edsctl/internal/text/placeholder"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Parse loads the contents of one file, after cleaning captured output and filling in placeholders.
func (w *Workspace) Parse(name string, data []byte, named bool) *File {
	if !named && isGenerator(name) {
		return w.parseGenerator(name, data)
	}
	if !named && w.isUnrelated(name, data) {
		return &File{File: &eds.File{Name: name, Skipped: true, SkipReason: "no Envoy configuration"}, Profile: w.config.ProfileFor(name)}
	}
	cleaned, err := capture.Clean(data, w.config.Input.MaxBytes)
	var f *File
	switch {
	case err != nil && named:
		f = w.failed(name, named, err)
	case len(cleaned.Removed) == 0:
		f = w.withSamples(w.parseText(name, data, named))
	default:
		f = w.parseCaptured(name, data, cleaned, named)
	}
	if mayBeLog(f) {
		f = cmp.Or(w.parseLog(name, data), f)
	}
	f.original = data
	return f
}

// parseCaptured loads cleaned text, unless Envoy would be given the file as it is.
func (w *Workspace) parseCaptured(name string, data []byte, cleaned capture.Result, named bool) *File {
	f := w.parseText(name, cleaned.Text, named)
	extension, removed := strings.ToLower(path.Ext(name)), strings.Join(cleaned.Removed, " and ")
	switch isSource := f.template != nil && f.template.isSource; {
	case removed == capture.Encoding && (isYAML(extension) || isSource):
		return f // Envoy converts YAML in the same way
	case isSource:
		return w.parseText(name, data, named) // its renderer would not clean it
	case removed == capture.Encoding && bytes.HasPrefix(data, []byte("\ufeff")) && slices.ContainsFunc(f.Resources, isAuthored):
		return w.parseText(name, data, named) // json-bom reports it, and --fix removes it
	case !loadedByEnvoy(f.File):
	case slices.Contains([]string{".yaml", ".yml", ".json", ".pb", ".pb_text", ".conf"}, extension):
		f = w.ParseVerbatim(name, data, true) // the cleaned text has shown that it is Envoy's
		f.Named = named
		for _, r := range f.Resources {
			if len(r.Problems) > 0 && !r.Node.IsValid() && r.Problems[0].Rule != "json-bom" {
				r.Problems[0].Message += "; the file has " + removed
			}
		}
		return f
	default:
		f.notes = diag.Notes{{Code: "ignored-text", File: name, Text: "ignored " + removed + "; Envoy would not"}}
	}
	ignoreExtension(f.File)
	return f
}

// isAuthored reports whether a resource is in a file that people maintain, as opposed to the output of a command.
func isAuthored(r *eds.Resource) bool {
	return !r.Embedded && r.Shape != eds.ShapeConfigDump && !r.Shape.ListsHosts()
}

func isYAML(extension string) bool { return extension == ".yaml" || extension == ".yml" }

// loadedByEnvoy reports whether a file has a form that Envoy reads from disk, as opposed to a dump or a Kubernetes object.
func loadedByEnvoy(f *eds.File) bool {
	isFile := func(r *eds.Resource) bool {
		return !r.Embedded && slices.Contains([]eds.Shape{eds.ShapeBootstrap, eds.ShapeResponse, eds.ShapeCDS}, r.Shape) &&
			slices.Contains([]eds.Source{eds.FromBootstrap, eds.FromFile, eds.FromCDS}, r.Source)
	}
	return slices.ContainsFunc(f.Own(), func(r *eds.Resource) bool { return isFile(r) && (r.Node.IsValid() || !r.Absent) }) ||
		slices.ContainsFunc(f.Configs, func(c *eds.Config) bool { return !c.Unchecked && isFile(c.Entry) })
}

// ignoreExtension drops the problems about the extension of a file that Envoy will get under another name.
func ignoreExtension(f *eds.File) {
	for _, r := range f.Own() {
		r.Around = slices.DeleteFunc(slices.Clone(r.Around), func(p diag.Problem) bool { return p.Rule == "file-extension-mismatch" })
	}
}

// Verbatim returns a file as it is on disk, for commands that write it back. A template's source is skipped unless the user
// named it.
func (w *Workspace) Verbatim(f *File) *File {
	f = f.WithAllKeys()
	switch {
	case f.Log != nil:
		return w.failed(f.Name, f.Named, errLog)
	case f.Err != nil || f.original == nil:
		return f
	case !f.Named && f.template != nil && f.template.isSource:
		return &File{File: &eds.File{Name: f.Name, Skipped: true, SkipReason: "template"}, Data: f.original, Profile: f.Profile}
	case !f.unparsed && slices.Equal(f.Data, f.original):
		return f
	}
	return w.ParseVerbatim(f.Name, f.original, f.Named)
}

// prepare cleans and fills in a file for a caller with a loader of its own. Damaged data is left for that loader to report.
func (w *Workspace) prepare(name string, data []byte) []byte {
	cleaned, _ := capture.Clean(data, w.config.Input.MaxBytes)
	_, isSource := placeholder.RenderedName(name)
	return w.substitute(name, cleaned.Text, isSource).Text
}
