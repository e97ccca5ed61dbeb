package impact

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"math"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/document"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/pairing"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/read/envoyjson"
)

var envoyType = regexp.MustCompile(`type\.googleapis\.com/envoy\.`)

// compareUnevaluated reports the changes in files that were not evaluated, and in the resources that were not read. It
// returns the absolute paths of the files in which it found something to compare.
func (c *fileComparer) compareUnevaluated(reported map[string]bool) (map[string]bool, error) {
	compared := map[string]bool{}
	var files, resources [2][]*textPart
	var objects [2][]*meshObject
	for _, p := range c.files.changed {
		isOtherFile := nameOf(p.Old) == nameOf(p.New) && !isConfiguration(p.Old) && !isConfiguration(p.New)
		if isOtherFile && sameFile(c.was, c.now, p) {
			continue // as are most files of a repository
		}

		for i, f := range []*workspace.File{p.Old, p.New} {
			if f == nil {
				continue
			}
			s := []*side{c.was, c.now}[i]
			whole, mesh, err := s.unevaluated(f)
			if err != nil {
				return nil, fmt.Errorf("%s: %w", f.Name, err)
			}
			if len(whole)+len(mesh) > 0 {
				compared[workspace.AbsPath(f.Name)] = true
			}
			if !reported[f.Name] || isConfiguration(f) {
				files[i] = append(files[i], whole...)
			}
			objects[i] = append(objects[i], mesh...)
			if isConfiguration(f) {
				isInOtherRoot := func(t *textPart) bool { return f.LoadsKeysOf(t.File) && s.files[t.File] != nil }
				resources[i] = append(resources[i], slices.DeleteFunc(unreadResources(f), isInOtherRoot)...)
			}
		}
	}

	c.compareMeshObjects(objects[0], objects[1])
	keyOf := func(t *textPart) pairing.Key { return pairing.Key{Name: t.Kind, Owner: t.Owner, File: t.File} }
	for _, p := range pairing.Match(files[0], files[1], keyOf) {
		c.compareTexts(p.Old, p.New)
	}
	for _, p := range pairing.Match(resources[0], resources[1], keyOf) {
		switch was, now := p.Old, p.New; {
		case was == nil || now == nil:
			c.compareTexts(was, now)
		case was.Digest != now.Digest:
			u := uncompared{Field: now.Kind, File: now.File, Line: now.Line}
			if now.Kind == xdsFile {
				u.Text = "changed, but edsctl does not read this list"
			}
			c.add(u.review(cmp.Or(now.Owner, now.File), was.File, now.File))
		}
	}

	for _, name := range c.Submodules {
		u := uncompared{Field: reasonSubmodule, Text: "the submodule changed, and its files are not compared", File: name}
		c.add(u.review(name, name, name))
	}
	return compared, nil
}

// ChangesMeshObjects reports whether the result is about objects of Istio or of a gateway that were not evaluated.
func (r *Result) ChangesMeshObjects() bool {
	return slices.ContainsFunc(r.Changes, func(c diff.Change) bool { return c.Kind == kindFile && c.Field == meshFile })
}

// compareTexts compares two versions of a file, either of which may be nil.
func (c *fileComparer) compareTexts(was, now *textPart) {
	either := cmp.Or(now, was)
	what := cmp.Or(map[string]string{templateFile: "a template", meshFile: "Kubernetes objects"}[either.Kind], "Envoy configuration")
	detail := ", with " + what + " that edsctl did not evaluate"
	u := uncompared{Field: either.Kind, File: either.File, Line: max(either.Line, 1), InOld: now == nil}
	switch {
	case was == nil:
		u.Text = "added" + detail
		c.add(u.review(now.File, "", now.File))
	case now == nil:
		u.Text = "removed" + detail
		c.add(u.review(was.File, was.File, ""))
	case !bytes.Equal(was.Data, now.Data) && was.content() != now.content():
		u.Text = "changed" + detail
		u.Line = firstDifferentLine(was.Data, now.Data)
		u.Summary = summarizeFile(u.Text, was.Data, now.Data, now.Kind == templateFile && hasChangesIn(&c.report, now.File))
		c.add(u.review(now.File, was.File, now.File))
	}
}

