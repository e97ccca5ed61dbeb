package envoyjson

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/text/document"
)

// Digester computes digests of values that do not depend on the order of keys. It visits each node once, however many
// aliases lead to it. The zero value is ready to use.
type Digester struct{ known map[document.Node]string }

// Digest is equal for two values with the same content.
func (d *Digester) Digest(n document.Node) string {
	n = n.Target()
	if n.Kind() == document.Scalar {
		return sum(n.Text())
	}
	if digest, ok := d.known[n]; ok {
		return digest
	}
	if d.known == nil {
		d.known = map[document.Node]string{}
	}
	d.known[n] = "" // ends a cycle
	var parts []string
	for child := n.First(); child.IsValid(); child = child.Next() {
		part := d.Digest(child)
		if n.Kind() == document.Mapping {
			child = child.Next()
			part += d.Digest(child)
		}
		parts = append(parts, part)
	}
	if n.Kind() == document.Mapping {
		slices.Sort(parts)
	}
	d.known[n] = sum(fmt.Sprint(n.Kind(), parts))
	return d.known[n]
}

func sum(text string) string {
	digest := sha256.Sum256([]byte(text))
	return string(digest[:])
}
