package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/task/scenario"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// condition words the what-ifs for the first line of a report. --force needs no words, because the rejection has them.
func (o *whatIfOptions) condition(flags *pflag.FlagSet) *scenario.Condition {
	var c scenario.Condition
	hasOwnWords := func(name string) bool { return name == "fail" || name == "unreachable" || name == "force" }
	if settings := describeFlags(flags, slices.DeleteFunc(slices.Clone(whatIfFlags), hasOwnWords)); len(settings) > 0 {
		c.Settings = "with " + strings.Join(settings, " ")
	}
	var failures []string
	for _, change := range slices.Concat(o.fail, o.unreachable) {
		failures = append(failures, describeFailure(change))
	}
	if len(failures) > 0 {
		c.Failure = "if " + strings.Join(failures, " and ")
	}
	return &c
}

func describeFailure(c simulate.Change) string {
	subject, isPlural := c.Selector.String(), false
	if subject == "all" {
		subject, isPlural = "all hosts", true
	}
	switch {
	case c.Percent != nil:
		subject = phrase.ExactPercent(*c.Percent/100) + " of " + subject
	case c.Count != nil:
		subject, isPlural = fmt.Sprintf("%d of %s", *c.Count, subject), *c.Count != 1
	}
	switch {
	case c.Kind == simulate.Unreachable && isPlural:
		return subject + " are unreachable"
	case c.Kind == simulate.Unreachable:
		return subject + " is unreachable"
	case isPlural:
		return subject + " fail"
	}
	return subject + " fails"
}