// unevaluated returns the parts of a file that can affect Envoy and are not Envoy's own configuration: those that are compared
// as text, and the mesh objects.
func (s Side) unevaluated(f *workspace.File) ([]*textPart, []*meshObject, error) {
	if f.SkipReason == workspace.SkippedProgram {
		return nil, nil, nil
	}
	data, err := s.text(f)
	if err != nil {
		return nil, nil, err
	}

	t := &textPart{File: f.Name, Data: data}
	mayHaveResources := !isConfiguration(f) && f.SkipReason != eds.SkippedReport
	switch {
	case f.Unevaluated() && f.Rendering != nil:
		return renderedTemplate(t)
	case f.Unevaluated(), !isConfiguration(f) && s.feedsTemplate(t):
		t.Kind = templateFile
	case s.Workspace.PartlyTranslated(f):
		t.Kind = meshFile
	case meshAPI.Match(data), f.Rendering != nil && mayHaveResources && envoyType.Match(data):
		content, ok := readMesh(f.Name, data)
		if !ok {
			t.Kind = meshFile
			break
		}

		var texts []*textPart
		if content.quoted != "" {
			texts = append(texts, &textPart{Kind: meshFile, File: f.Name, Data: data, Digest: content.quoted})
		}
		if content.envoy != "" && mayHaveResources {
			texts = append(texts, &textPart{Kind: xdsFile, File: f.Name, Data: data, Digest: content.envoy})
		}
		return texts, content.objects, nil
	case mayHaveResources && envoyType.Match(data):
		t.Kind = xdsFile
	default:
		return nil, nil, nil
	}
	return []*textPart{t}, nil, nil
}

// text returns the content of a file. The workspace does not keep that of skipped files.
func (s Side) text(f *workspace.File) ([]byte, error) {
	if f.Data == nil && f.Rendering != nil {
		return f.Rendering.Data, nil
	}
	if f.Data == nil && f.Skipped && f.SkipReason != workspace.SkippedProgram {
		return s.Tree.ReadFile(context.Background(), f.Name, math.MaxInt)
	}
	return f.Data, nil
}

var valuesReference = regexp.MustCompile(`\.Values((\.\w+)*)`)

// feedsTemplate reports whether a file has values for a Helm chart with Envoy templates. It then sets the digest to that
// of the values which those templates name, so that a new image tag is not taken for a change to Envoy.
func (s Side) feedsTemplate(values *textPart) bool {
	if isValues, _ := path.Match("*values*.y*ml", path.Base(values.File)); !isValues { // the pattern is valid
		return false
	}

	docs, err := document.ParseYAML(values.Data, document.Limits{})
	_, noChart := s.Tree.Stat(path.Join(path.Dir(values.File), "Chart.yaml")) // then it may be given to any chart
	var d envoyjson.Digester
	for _, template := range s.Files {
		if !template.Unevaluated() && s.Workspace.Sampled(template.Name) == nil {
			continue
		}

		own := strings.HasPrefix(template.Name, path.Join(path.Dir(values.File), "templates")+"/")
		if own && err != nil {
			return true
		}
		isOfOtherChart := !own && noChart == nil
		if len(docs) == 0 || isOfOtherChart {
			continue
		}

		for _, match := range valuesReference.FindAllSubmatch(s.source(template.Name), -1) {
			n := envoyjson.Descend(docs[0].Root, strings.FieldsFunc(string(match[1]), func(r rune) bool { return r == '.' })...)
			if n.IsValid() {
				values.Digest += string(match[1]) + d.Digest(n)
			}
		}
	}
	return values.Digest != ""
}

func hasDump(f *workspace.File) bool {
	return slices.ContainsFunc(f.Resources, func(r *eds.Resource) bool { return r.Shape == eds.ShapeConfigDump })
}
