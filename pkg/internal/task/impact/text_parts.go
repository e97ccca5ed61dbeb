package impact

import (
	"bytes"
	"path"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/document"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/envoyapi"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/model/coverage"
	"github.com/edsctl/edsctl/pkg/internal/read/envoyjson"
)

// textPart is a file, or a resource in one, that can reach Envoy but was not decoded. Two versions of it can only be found
// equal or different.
type textPart struct {
	Kind   string // of the file, or the type of a resource
	Owner  string // the name of a resource
	File   string
	Line   int
	Data   []byte // of a whole file
	Digest string // of all that matters in the part; if it is empty, all of Data does
}

// content is equal for two versions of a part that mean the same.
func (p *textPart) content() string {
	if p.Digest != "" {
		return p.Digest
	}
	return textDigest(p.File, p.Data)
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
		t := &textPart{Kind: xdsFile, Owner: list.Key, File: f.Name, Line: list.Items[0].Span().Start.Line}
		for _, n := range list.Items {
			t.Digest += d.Digest(n)
		}
		parts = append(parts, t)
	}
	for _, file := range documentsOf(f) {
		for _, doc := range file.Docs {
			for _, n := range append(envoyjson.Items(doc.Root), envoyjson.Items(envoyjson.Child(doc.Root, "resources"))...) {
				if wrapped := envoyjson.Child(n, "resource"); wrapped.IsValid() {
					n = wrapped
				}
				if url, _, ok := envoyjson.TypeURL(n); ok && isUnreadType(url) {
					parts = append(parts, &textPart{Kind: envoyapi.MessageName(url), Owner: envoyjson.TextOf(n, "name"), File: file.Name, Line: n.Span().Start.Line, Digest: d.Digest(n)})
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

// documentsOf returns the documents of a file, including the embedded ones, and those of the files that it references.
func documentsOf(f *workspace.File) []eds.FollowedFile {
	return append([]eds.FollowedFile{{Name: f.Name, Docs: slices.Concat(f.Docs, f.Embedded)}}, f.FollowedDocs...)
}
