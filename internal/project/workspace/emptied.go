package workspace

import (
	"bytes"
	"os"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/project/kustomize"
	"github.com/edsctl/edsctl/internal/text/plaintext"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// This file finds the files that have lost their content, although nothing names or loads them. Those have an error of their own.

const ruleEmptied = "file-empty"

// isBlank reports whether a text has only white space, comments and the separators of documents.
func isBlank(text []byte) bool {
	for line := range bytes.Lines(plaintext.UTF8(text)) {
		if line = bytes.TrimSpace(line); len(line) > 0 && line[0] != '#' && string(line) != "---" {
			return false
		}
	}
	return true
}

// skipOutput leaves out the file that the shell has just created for standard output.
func (w *Workspace) skipOutput(files []*File) {
	if w.config.Output == nil || len(files) < 2 {
		return
	}
	for _, f := range files {
		if !f.isBlank || f.Referenced {
			continue
		}
		if info, err := w.config.Input.Tree.Stat(f.Name); err == nil && os.SameFile(info, w.config.Output) {
			f.File, f.isBlank = &eds.File{Name: f.Name, Skipped: true, SkipReason: eds.SkippedReport}, false
		}
	}
}

// emptiedFiles returns the findings of the blank files that are among nothing but Envoy's resources, in a directory or in a
// configMapGenerator.
func (w *Workspace) emptiedFiles(files []*File, kustomizations *kustomize.Reader) map[*File][]diag.Finding {
	emptied := map[*File][]diag.Finding{}
	if !slices.ContainsFunc(files, func(f *File) bool { return f.isBlank }) {
		return emptied
	}

	byName := map[string]*File{}
	for _, f := range files {
		byName[w.scope.RealPath(f.Name)] = f
	}
	for _, d := range w.directoriesOf(files) {
		if slices.ContainsFunc(d.files, func(f *File) bool { return f.isBlank }) && d.isComplete(w.config.Input.Tree) {
			w.addEmptied(emptied, d.files, "in its directory")
		}
		for _, names := range kustomizations.ConfigMapFiles(d.path) {
			if group := grouping.Map(names, func(name string) *File { return byName[name] }); !slices.Contains(group, nil) {
				w.addEmptied(emptied, group, "of its configMapGenerator")
			}
		}
	}
	return emptied
}

func (w *Workspace) addEmptied(emptied map[*File][]diag.Finding, group []*File, where string) {
	group = slices.DeleteFunc(slices.Clone(group), func(f *File) bool { return !isYAMLOrJSON(f.Name) || f.SkipReason == eds.SkippedReport })
	others := slices.DeleteFunc(slices.Clone(group), func(f *File) bool { return f.isBlank })
	if len(others) == 0 || slices.ContainsFunc(others, func(f *File) bool { return !f.holdsResources() }) {
		return
	}

	// Envoy would not read the file if it is deployed like the others.
	mayBeUnused := !slices.ContainsFunc(others, func(f *File) bool { return !f.isLoaded() && len(f.Bootstraps()) == 0 })
	for _, f := range group {
		if !f.isBlank || f.Named || f.isLoaded() {
			continue
		}
		if loss := w.lossOf(f); loss != "" {
			emptied[f] = emptiedFindings(f, "the file is "+loss+", and all other YAML and JSON files "+where+" are Envoy resources", mayBeUnused)
		}
	}
}

// holdsResources reports whether a file is Envoy's, as opposed to another kind of document that may embed such a text. Linking
// leaves a file of clusters without content if they all have assignments elsewhere.
func (f *File) holdsResources() bool {
	return (hasContent(f.File) || len(f.Docs) > 0 && !f.Skipped) && len(f.Embedded) == 0
}

func (f *File) isLoaded() bool { return f.Referenced || f.isLoadedByNeighbour() }

var commentSign = lazy.Regexp(`(?m)^([ \t]*)#+ ?`)

// lossOf says what has become of a blank file. It returns "" for one with only a remark, which never held a resource.
func (w *Workspace) lossOf(f *File) string {
	text, err := w.readRegular(f.Name)
	switch {
	case err != nil:
		return ""
	case !bytes.Contains(text, []byte("#")):
		return "empty"
	case hasContent(w.ParseVerbatim(f.Name, commentSign().ReplaceAll(text, []byte("$1")), false).File):
		return "commented out"
	}
	return ""
}

// emptiedFindings belong to no verdict, because no client is known to read the file.
func emptiedFindings(f *File, message string, mayBeUnused bool) []diag.Finding {
	entry := eds.AbsentResource(f.Name, diag.Problem{Rule: ruleEmptied, Message: message, Hint: "restore its content, or delete it"})
	findings := validate.Run([]*eds.Resource{entry}, f.Profile.Validation).Findings
	for i := range findings {
		findings[i].ResourceIndex = -1
		if _, isSet := f.Profile.Validation.RuleLevels[ruleEmptied]; !isSet && mayBeUnused {
			findings[i].Severity = diag.Warning
		}
	}
	return findings
}
