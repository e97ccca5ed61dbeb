package k8s

import (
	"bytes"

	"github.com/edsctl/edsctl/internal/text/document"
)

// HelmSource returns the template that Helm names above a document, such as "shop/templates/service.yaml", or "".
func HelmSource(doc *document.Document) string {
	for start, end := range doc.Comments() {
		if source, ok := bytes.CutPrefix(doc.Source()[start:end], []byte("# Source: ")); ok {
			return string(bytes.TrimSpace(source))
		}
	}
	return ""
}
