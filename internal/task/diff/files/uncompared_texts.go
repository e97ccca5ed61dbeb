package files

import (
	"bytes"
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/base/pairing"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
	"github.com/edsctl/edsctl/pkg/eds"
)

var envoyType = lazy.Regexp(`type\.googleapis\.com/envoy\.`)

// compareUnevaluated reports the changes in files that were not evaluated, and in the resources that were not read. It
// returns the absolute paths of the files in which it found something to compare.
func (c *Comparer) compareUnevaluated(reported map[string]bool) (map[string]bool, error) {
	compared := map[string]bool{}
	var files, resources [2][]*textPart
	var objects [2][]*meshObject
	for _, p := range c.Files.Changed {
		isOtherFile := side.FileName(p.Old) == side.FileName(p.New) && !p.Old.IsConfiguration() && !p.New.IsConfiguration()
		if isOtherFile && sameFile(c.Old, c.New, p) {
			continue // as are most files of a repository
		}

		for i, f := range []*workspace.File{p.Old, p.New} {
			if f == nil {
				continue
			}
			s := []*side.Index{c.Old, c.New}[i]
			whole, mesh, err := unevaluatedParts(s.Side, f)
			if err != nil {
				return nil, fmt.Errorf("%s: %w", f.Name, err)
			}
			if len(whole)+len(mesh) > 0 {
				compared[workspace.AbsPath(f.Name)] = true
			}
			if !reported[f.Name] || f.IsConfiguration() {
				files[i] = append(files[i], whole...)
			}
			objects[i] = append(objects[i], mesh...)
			if f.IsConfiguration() {
				isInOtherRoot := func(t *textPart) bool { return f.LoadsKeysOf(t.file) && s.RootNamed[t.file] != nil }
				resources[i] = append(resources[i], slices.DeleteFunc(unreadResources(f), isInOtherRoot)...)
			}
		}
	}

	c.compareMeshObjects(objects[0], objects[1])
	keyOf := func(t *textPart) pairing.Key { return pairing.Key{Name: t.kind, Owner: t.owner, File: t.file} }
	for _, p := range pairing.Match(files[0], files[1], keyOf) {
		c.compareTexts(p.Old, p.New)
	}
	for _, p := range pairing.Match(resources[0], resources[1], keyOf) {
		switch was, now := p.Old, p.New; {
		case was == nil || now == nil:
			c.compareTexts(was, now)
		case was.digest != now.digest:
			u := result.Uncompared{Field: now.kind, File: now.file, Line: now.line}
			if now.kind == result.ReasonUnreadResource {
				u.Text = "changed, but edsctl does not read this list"
			}
			c.Add(u.Review(cmp.Or(now.owner, now.file), was.file, now.file))
		}
	}

	for _, name := range c.Submodules {
		u := result.Uncompared{Field: result.ReasonSubmodule, Text: "the submodule changed, and its files are not compared", File: name}
		c.Add(u.Review(name, name, name))
	}
	return compared, nil
}

// compareTexts compares two versions of a file, either of which may be nil.
func (c *Comparer) compareTexts(was, now *textPart) {
	either := cmp.Or(now, was)
	contents := map[string]string{result.ReasonTemplate: "a template", result.ReasonMeshObject: "Kubernetes objects"}
	what := cmp.Or(contents[either.kind], "Envoy configuration")
	detail := ", with " + what + " that edsctl did not evaluate"
	u := result.Uncompared{Field: either.kind, File: either.file, Line: max(either.line, 1), InOld: now == nil}
	switch {
	case was == nil:
		u.Text = "added" + detail
		c.addUnevaluated(u.Review(now.file, "", now.file))
	case now == nil:
		u.Text = "removed" + detail
		c.addUnevaluated(u.Review(was.file, was.file, ""))
	case !bytes.Equal(was.data, now.data) && was.content() != now.content():
		u.Text = "changed" + detail
		u.Line = firstDifferentLine(was.data, now.data)
		u.Summary = summarizeFile(u.Text, was.data, now.data, now.kind == result.ReasonTemplate && hasChangesIn(&c.Report, now.file))
		c.addUnevaluated(u.Review(now.file, was.file, now.file))
	}
}

