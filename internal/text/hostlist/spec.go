package hostlist

import (
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/text/hostfield"
)

// shortName matches a host name without a domain. A list cannot have one, because any word would pass for it.
var shortName = lazy.Regexp(`^\d*[A-Za-z][\w-]*$`)

// ParseSpec reads a host from a command line: an address, whose port is optional, followed by ",KEY=VALUE" pairs.
func ParseSpec(spec string) (*Host, error) {
	if err := CheckText(spec); err != nil {
		return nil, err
	}
	terms := hostfield.SplitAll(spec)
	parse := NewHost
	if isHost(terms[0]) || shortName().MatchString(terms[0]) {
		parse = ParseHost
	}
	h, err := parse(terms[0])
	if err != nil {
		return nil, err
	}
	seen := map[string]bool{}
	for _, term := range terms[1:] {
		key, value, ok := strings.Cut(term, "=")
		if !ok {
			return nil, fmt.Errorf("%q must have the form KEY=VALUE, with the keys %s", term, strings.Join(Keys(), ", "))
		}
		if seen[key] {
			return nil, fmt.Errorf("the key %q is given twice", key)
		}
		seen[key] = true
		if err := h.Set(key, value); err != nil {
			return nil, err
		}
	}

	labels := slices.DeleteFunc(slices.Clone(h.Settings), func(s hostfield.Setting) bool { return !s.IsLabel() })
	for _, label := range labels {
		if err := label.CheckSingle(); err != nil {
			return nil, err
		}
	}
	if err := hostfield.CheckDistinct(labels); err != nil {
		return nil, err
	}
	return h, nil
}
