package findings

import (
	"slices"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/validate"
)

// hasParts reports whether more than plain assignments was checked, so that the summary has to name kinds.
func (v *Validation) hasParts() bool {
	return v.Coverage.Checked.Total() > v.Coverage.Checked[coverage.Assignment]
}

// checkedParts returns a text such as "1 bootstrap with 1 listener and 2 clusters".
func (v *Validation) checkedParts() string {
	names := countParts(v.Coverage.Checked, coverage.Counts{})
	if len(names) > 1 && v.allInBootstraps() {
		return names[0] + " with " + phrase.And(names[1:])
	}
	return phrase.And(names)
}

func (v *Validation) allInBootstraps() bool {
	return v.Coverage.Checked[coverage.Bootstrap] > 0 && v.Coverage.ByOwner[coverage.Owner{}] == 0
}

// countParts names some of all parts, such as "the listener" and "2 clusters".
func countParts(some, all coverage.Counts) []string {
	var names []string
	for i, n := range some {
		switch noun := coverage.Kind(i).String(); {
		case n == 1 && all[i] == 1:
			names = append(names, "the "+noun)
		case n > 0:
			names = append(names, escape.Count(n, noun))
		}
	}
	return names
}

// unaccepted counts the parts that a client does not accept, by verdict, and reports whether there are any others. A
// bootstrap that is not accepted stands for everything that it holds or references.
func (v *Validation) unaccepted(client diag.Client) (byVerdict map[diag.VerdictKind]coverage.Counts, acceptsRest bool) {
	byVerdict = map[diag.VerdictKind]coverage.Counts{}
	add := func(verdict diag.VerdictKind, kind coverage.Kind) {
		counts := byVerdict[verdict]
		counts[kind]++
		byVerdict[verdict] = counts
	}

	bootstraps := v.unacceptedBootstraps(client)
	rest := v.Coverage.Checked.Total()
	for owner, verdict := range bootstraps {
		add(verdict, coverage.Bootstrap)
		rest -= v.Coverage.ByOwner[owner]
	}

	for i := range v.Resources {
		r := &v.Resources[i]
		verdict, subject := r.Verdicts[client].Kind, r.Subjects[client]
		neverLoaded := client == diag.Envoy && bootstraps[subject.Owner] != ""
		isCounted := subject.Kind == coverage.Bootstrap || neverLoaded
		if subject.IsState && verdict == diag.NotApplicable { // there is nothing to judge
			continue
		}
		if verdict == diag.Accept || subject.Unselected || isCounted || v.repeatsCluster(r, client) {
			continue
		}
		add(verdict, subject.Kind)
		rest -= subject.Parts
	}

	hasOthersParts := v.countFor(client) < len(v.Resources)
	if hasOthersParts || client == diag.GRPC && v.Coverage.HasSocketListeners {
		rest = v.countVerdicts(client, diag.Accept)
	}
	return byVerdict, rest > 0
}

// needsOverride stands, in the summary only, for the verdict on an accepted bootstrap that lacks its ads_config.
const needsOverride diag.VerdictKind = "needs-override"

// unacceptedBootstraps returns the verdict on each bootstrap that a client does not accept. A rejection outranks the others.
func (v *Validation) unacceptedBootstraps(client diag.Client) map[coverage.Owner]diag.VerdictKind {
	bootstraps := map[coverage.Owner]diag.VerdictKind{}
	for _, f := range v.Findings {
		hasResource := 0 <= f.ResourceIndex && f.ResourceIndex < len(v.Resources)
		if client == diag.Envoy && hasResource && subscription.LacksADS(f) {
			bootstraps[v.Resources[f.ResourceIndex].Subjects[client].Owner] = needsOverride
		}
	}

	for i := range v.Resources {
		verdict, subject := v.Resources[i].Verdicts[client].Kind, v.Resources[i].Subjects[client]
		if subject.Unselected {
			continue
		}
		if subject.Kind == coverage.Bootstrap && verdict != diag.Accept && bootstraps[subject.Owner] != diag.Rejected {
			bootstraps[subject.Owner] = verdict
		}
	}
	return bootstraps
}

