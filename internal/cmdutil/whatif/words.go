package whatif

import (
	"fmt"
	"slices"

	"github.com/spf13/pflag"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/cmdline"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/task/simulate/scenario"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// whatIfFlags make a result depart from the input. Reports list them in this order.
var whatIfFlags = []string{
	"set-health", "set-weight", "set-locality-weight", "set-drop", "fail", "unreachable", "age",
	"lb-policy", "locality-weighted", "panic-threshold", "overprovisioning-factor", "as-documented", "force",
}

// AsTyped returns the what-ifs of a run as they would be typed.
func AsTyped(flags *pflag.FlagSet) []string { return describeFlags(flags, whatIfFlags) }

func describeFlags(flags *pflag.FlagSet, names []string) []string {
	var all []string
	for _, name := range names {
		f := flags.Lookup(name)
		list, isList := f.Value.(pflag.SliceValue)
		switch value := f.Value.String(); {
		case !f.Changed:
		case isList:
			for _, item := range list.GetSlice() {
				all = append(all, "--"+name+" "+cmdline.Quote(item))
			}
		case value == "true":
			all = append(all, "--"+name)
		case value == "false":
			all = append(all, "--"+name+"=false")
		default:
			all = append(all, "--"+name+" "+value)
		}
	}
	return all
}

// Question describes the what-ifs for a report. --force needs no words, because the rejection has them.
func (o *Flags) Question(flags *pflag.FlagSet, compares bool) scenario.Question {
	q := scenario.Question{WhatIfs: o.whatIfsInWords(flags), AsDocumented: o.asDocumented}

	weighting := "locality-weighted"
	if !o.localityWeighted {
		weighting = "not " + weighting
	}
	switch {
	case !flags.Changed("locality-weighted"):
	case compares && len(o.setLocalityWeight) == 0:
		q.WhatIfs = append(q.WhatIfs, "the cluster is "+weighting)
	default:
		q.Weighting = weighting
	}
	return q
}

// whatIfsInWords returns a clause for each what-if, in the order of whatIfFlags.
func (o *Flags) whatIfsInWords(flags *pflag.FlagSet) []string {
	clauses := grouping.Map(slices.Concat(o.setHealth, o.setWeight, o.setLocalityWeight), changeInWords)
	for _, drop := range o.setDrop {
		amount := "nothing"
		if drop.Percent != nil {
			amount = canonical.Percent(drop.Percent)
		}
		clauses = append(clauses, drop.Category+" drops "+amount)
	}
	clauses = append(clauses, grouping.Map(slices.Concat(o.failures(), o.unreachable, o.age), changeInWords)...)

	if o.policy != "" {
		clauses = append(clauses, "the policy is "+o.policy)
	}
	if flags.Changed("panic-threshold") {
		clauses = append(clauses, "the panic threshold is "+phrase.ExactPercent(o.panicThreshold/100))
	}
	if flags.Changed("overprovisioning-factor") {
		clauses = append(clauses, fmt.Sprintf("the overprovisioning factor is %d", o.overprovisioningFactor))
	}
	return clauses
}

func changeInWords(c simulate.Change) string {
	subject, isPlural := selectionInWords(c)
	clause := func(singular, plural string) string {
		if isPlural {
			return subject + " " + plural
		}
		return subject + " " + singular
	}

	switch c.Kind {
	case simulate.SetHealth:
		return clause("is", "are") + " " + c.Health.String()
	case simulate.SetWeight:
		return fmt.Sprintf("%s weight %d", clause("has", "have"), c.Weight)
	case simulate.SetLocalityWeight:
		return fmt.Sprintf("%s locality weight %d", clause("has", "have"), c.Weight)
	case simulate.SetAge:
		return fmt.Sprintf("%s been healthy for %s", clause("has", "have"), c.Age)
	case simulate.Unreachable:
		return clause("refuses", "refuse") + " connections"
	}
	return clause("fails", "fail")
}

func selectionInWords(c simulate.Change) (subject string, isPlural bool) {
	subject = c.Selector.String()
	if subject == "all" {
		subject, isPlural = "all endpoints", true
	}

	switch {
	case c.Percent != nil:
		return phrase.ExactPercent(*c.Percent/100) + " of " + subject, isPlural
	case c.Count != nil:
		return fmt.Sprintf("%d of %s", *c.Count, subject), *c.Count != 1
	}
	return subject, isPlural
}
