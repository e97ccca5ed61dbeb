package redact

import (
	"bytes"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/edsctl/edsctl/internal/base/lazy"
)

// secretKind matches the kind of a Kubernetes Secret, also in a template. It starts with a literal, which makes it fast.
var secretKind = lazy.Regexp(`kind"?:\s*["']?Secret\b`)

// HasKubernetesSecret reports whether a file, which need not be well formed, defines a Secret with data.
func HasKubernetesSecret(src []byte) bool {
	return bytes.Contains(src, []byte("Secret")) && secretKind().Match(src) && dataField().Match(src)
}

var dataField = lazy.Regexp(`\b(stringData|data)"?:`)

// Confidential collects the header values and free text of the configuration inside Kubernetes Secrets. Once decoded, they look
// like any other configuration, so reports are searched for the values. It is safe for concurrent use, and nil collects nothing.
type Confidential struct {
	mu     sync.Mutex
	values map[string]bool
}

// Add collects the values of a file whose Secrets have been decoded from base64.
func (c *Confidential) Add(src []byte) {
	if c == nil || !HasKubernetesSecret(src) {
		return
	}
	found := scan(src)
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.values == nil {
		c.values = map[string]bool{}
	}
	for _, value := range found.confidential {
		if !found.names[value] { // a header often repeats the name of a cluster or a host, which reports must show
			c.values[value] = true
		}
	}
}

// shortestUnquoted is the length from which a value is unlikely to occur in a report by chance.
const shortestUnquoted = 12

// HideConfidential returns a report without the collected values. Like Report, it copies the parts that change.
func HideConfidential[T any](report T, c *Confidential) T {
	if c == nil {
		return report
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.values) == 0 {
		return report
	}
	var pairs []string
	for _, value := range slices.Backward(slices.Sorted(maps.Keys(c.values))) { // a value before its own prefixes
		pairs = append(pairs, strconv.Quote(value), Placeholder)
		if len(value) >= shortestUnquoted {
			pairs = append(pairs, value, Placeholder)
		}
	}
	return Replace(report, strings.NewReplacer(pairs...))
}

// Replace returns a report with replacements in all its strings. It copies the parts that change.
func Replace[T any](report T, r *strings.Replacer) T { return replaceStrings(report, r.Replace) }