// repeatsCluster reports whether a resource is the unused load_assignment of a cluster that has the same verdict without it.
func (v *Validation) repeatsCluster(r *validate.Resource, client diag.Client) bool {
	if !r.Subjects[client].Superseded || r.Cluster == nil {
		return false
	}
	return slices.ContainsFunc(v.Resources, func(other validate.Resource) bool {
		isSameCluster := other.File == r.File && other.Cluster != nil && other.Cluster.Name == r.Cluster.Name
		return isSameCluster && !other.Subjects[client].Superseded && other.Verdicts[client].Kind == r.Verdicts[client].Kind
	})
}

// tallyParts is tally for input that hasParts.
func (v *Validation) tallyParts(client diag.Client, hasErrors bool) (text layout.Spans) {
	title := report.ClientTitle(client.String())
	byVerdict, acceptsRest := v.unaccepted(client)
	if !v.lacksResults(client) {
		delete(byVerdict, diag.NotApplicable)
	}

	lead := title + " "
	if hasErrors && len(byVerdict) == 0 {
		lead += "still "
	}
	say := func(verdict diag.VerdictKind, object string) {
		text = append(text, layout.Span{Text: lead}, report.VerdictSpan(verdict), layout.Span{Text: " " + object})
		lead = " and "
	}
	for _, verdict := range []diag.VerdictKind{diag.Rejected, diag.Crashes, diag.Ignored, diag.Unknown} {
		if counts, found := byVerdict[verdict]; found {
			say(verdict, phrase.And(countParts(counts, v.Coverage.Checked)))
		}
	}
	if counts, found := byVerdict[needsOverride]; found {
		text = append(text, layout.Span{Text: lead + "does not start with " + v.nameBootstraps(counts) + " alone"})
		lead = " and "
	}

	// After a rejected response, the rest is of little use: clusters without hosts, or routes without clusters.
	// The report on a recording has parts only after such a response.
	// Between a rejection and an outage, it would make the sentence hard to read.
	isCrowded := len(text) > 0 && v.outage(client) != ""
	if acceptsRest && len(v.affectedBySiblings(client)) == 0 && v.past == nil && !isCrowded {
		if len(text) > 0 {
			lead = " but "
		}
		say(diag.Accept, v.acceptedParts(client, len(byVerdict) == 0))
		if v.needsXDS(client, hasErrors) {
			condition := " over xDS"
			if v.HasBareFile {
				condition = " (bare assignments over xDS)"
			}
			text = append(text, layout.Span{Text: condition})
		}
	}
	return text
}

func (v *Validation) nameBootstraps(counts coverage.Counts) string {
	if v.Files == 1 && v.Coverage.Checked[coverage.Bootstrap] == 1 {
		return "this file"
	}
	return phrase.And(countParts(counts, v.Coverage.Checked))
}

// acceptedParts completes "Envoy accepts".
func (v *Validation) acceptedParts(client diag.Client, acceptsAll bool) string {
	checked := v.Coverage.Checked
	isOneBootstrap := v.allInBootstraps() && checked[coverage.Bootstrap] == 1
	onlyClusters := client == diag.GRPC && v.Coverage.HasSocketListeners && checked[coverage.Listener]+checked[coverage.Routes] > 0
	hasOthersParts := slices.ContainsFunc(v.Resources, func(r validate.Resource) bool { return v.isForOtherClient(&r, client) })
	switch {
	case hasOthersParts && acceptsAll:
		return "its files"
	case hasOthersParts:
		return "the rest of its files"
	case onlyClusters && acceptsAll:
		return "the clusters and assignments"
	case onlyClusters:
		return "the remaining clusters and assignments"
	case !acceptsAll:
		return "the rest"
	case len(v.unchecked(client)) > 0:
		return "what was checked"
	case isOneBootstrap || checked.Total() == 1:
		return "it"
	}
	return "them"
}
