package k8s

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/text/document"
)

// This file does the part of the API server's work on Gateway API objects that controllers rely on.

// WithGatewayDefaults returns the spec of an object of Gateway API, in JSON, with the defaults of its CRD.
func WithGatewayDefaults(kind string, written json.RawMessage) json.RawMessage {
	var spec map[string]any
	if json.Unmarshal(written, &spec) != nil || spec == nil {
		return written
	}
	for _, listener := range mappings(spec["listeners"]) {
		if tls, ok := listener["tls"].(map[string]any); ok {
			setDefault(tls, "mode", "Terminate")
		}
	}
	var rules []map[string]any
	if kind == "HTTPRoute" {
		setDefault(spec, "rules", []any{map[string]any{}})
		rules = mappings(spec["rules"])
	}
	for _, rule := range rules {
		setDefault(rule, "matches", []any{map[string]any{}})
		for _, match := range mappings(rule["matches"]) {
			setDefault(match, "path", map[string]any{"type": "PathPrefix", "value": "/"})
		}
		for _, filter := range mappings(rule["filters"]) {
			if redirect, ok := filter["requestRedirect"].(map[string]any); ok {
				setDefault(redirect, "statusCode", 302)
			}
		}
	}
	data, _ := json.Marshal(spec) // it was JSON before
	return data
}

func setDefault(m map[string]any, key string, value any) {
	if m[key] == nil {
		m[key] = value
	}
}

// mappings returns the items of a list that are mappings.
func mappings(list any) []map[string]any {
	items, _ := list.([]any)
	var out []map[string]any
	for _, item := range items {
		if m, ok := item.(map[string]any); ok {
			out = append(out, m)
		}
	}
	return out
}

// IncompleteFilter returns the type of the first filter or path modifier of a route that lacks the field with its settings.
func (o Object) IncompleteFilter() (at document.Node, reason string) {
	Walk(Child(o.Node, "spec"), func(f Field) {
		var parts []document.Node
		switch f.Key.Text() {
		case "filters":
			parts = Items(f.Value)
		case "urlRewrite", "requestRedirect":
			parts = append(parts, Child(f.Value, "path"))
		}
		for _, part := range parts {
			kind := Child(part, "type")
			hasSettings := func(f Field) bool {
				return strings.EqualFold(f.Key.Text(), kind.Text()) && Child(part, f.Key.Text()).IsValid()
			}
			if reason == "" && kind.Text() != "" && !slices.ContainsFunc(Fields(part), hasSettings) {
				at = kind
				reason = fmt.Sprintf("type %s needs the field %s", kind.Text(), fieldFor(kind.Text()))
			}
		}
	})
	return at, reason
}

// fieldFor returns the name of the field that belongs to a type, such as urlRewrite for URLRewrite.
func fieldFor(kind string) string {
	capitals := len(kind) - len(strings.TrimLeft(kind, "ABCDEFGHIJKLMNOPQRSTUVWXYZ"))
	if capitals > 1 && capitals < len(kind) { // the last one starts the next word
		capitals--
	}
	return strings.ToLower(kind[:capitals]) + kind[capitals:]
}
