package validate

import (
	"fmt"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/check/lint"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// entry is what deduplication, templates and ignore comments need to know about a finding. Findings beyond the limit
// are reduced to this, so that the totals do not depend on the limit.
type entry struct {
	*traits
	line   int
	shared *digest       // identifies a finding that other resources may report as well; otherwise nil
	full   *diag.Finding // nil if omitted
}

// traits are the properties that many findings have in common.
type traits struct {
	category
	file        string
	resource    int
	placeholder bool // the message quotes a placeholder of a template
}

// category is what the limit applies to, so that a flood of one rule does not hide another.
type category struct {
	rule     string
	severity diag.Severity
}

// collector gathers the findings of one resource, or of a whole run.
type collector struct {
	limit   int
	used    map[category]int
	entries []entry

	resource int
	traits   map[traits]*traits // of a resource
	seen     map[digest]bool    // the shared findings so far
	run      *collector         // of a resource; does not change while the resource is judged
}

func newCollector(limit int) *collector {
	return &collector{limit: limit, used: map[category]int{}, seen: map[digest]bool{}}
}

// forResource returns a collector that starts with what is left of the run's limit.
func (c *collector) forResource(index int) *collector {
	return &collector{
		limit: c.limit, used: maps.Clone(c.used), resource: index, traits: map[traits]*traits{}, seen: map[digest]bool{}, run: c,
	}
}

// bytesPerFinding is the amount of text for which a finding counts once more towards the limit.
const bytesPerFinding = 2048

// admit reports whether a finding is within the limit, and counts it.
func (c *collector) admit(f *diag.Finding) bool {
	key := category{f.Rule, f.Severity}
	if c.limit > 0 && c.used[key] >= c.limit {
		return false
	}
	size := len(f.Resource) + len(f.Message) + len(f.Hint) + len(f.Clients[diag.Envoy].Message) + len(f.Clients[diag.GRPC].Message)
	for _, step := range f.Path {
		size += len(step.Name)
	}
	c.used[key] += 1 + size/bytesPerFinding
	return true
}

// add records a finding of the collector's resource.
func (c *collector) add(f found) {
	t := traits{category{f.Rule, f.Severity}, f.File, c.resource, eds.HasPlaceholder(f.Message)}
	if c.traits[t] == nil {
		c.traits[t] = new(t)
	}
	e := entry{traits: c.traits[t], line: f.Span.Start.Line}
	if f.shared {
		e.shared = new(sharedIdentity(&f.Finding))
		if c.run.seen[*e.shared] || c.isRepeat(e) {
			return
		}
	}
	if c.admit(&f.Finding) {
		e.full = new(f.Finding)
		e.full.ResourceIndex, e.full.Fingerprint = c.resource, fingerprint(e.full)
	}
	c.entries = append(c.entries, e)
}

// sharedIdentity is equal for what several resources say about the text, bootstrap, cluster or EDS file that they share.
func sharedIdentity(f *diag.Finding) digest {
	resource := ""
	if !f.Span.IsKnown() && isAboutOneResource(f) {
		resource = f.Resource // without positions, resources are told apart by name
	}
	return digestOf(f.Rule, f.File, f.Path.String(), f.Message, fmt.Sprint(f.Span, f.Severity), resource)
}

// isAboutOneResource is false for a finding about the bootstrap, the response or the whole file.
func isAboutOneResource(f *diag.Finding) bool {
	if len(f.Path) > 0 {
		return f.Path[0].Name != "bootstrap"
	}
	rule := lint.Lookup(f.Rule)
	return rule.Producer == lint.ByCheck && rule.Needs != "source"
}

// isRepeat reports whether a shared finding was seen before, and remembers it.
func (c *collector) isRepeat(e entry) bool {
	if e.shared == nil {
		return false
	}
	seen := c.seen[*e.shared]
	c.seen[*e.shared] = true
	return seen
}

// merge moves the findings of a resource to the run.
func (c *collector) merge(resource *collector) {
	entries := slices.DeleteFunc(resource.entries, c.isRepeat)
	for i, e := range entries {
		if e.full != nil && !c.admit(e.full) {
			entries[i].full = nil
		}
	}
	c.entries = append(c.entries, entries...)
}

// dropTemplateEffects reduces the findings of a template to the one that says so, since the others follow from it. If
// that finding is not an error, errors that rendering will not fix remain, so that the run does not pass.
func (c *collector) dropTemplateEffects() {
	notices := map[string]entry{} // by file
	atFault := map[int]bool{}     // by resource
	for _, e := range c.entries {
		if notice, seen := notices[e.file]; e.rule == "template-unrendered" && (!seen || e.severity > notice.severity) {
			notices[e.file] = e
		}
		if e.severity == diag.Error && e.placeholder {
			atFault[e.resource] = true
		}
	}
	if len(notices) == 0 {
		return
	}

	// The decoder and the constraints look at one value; a check may depend on another one that is a placeholder.
	ownCause := func(e entry) bool {
		r := lint.Lookup(e.rule)
		if r.Producer != lint.ByCheck {
			return true
		}
		return r.Needs != "bootstrap" && !atFault[e.resource]
	}
	c.entries = slices.DeleteFunc(c.entries, func(e entry) bool {
		notice, isTemplate := notices[e.file]
		switch {
		case e == notice:
			return false
		case e.placeholder: // also in an EDS file that the template names
			return true
		case !isTemplate:
			return false
		}
		outlastsRendering := notice.severity < diag.Error && e.severity == diag.Error && ownCause(e)
		return !outlastsRendering
	})
}

// split returns the findings that were kept, and the others grouped by file and category.
func (c *collector) split() (kept []diag.Finding, omitted []Omitted) {
	kept = []diag.Finding{}
	groups := map[traits]int{}
	for _, e := range c.entries {
		if e.full != nil {
			kept = append(kept, *e.full)
			continue
		}
		key := traits{category: e.category, file: e.file}
		i, ok := groups[key]
		if !ok {
			i, groups[key] = len(omitted), len(omitted)
			omitted = append(omitted, Omitted{File: e.file, Rule: e.rule, Severity: e.severity})
		}
		omitted[i].Lines = append(omitted[i].Lines, e.line)
	}
	return kept, omitted
}
