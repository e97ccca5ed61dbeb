// Package undecoded describes the parts of an input that can reach Envoy, but that were not decoded. Nothing is known about
// their effect, so two versions of such a part can only be found equal or different.
package undecoded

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

// Part is a file, or a resource in one, that was not decoded.
type Part struct {
	Kind   string // of the file, or the type of a resource
	Owner  string // the name of a resource
	File   string
	Line   int
	Data   []byte // of a whole file
	Digest string // of all that matters in the part; if it is empty, all of Data does
}

// Content is equal for two versions of a part that mean the same.
func (p *Part) Content() string {
	if p.Digest != "" {
		return p.Digest
	}
	return TextDigest(p.File, p.Data)
}

// TextDigest is equal for two versions of a file that differ only in line endings or, for YAML and JSON, in formatting.
func TextDigest(name string, data []byte) string {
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

// Resources returns the xDS resources in a file, and in those that it references, that the loader passes over. The
// kind of each is its type. A list beside the clusters is one part, of the given kind.
func Resources(f *workspace.File, listKind string) (parts []*Part) {
	var d envoyjson.Digester
	for _, list := range coverage.UnreadLists(f.File) {
		t := &Part{Kind: listKind, Owner: list.Key, File: f.Name, Line: list.Items[0].Span().Start.Line}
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
				if url, _, ok := envoyjson.TypeURL(n); ok && isUnread(url) {
					parts = append(parts, &Part{Kind: envoyapi.MessageName(url), Owner: envoyjson.TextOf(n, "name"), File: file.Name, Line: n.Span().Start.Line, Digest: d.Digest(n)})
				}
			}
		}
	}
	return parts
}

func isUnread(typeURL string) bool {
	_, err := envoyapi.Types.FindMessageByURL(typeURL)
	return err != nil && !strings.Contains(typeURL, "/envoy.api.v2.") ||
		slices.Contains([]string{".Secret", ".Runtime", ".ScopedRouteConfiguration", ".TypedExtensionConfig", ".VirtualHost"}, path.Ext(typeURL))
}

// documentsOf returns the documents of a file, including the embedded ones, and those of the files that it references.
func documentsOf(f *workspace.File) []eds.FollowedFile {
	return append([]eds.FollowedFile{{Name: f.Name, Docs: slices.Concat(f.Docs, f.Embedded)}}, f.FollowedDocs...)
}