// unevaluatedParts returns the parts of a file that can affect Envoy and are not Envoy's own configuration: those that are compared
// as text, and the mesh objects.
func unevaluatedParts(s side.Side, f *workspace.File) ([]*textPart, []*meshObject, error) {
	if f.SkipReason == workspace.SkippedProgram {
		return nil, nil, nil
	}
	data, err := s.ReadText(f)
	if err != nil {
		return nil, nil, err
	}

	t := &textPart{file: f.Name, data: data}
	mayHaveResources := !f.IsConfiguration() && f.SkipReason != eds.SkippedReport && f.SkipReason != workspace.SkippedBuilt
	switch {
	case hasOnlyComments(data):
		return nil, nil, nil
	case f.Unevaluated() && f.Rendering != nil:
		return renderedTemplate(t)
	case f.Unevaluated(), !f.IsConfiguration() && feedsTemplate(s, t):
		t.kind = result.ReasonTemplate
	case s.Workspace.PartlyTranslated(f):
		t.kind = result.ReasonMeshObject
	case mentionsMesh(data), f.Rendering != nil && mayHaveResources && envoyType().Match(data):
		content, ok := readMesh(f.Name, data)
		if !ok {
			t.kind = result.ReasonMeshObject
			break
		}

		var texts []*textPart
		if content.quoted != "" {
			texts = append(texts, &textPart{kind: result.ReasonMeshObject, file: f.Name, data: data, digest: content.quoted})
		}
		if content.envoy != "" && mayHaveResources {
			texts = append(texts, &textPart{kind: result.ReasonUnreadResource, file: f.Name, data: data, digest: content.envoy})
		}
		return texts, content.objects, nil
	case mayHaveResources && envoyType().Match(data):
		t.kind = result.ReasonUnreadResource
	default:
		return nil, nil, nil
	}
	return []*textPart{t}, nil, nil
}

var valuesReference = lazy.Regexp(`\.Values((\.\w+)*)`)

// feedsTemplate reports whether a file has values for a Helm chart with Envoy templates. It then sets the digest to that
// of the values which those templates name, so that a new image tag is not taken for a change to Envoy.
func feedsTemplate(s side.Side, values *textPart) bool {
	if isValues, _ := path.Match("*values*.y*ml", path.Base(values.file)); !isValues { // the pattern is valid
		return false
	}

	docs, err := document.ParseYAML(values.data, document.Limits{})
	_, noChart := s.Tree.Stat(path.Join(path.Dir(values.file), "Chart.yaml")) // then it may be given to any chart
	var d envoyjson.Digester
	for _, template := range s.Files {
		if !template.Unevaluated() && s.Workspace.Sampled(template.Name) == nil {
			continue
		}

		own := strings.HasPrefix(template.Name, path.Join(path.Dir(values.file), "templates")+"/")
		if own && err != nil {
			return true
		}
		isOfOtherChart := !own && noChart == nil
		if len(docs) == 0 || isOfOtherChart {
			continue
		}

		for _, match := range valuesReference().FindAllSubmatch(s.TemplateText(template.Name), -1) {
			n := envoyjson.Descend(docs[0].Root, strings.FieldsFunc(string(match[1]), func(r rune) bool { return r == '.' })...)
			if n.IsValid() {
				values.digest += string(match[1]) + d.Digest(n)
			}
		}
	}
	return values.digest != ""
}

// HasConfiguration reports whether a side has anything for Envoy, even if it is empty, broken or not evaluated.
func HasConfiguration(s side.Side) bool {
	return slices.ContainsFunc(s.Files, func(f *workspace.File) bool {
		texts, objects, _ := unevaluatedParts(s, f) // the comparison reports the error
		isForEnvoy := func(r *eds.Resource) bool { return r.Kind() != eds.KindEmpty || r.Response != nil }
		return len(texts)+len(objects)+len(f.Configs) > 0 || slices.ContainsFunc(f.Resources, isForEnvoy)
	})
}
