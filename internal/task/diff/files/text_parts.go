package files

import (
	"bytes"
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/internal/text/placeholder"
	"github.com/edsctl/edsctl/internal/text/skim"
)

// textPart is a file, or a resource in one, that can reach Envoy but was not decoded. Two versions of it can only be found
// equal or different.
type textPart struct {
	kind   string // of the file, or the type of a resource
	owner  string // the name of a resource
	file   string
	line   int
	data   []byte // of a whole file
	digest string // of all that matters in the part; if it is empty, all of Data does
}

// content is equal for two versions of a part that mean the same.
func (p *textPart) content() string {
	if p.digest != "" {
		return p.digest
	}
	return textDigest(p.file, p.data)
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

// unreadResources returns the xDS resources in a file, and in those that it references, that the loader passes over. The
// kind of each is its type. A list beside the clusters is one part.
func unreadResources(f *workspace.File) (parts []*textPart) {
	var d envoyjson.Digester
	for _, list := range coverage.UnreadLists(f.File) {
		t := &textPart{kind: result.ReasonUnreadResource, owner: list.Key, file: f.Name, line: list.Items[0].Span().Start.Line}
		for _, n := range list.Items {
			t.digest += d.Digest(n)
		}
		parts = append(parts, t)
	}
	for _, file := range side.DocumentsOf(f) {
		for _, doc := range file.Docs {
			for _, n := range append(envoyjson.Items(doc.Root), envoyjson.Items(envoyjson.Child(doc.Root, "resources"))...) {
				if wrapped := envoyjson.Child(n, "resource"); wrapped.IsValid() {
					n = wrapped
				}
				if url, _, ok := envoyjson.TypeURL(n); ok && isUnreadType(url) {
					parts = append(parts, &textPart{
						kind: envoyapi.MessageName(url), owner: envoyjson.TextOf(n, "name"), file: file.Name,
						line: n.Span().Start.Line, digest: d.Digest(n),
					})
				}
			}
		}
	}
	return parts
}

func isUnreadType(typeURL string) bool {
	_, err := envoyapi.Types.FindMessageByURL(typeURL)
	isUnknown := err != nil && !strings.Contains(typeURL, "/envoy.api.v2.")
	unread := []string{".Secret", ".Runtime", ".ScopedRouteConfiguration", ".TypedExtensionConfig", ".VirtualHost"}
	return isUnknown || slices.Contains(unread, path.Ext(typeURL))
}

// renderedTemplate handles an output that still has placeholders, which a container fills in when it starts. Only the objects
// with Envoy's configuration and the variables that they name are compared, so that a new image does not count.
func renderedTemplate(t *textPart) ([]*textPart, []*meshObject, error) {
	t.kind = result.ReasonTemplate
	content, ok := readMesh(t.file, t.data)
	if !ok {
		return []*textPart{t}, nil, nil
	}

	docs, _ := k8s.Parse(t.data, document.Limits{}) // readMesh has parsed it
	var d envoyjson.Digester
	var digests []string
	variables := map[string]bool{}
	objects := k8s.Objects(docs...)
	for _, o := range objects {
		if source := sourceOf(o.Node); !isMeshObject(o) && skim.MentionsEnvoy(source) {
			for _, key := range []string{"data", "stringData", "spec"} {
				digests = append(digests, d.Digest(k8s.Child(o.Node, key)))
			}
			t.line = cmp.Or(t.line, o.Span().Start.Line)
			for _, mark := range placeholder.FindInTemplate(source) {
				variables[mark.Name] = true
			}
		}
	}

	delete(variables, "")
	for _, o := range objects {
		for _, n := range definitions(o.Node, variables) {
			digests = append(digests, d.Digest(n))
		}
	}

	if len(digests) > 0 {
		t.digest = strings.Join(digests, "") + content.quoted
	}
	return []*textPart{t}, content.objects, nil
}

// definitions returns the environment variables and the keys of ConfigMaps and Secrets that have one of some names.
func definitions(n document.Node, names map[string]bool) (found []document.Node) {
	if names[k8s.Text(n, "name")] {
		return []document.Node{n}
	}
	for _, f := range k8s.Fields(n) {
		if names[f.Key.Text()] {
			found = append(found, f.Value)
		}
		found = append(found, definitions(f.Value, names)...)
	}
	for _, item := range k8s.Items(n) {
		found = append(found, definitions(item, names)...)
	}
	return found
}
