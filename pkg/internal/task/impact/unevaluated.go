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
	"github.com/edsctl/edsctl/pkg/internal/base/envoyapi"
	"github.com/edsctl/edsctl/pkg/internal/base/pairing"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/model/coverage"
	"github.com/edsctl/edsctl/pkg/internal/read/envoyjson"
)

var envoyType = regexp.MustCompile(`type\.googleapis\.com/envoy\.`)

// text is a part of the input that can reach Envoy, but that was not decoded.
type text struct {
	kind   string // of the file, or the type of a resource
	owner  string // the name of a resource
	file   string
	line   int
	data   []byte // of a whole file
	digest string
}

// compareUnevaluated reports the changes in files that were not evaluated, and in the resources that were not read. It
// returns the absolute paths of the files in which it found something to compare.
func (c *comparison) compareUnevaluated(changed []filePair, reported map[string]bool) (map[string]bool, error) {
	compared := map[string]bool{}
	var files, resources [2][]*text
	var objects [2][]*meshObject
	for _, p := range changed {
		if c.sameUnevaluated(p) {
			continue
		}
		for i, f := range []*workspace.File{p.Old, p.New} {
			if f == nil {
				continue
			}
			whole, mesh, err := []*side{c.was, c.now}[i].unevaluated(f)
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
			resources[i] = append(resources[i], unreadResources(f)...)
		}
	}
	c.compareMeshObjects(objects[0], objects[1])
	keyOf := func(t *text) pairing.Key { return pairing.Key{Name: t.kind, Owner: t.owner, File: t.file} }
	for _, p := range pairing.Match(files[0], files[1], keyOf) {
		c.compareTexts(p.Old, p.New)
	}
	for _, p := range pairing.Match(resources[0], resources[1], keyOf) {
		switch either := cmp.Or(p.New, p.Old); {
		case p.Old != nil && p.New != nil && p.Old.digest != p.New.digest:
			change := diff.Change{Kind: kindFile, Field: either.kind, Effect: diff.NotComputed, File: either.file, Line: either.line}
			if either.kind == xdsFile {
				change.Text = "changed, but edsctl does not read this list"
			}
			c.add(newResult(cmp.Or(either.owner, either.file), p.Old.file, p.New.file, change))
		case p.Old == nil || p.New == nil:
			c.compareTexts(p.Old, p.New)
		}
	}
	for _, name := range c.Submodules {
		c.add(newResult(name, name, name, diff.Change{
			Kind: kindFile, Field: reasonSubmodule, Text: "the submodule changed, and its files are not compared", Effect: diff.NotComputed, File: name,
		}))
	}
	return compared, nil
}

// sameUnevaluated reports whether a file without Envoy configuration has kept its text, as most in a repository have.
func (c *comparison) sameUnevaluated(p filePair) bool {
	if p.Old == nil || p.New == nil || isConfiguration(p.Old) || isConfiguration(p.New) {
		return false
	}
	return p.Old.Name == p.New.Name && c.sameFile(p)
}

// ChangesMeshObjects reports whether the result is about objects of Istio or of a gateway that were not evaluated.
func (r *Result) ChangesMeshObjects() bool {
	return slices.ContainsFunc(r.Changes, func(c diff.Change) bool { return c.Kind == kindFile && c.Field == meshFile })
}

// compareTexts compares two versions of a file, either of which may be nil.
func (c *comparison) compareTexts(was, now *text) {
	either := cmp.Or(now, was)
	what := cmp.Or(map[string]string{templateFile: "a template", meshFile: "Kubernetes objects"}[either.kind], "Envoy configuration")
	change := diff.Change{Kind: kindFile, Field: either.kind, Effect: diff.NotComputed, File: either.file, Line: max(either.line, 1), InOld: now == nil}
	r := newResult(either.file, cmp.Or(was, &text{}).file, cmp.Or(now, &text{}).file)
	switch {
	case was == nil:
		change.Text = "added"
	case now == nil:
		change.Text = "removed"
	case bytes.Equal(was.data, now.data) || was.content() == now.content():
		return
	default:
		change.Text, change.Line = "changed", firstDifferentLine(was.data, now.data)
	}
	change.Text += ", with " + what + " that edsctl did not evaluate"
	if was != nil && now != nil {
		change.Summary = summarizeFile(change.Text, was.data, now.data, either.kind == templateFile && c.hasChangesIn(now.file))
	}
	r.Changes = []diff.Change{change}
	c.add(r)
}

