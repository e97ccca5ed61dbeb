package settings

import (
	"regexp"
	"strings"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Assertion is a condition that some assignments must always meet.
type Assertion struct {
	Environment string // "" for the whole project
	Pattern     string // for the name of an assignment or its cluster; * matches any text
	Condition   string

	// The place of the pattern.
	File string
	Span diag.Span

	names *regexp.Regexp
}

// Matches reports whether the pattern covers a name.
func (a *Assertion) Matches(name string) bool { return a.names.MatchString(name) }

func (p *parser) assertions(n document.Node, environment string) {
	p.pairs(n, func(key, value document.Node) {
		known := len(p.errs)
		items := p.items(value)
		if len(items) == 0 && len(p.errs) == known {
			p.fail(key, "%q needs a list of conditions", key.Text())
		}

		names, err := regexp.Compile(`(?s)^` + strings.ReplaceAll(regexp.QuoteMeta(key.Text()), `\*`, ".*") + "$")
		if err != nil {
			p.fail(key, "the name is too long, or not valid UTF-8")
		}

		for _, item := range items {
			condition, isText := p.text(item)
			if isText && p.known.CheckCondition != nil {
				if err := p.known.CheckCondition(condition); err != nil {
					p.fail(item, "%w", err)
				}
			}
			p.asserted = append(p.asserted, Assertion{environment, key.Text(), condition, p.name, key.Span(), names})
		}
	})
}
