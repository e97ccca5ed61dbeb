package author

import (
	"bytes"
	"slices"
	"strings"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/literal"
	"github.com/edsctl/edsctl/internal/text/textedit"
	"github.com/edsctl/edsctl/pkg/diag"
)

// This file has the fixes that add or move whole messages.

// wrap makes the message of a document the only resource of a response, if it has the type that the file must hold. The text
// is only indented, so that its comments and layout stay.
func (f *fixer) wrap(p diag.Problem) []document.Patch {
	doc := f.root.Document()
	isWanted := envoyapi.MessageName(p.Replacement) == string(proto.MessageName(f.message))
	if !isWanted || f.root != doc.Root || f.root.Anchor() != "" {
		return nil
	}

	start, end := f.root.Offsets()
	text := string(doc.Source()[start:end])
	if f.root.Style() == document.Block {
		return textedit.ReplaceText(f.root, blockResponse(f.root, text, p.Replacement))
	}
	return textedit.ReplaceText(f.root, flowResponse(f.root, text, p.Replacement))
}

// blockResponse returns a response around the text of a resource in YAML's block style.
func blockResponse(resource document.Node, text, typeURL string) string {
	newline := "\n"
	if bytes.Contains(resource.Document().Source(), []byte("\r\n")) {
		newline = "\r\n"
	}
	margin := newline + strings.Repeat(" ", resource.Span().Start.Column-1)

	head := "resources:" + margin + "- "
	if _, hasType := textedit.FindEntry(resource, "@type"); !hasType {
		head += `"@type": ` + typeURL + margin + "  "
	}
	return head + indentRest(text, "  ")
}

// flowResponse returns a response around the text of a resource in braces.
func flowResponse(resource document.Node, text, typeURL string) string {
	if _, hasType := textedit.FindEntry(resource, "@type"); !hasType {
		start, _ := resource.Offsets()
		firstKey, _ := resource.First().FullOffsets()
		text = `{` + leadingSpace(text[1:firstKey-start]) + `"@type": ` + textedit.Quote(typeURL) + "," + text[1:]
	}
	return `{"resources": [` + text + "]}"
}

// indentRest indents the lines of a text after the first, unless they are empty.
func indentRest(text, indent string) string {
	lines := strings.SplitAfter(text, "\n")
	for i, line := range lines {
		if i > 0 && strings.TrimRight(line, "\r\n") != "" {
			lines[i] = indent + line
		}
	}
	return strings.Join(lines, "")
}

func leadingSpace(text string) string { return text[:len(text)-len(strings.TrimLeft(text, " \t\r\n"))] }

// namedEndpoints replaces every endpoint_name by its definition, and removes that unless it has comments.
func (f *fixer) namedEndpoints(diag.Problem) []document.Patch {
	before, isAssignment := f.message.(*endpointv3.ClusterLoadAssignment)
	definitions, parent, found := f.Lookup(diag.Path{}.Field("named_endpoints"))
	if !isAssignment || !found {
		return nil
	}

	after := envoyapi.InlineNamedEndpoints(before)
	var patches []document.Patch
	for i, g := range after.GetEndpoints() {
		for j, e := range g.GetLbEndpoints() {
			reference, _, isNamed := f.Lookup(lbEndpointPath(i, j).Field("endpoint_name"))
			if !isNamed || e.GetEndpoint() == nil {
				continue
			}
			inlined := f.inlineEndpoint(reference, e.GetEndpoint())
			if inlined == nil {
				return nil
			}
			patches = append(patches, inlined...)
		}
	}

	if len(after.GetNamedEndpoints()) == 0 {
		patches = append(patches, f.RemoveEntry(parent, definitions)...)
	}
	return patches
}

// inlineEndpoint replaces one endpoint_name by its definition. It returns nil if that cannot be written there.
func (f *fixer) inlineEndpoint(reference textedit.Entry, definition *endpointv3.Endpoint) []document.Patch {
	value, err := literal.FromMessage(definition)
	if err != nil {
		return nil
	}
	replaced := f.ReplaceScalar(reference.Value, value)
	if replaced == nil {
		return nil
	}
	return append(f.RenameKey(reference.Key, "endpoint"), replaced...)
}

// typedConfig gives a filter the type that its name stands for, unless the filter has settings in another form.
func (f *fixer) typedConfig(p diag.Problem) []document.Patch {
	filter, _, found := f.Lookup(p.Path)
	if !found {
		return nil
	}
	var changes textedit.Changes
	for _, entry := range textedit.Entries(filter.Value.Target()) {
		key := entry.Key.Target().Text()
		isEmpty := entry.Value.Target().Kind() == document.Mapping && !entry.Value.Target().First().IsValid()
		switch {
		case key == "name" || key == "disabled":
		case !isEmpty || !slices.Contains([]string{"config", "typed_config", "typedConfig"}, key):
			return nil
		case key == "config": // of the v2 API
			changes.Set(p.Path.Field(key), nil)
		}
	}
	changes.Set(p.Path.Field("typed_config.@type"), literal.String(p.Replacement))
	patches, err := changes.Patches(f.root)
	if err != nil {
		return nil
	}
	return patches
}