// unevaluated returns the parts of a file that can affect Envoy and are not Envoy's own configuration: those that are compared
// as text, and the mesh objects.
func (s Side) unevaluated(f *workspace.File) ([]*text, []*meshObject, error) {
	if f.SkipReason == workspace.SkippedProgram {
		return nil, nil, nil
	}
	data, err := s.text(f)
	if err != nil {
		return nil, nil, err
	}
	t := &text{file: f.Name, data: data}
	mayHaveResources := !isConfiguration(f) && f.SkipReason != eds.SkippedReport
	switch {
	case f.Unevaluated() && f.Rendering != nil:
		return renderedTemplate(t)
	case f.Unevaluated(), !isConfiguration(f) && s.feedsTemplate(t):
		t.kind = templateFile
	case s.Workspace.PartlyTranslated(f):
		t.kind = meshFile
	case meshAPI.Match(data), f.Rendering != nil && mayHaveResources && envoyType.Match(data):
		content, ok := readMesh(f.Name, data)
		if !ok {
			t.kind = meshFile
			break
		}
		var texts []*text
		if content.quoted != "" {
			texts = append(texts, &text{kind: meshFile, file: f.Name, data: data, digest: content.quoted})
		}
		if content.envoy != "" && mayHaveResources {
			texts = append(texts, &text{kind: xdsFile, file: f.Name, data: data, digest: content.envoy})
		}
		return texts, content.objects, nil
	case mayHaveResources && envoyType.Match(data):
		t.kind = xdsFile
	default:
		return nil, nil, nil
	}
	return []*text{t}, nil, nil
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
func (s Side) feedsTemplate(values *text) bool {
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
		} else if len(docs) == 0 || !own && noChart == nil {
			continue
		}
		for _, match := range valuesReference.FindAllSubmatch(s.source(template.Name), -1) {
			n := envoyjson.Descend(docs[0].Root, strings.FieldsFunc(string(match[1]), func(r rune) bool { return r == '.' })...)
			if n.IsValid() {
				values.digest += string(match[1]) + d.Digest(n)
			}
		}
	}
	return values.digest != ""
}

// content is equal for two versions of a text that mean the same.
func (t *text) content() string {
	if t.digest != "" {
		return t.digest
	}
	return textDigest(t.file, t.data)
}

// textDigest is equal for two versions of a file that differ only in line endings or, for YAML and JSON, in formatting.
func textDigest(name string, data []byte) string {
	if slices.Contains([]string{".yaml", ".yml", ".json"}, path.Ext(name)) && !bytes.Contains(data, []byte("{{")) && !bytes.Contains(data, []byte("#@")) {
		if docs, err := document.ParseYAML(data, document.Limits{}); err == nil {
			var d envoyjson.Digester
			var digests []string
			for _, doc := range docs {
				digests = append(digests, d.Digest(doc.Root))
			}
			return strings.Join(digests, "")
		}
	}
	return string(bytes.ReplaceAll(data, []byte("\r\n"), []byte("\n")))
}

func isUnread(typeURL string) bool {
	_, err := envoyapi.Types.FindMessageByURL(typeURL)
	return err != nil && !strings.Contains(typeURL, "/envoy.api.v2.") ||
		slices.Contains([]string{".Secret", ".Runtime", ".ScopedRouteConfiguration", ".TypedExtensionConfig", ".VirtualHost"}, path.Ext(typeURL))
}

// unreadResources returns the xDS resources in a file, and in those that it references, that the loader passes over.
func unreadResources(f *workspace.File) (texts []*text) {
	if !isConfiguration(f) {
		return nil
	}
	var d envoyjson.Digester
	for _, list := range coverage.UnreadLists(f.File) {
		t := &text{kind: xdsFile, owner: list.Key, file: f.Name, line: list.Items[0].Span().Start.Line}
		for _, n := range list.Items {
			t.digest += d.Digest(n)
		}
		texts = append(texts, t)
	}
	for _, file := range append([]eds.FollowedFile{{Name: f.Name, Docs: slices.Concat(f.Docs, f.Embedded)}}, f.FollowedDocs...) {
		for _, doc := range file.Docs {
			for _, n := range append(envoyjson.Items(doc.Root), envoyjson.Items(envoyjson.Child(doc.Root, "resources"))...) {
				if wrapped := envoyjson.Child(n, "resource"); wrapped.IsValid() {
					n = wrapped
				}
				if url, _, ok := envoyjson.TypeURL(n); ok && isUnread(url) {
					texts = append(texts, &text{kind: envoyapi.MessageName(url), owner: envoyjson.TextOf(n, "name"), file: file.Name, line: n.Span().Start.Line, digest: d.Digest(n)})
				}
			}
		}
	}
	return texts
}

func hasDump(f *workspace.File) bool {
	return slices.ContainsFunc(f.Resources, func(r *eds.Resource) bool { return r.Shape == eds.ShapeConfigDump })
}
