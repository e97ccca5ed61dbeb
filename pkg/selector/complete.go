package selector

import (
	"slices"
	"strings"
	"unicode"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/text/redact"
)

// Complete returns the ways to finish the last term of a selector with what the assignments contain, in sorted order.
// Each begins with prefix, and one that ends in "=" still needs its value.
func Complete(prefix string, assignments ...*endpointv3.ClusterLoadAssignment) []string {
	start := strings.LastIndexByte(prefix, ',') + 1
	var out []string
	for _, cla := range assignments {
		for _, term := range candidates(withClusterNames(cla), prefix[start:]) {
			// Commas would need quotation marks, and control characters must not reach the terminal.
			isPlain := !strings.ContainsAny(term, `,"`) && !strings.ContainsFunc(term, func(r rune) bool { return !unicode.IsPrint(r) })
			if isPlain && strings.HasPrefix(term, prefix[start:]) {
				out = append(out, prefix[:start]+term)
			}
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// candidates returns the values for a term that has its key, and otherwise the keys that have values.
func candidates(cla *endpointv3.ClusterLoadAssignment, typed string) []string {
	var terms []string
	if key, _, ok := strings.Cut(typed, "="); ok {
		for _, value := range present(cla, fullKey(strings.TrimSuffix(key, "!"))) {
			if !strings.Contains(value, redact.Placeholder) {
				terms = append(terms, key+"="+value)
			}
		}
		return terms
	}

	terms = append(terms, "all")
	for _, key := range keys {
		if len(present(cla, key)) > 0 {
			terms = append(terms, key+"=")
		}
	}
	for _, group := range cla.GetEndpoints() {
		for _, endpoint := range group.GetLbEndpoints() {
			collect(endpoint.GetMetadata(), func(path, _ string) { terms = append(terms, "metadata."+path+"=") })
		}
	}
	if typed == "" {
		return terms // thousands of addresses would bury the keys
	}
	for _, term := range terms {
		if key, ok := strings.CutPrefix(term, labelPrefix); ok && fullKey(strings.TrimSuffix(key, "="))+"=" == term {
			terms = append(terms, key)
		}
	}
	return slices.Concat(terms, present(cla, "address"), present(cla, "locality"))
}
