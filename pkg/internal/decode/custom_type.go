package decode

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/document"
	"github.com/edsctl/edsctl/pkg/internal/envoyapi"
	"github.com/edsctl/edsctl/pkg/internal/envoyjson"
)

// CustomType is the rule of a type that only a custom build of Envoy can have. It is not in the registry: validation either
// drops the problem or reports it as an unknown type, depending on the build.
const CustomType = "custom-type"

// CustomTypeProblem completes a problem with the description of a third-party type.
func CustomTypeProblem(p diag.Problem, name string) diag.Problem {
	p.Rule, p.Type = CustomType, name
	p.Message = fmt.Sprintf("type %q is unknown to the stock Envoy, which cannot load the file", name)
	p.Hint = "if your build of Envoy has this type, list it under flags.custom-type in .edsctl.yaml"
	return p
}

// checkCustomType adds a problem for a third-party type, and reports whether url names one.
func (d *Decoder) checkCustomType(url string, at document.Node) bool {
	name := envoyapi.MessageName(url)
	if d.IsCustomType == nil || strings.LastIndexByte(url, '/') <= 0 || envoyapi.UnknownTypeReason(name, d.EnvoyVersion) == "" || !d.IsCustomType(name) {
		return false
	}
	p := diag.Problem{Path: d.path(), Span: at.Span(), Envoy: diag.Override{Stage: "00c-json", Message: d.missingTypeText(url)}}
	d.add(CustomTypeProblem(p, name))
	return true
}

func (d *Decoder) missingTypeText(url string) string {
	return d.parseText(fmt.Sprintf("could not find @type '%s'", url))
}

// digestValue writes the value of an Any whose type is unknown, as a message with one field: a digest of the content. That
// cannot be sent to Envoy, but it lets a comparison notice that the content changed.
func (d *Decoder) digestValue(n document.Node) {
	sum := digests{}.of(n, 0)
	d.out = protowire.AppendTag(d.out, 2, protowire.BytesType)
	d.out = protowire.AppendBytes(d.out, protowire.AppendString(protowire.AppendTag(nil, 1, protowire.BytesType), sum))
}

// digests remembers the nodes that were visited, because YAML aliases can repeat one exponentially often.
type digests map[document.Node]string

// of ignores the syntax, the order of keys and which spelling of a field's name is used.
func (seen digests) of(n document.Node, depth int) string {
	n = n.Target()
	if sum, ok := seen[n]; ok || depth > jsonDepthLimit {
		return sum
	}
	seen[n] = ""
	var parts []string
	switch n.Kind() {
	case document.Mapping:
		for k := n.First(); k.IsValid(); k = k.Next().Next() {
			key, _ := envoyjson.KeyText(k)
			parts = append(parts, strings.ToLower(strings.ReplaceAll(key, "_", ""))+":"+seen.of(k.Next(), depth+1))
		}
		slices.Sort(parts)
	case document.Sequence:
		for item := n.First(); item.IsValid(); item = item.Next() {
			parts = append(parts, seen.of(item, depth+1))
		}
	default:
		parts = []string{envoyjson.ValueOf(n).Text}
	}
	seen[n] = fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%q", parts)))
	return seen[n]
}
