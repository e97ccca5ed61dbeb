package files

import (
	"slices"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/check/baseline"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/text/decode"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// unreviewedRules are the rules whose new findings are no reason for a review.
var unreviewedRules = []string{
	// Spelling and deprecation.
	"deprecated-field", "enum-case", "json-lenient", "yaml-boolean",
	// Limits of the input, which notes state.
	"dump-without-endpoints", "limit-exceeded", "no-assignment", "template-unrendered",
	// The gate has its own reasons for these.
	"config-path-not-found", "eds-empty-update", "eds-path-not-found", "istio-gateway-condition", "istio-object-invalid",
	result.ReasonRegex, "route-cluster-unknown",
}

// warningsIn returns the findings that need a review if they are new. They include the errors that the clients accept.
func warningsIn(findings []diag.Finding, clients []diag.Client) []diag.Finding {
	return slices.DeleteFunc(slices.Clone(findings), func(f diag.Finding) bool {
		rejected := slices.ContainsFunc(clients, func(c diag.Client) bool { return f.Clients[c].Effect >= diag.Reject })
		isExempt := slices.Contains(unreviewedRules, f.Rule) || admindump.IsStateRule(f.Rule)
		return f.Severity < diag.Warning || rejected || isExempt
	})
}

// introduced returns what validate would report for the new side, given a baseline of the old one.
func introduced(before, after side.Side, was, now []diag.Finding) []diag.Finding {
	return after.Workspace.WithoutIgnored(after.Inventory, baseline.Introduced(was, now, before.Text, after.Text))
}

// reviewWarnings adds a reason for each warning that the change introduces. That can be in a file that did not change, such
// as an assignment whose cluster becomes locality-weighted.
func (c *Comparer) reviewWarnings() {
	if c.Old.Live.Scheme != c.New.Live.Scheme {
		return
	}
	untouched := map[string]bool{}
	for _, p := range c.Proxies {
		if c.IsUntouched(p, c.effects) {
			untouched[p.New.File] = true
		}
	}
	for _, p := range c.Files.Roots {
		if match.CanValidate(p) && !untouched[p.New.Name] && hasBaseline(p, c.BothWhole()) {
			AddWarnings(&c.Report, c.New.Side, c.newWarnings(c.WithOrigin(p)))
		}
	}
}

// hasBaseline reports whether the old side shows which warnings a file had. A proxy's own report says nothing about a file.
func hasBaseline(p result.FilePair, isWhole bool) bool {
	if p.Old == nil {
		return isWhole
	}
	isFromProxy := func(f *workspace.File) bool {
		return side.HasDump(f) || slices.ContainsFunc(f.Resources, (*eds.Resource).Reported)
	}
	return isFromProxy(p.Old) == isFromProxy(p.New)
}

func (c *Comparer) newWarnings(p result.FilePair) (warnings []result.Warning) {
	var was, now []diag.Finding
	for _, f := range warningsIn(c.New.Workspace.Findings(p.New), match.ClientsOfFiles(p)) {
		if f.Rule == "eds-no-endpoints" { // a route to an old empty file has a reason of its own, as in TestDeadRoutes
			f.Severity = diag.Warning
		}

		// Neither an old finding nor an ignore comment excuses requests that newly fail.
		if about := resourceOf(p.New, &f); f.Rule == result.ReasonBreaker && c.overflowsMore(about) {
			warnings = append(warnings, result.Warning{Finding: f, About: about, Harmful: true})
		} else if c.needsReason(&f, about) {
			now = append(now, f)
		}
	}
	if len(now) == 0 {
		return warnings
	}
	for _, old := range c.formerRoots(p) {
		was = append(was, slices.DeleteFunc(c.Old.Workspace.Findings(old), func(f diag.Finding) bool {
			isElsewhere := old != p.Old && !slices.Contains(result.FileNames(p.New), c.SamePath(f.File))
			return isElsewhere || coversFewer(result.FilePair{Old: old, New: p.New}, &f)
		})...)
	}
	was = append(was, c.MovedFindings(p, c.Old.Workspace.Findings)...)
	for _, f := range introduced(c.Old.Side, c.New.Side, was, now) {
		// istiod repeats the clusters of the proxy's own bootstrap in the resources of each new Service.
		if c.IsGenerated() && slices.ContainsFunc(was, func(old diag.Finding) bool { return old.MissingCluster == f.MissingCluster }) {
			continue
		}
		isHarmful := subscription.IsCutOff(f) || isUnshownOutage(&f) || !match.IncludesEnvoy(match.ClientsOfFiles(p)) && harmsGRPC(&f)
		isInNewBuild := c.New.Workspace.IsBuild() && !c.Old.Workspace.IsBuild()
		isHarmful = isHarmful || isInNewBuild && f.FailsRequests && f.Severity == diag.Error
		isHarmful = isHarmful || f.FailsRequests && routesToTie(p.New, f.File)
		warnings = append(warnings, result.Warning{Finding: f, About: resourceOf(p.New, &f), Harmful: isHarmful})
	}
	return warnings
}

// formerRoots returns the old version of a file, and the roots that had its parts. An EDS file becomes a root of its own when its
// cluster is removed, and ceases to be one when it gets a cluster.
func (c *Comparer) formerRoots(p result.FilePair) []*workspace.File {
	roots := []*workspace.File{p.Old}
	for _, name := range result.FileNames(p.New) {
		roots = append(roots, c.oldRoots()[name])
	}
	return slices.DeleteFunc(grouping.Distinct(roots), func(f *workspace.File) bool { return f == nil })
}

// isUnshownOutage reports whether validate fails a finding as an outage, and the traffic does not show those failures.
func isUnshownOutage(f *diag.Finding) bool {
	return f.FailsRequests && (!result.IsLossRule(f.Rule) || isEmptySubset(f))
}

// routesToTie reports whether the routes in one of the files of an input name a cluster that has equally likely namesakes. Their
// requests are not traced, so only a finding shows that they fail.
func routesToTie(input *workspace.File, file string) bool {
	return slices.ContainsFunc(input.Configs, func(c *eds.Config) bool {
		return c.Entry.File == file && input.Deployments.OfConfig(c).HasTie(c.Message)
	})
}

// harmsGRPC reports the errors for which no rejection stands: gRPC has no verdict on a text that cannot be parsed, and grpc-go
// accepts a malformed address.
func harmsGRPC(f *diag.Finding) bool {
	return f.Severity == diag.Error && (decode.IsFatal(f.Rule) || coverage.IsMalformedForGRPC(f.Rule, f.Clients[diag.GRPC]))
}

// coversFewer reports whether an old finding about localities without a weight stands for fewer of them than there are now. The
// rule reports them all in one finding, whose identity does not change when another locality joins them.
func coversFewer(p result.FilePair, f *diag.Finding) bool {
	old := resourceOf(p.Old, f)
	if f.Rule != "locality-weight-missing" || old == nil {
		return false
	}
	return slices.ContainsFunc(p.New.Resources, func(r *eds.Resource) bool {
		return r.Name == old.Name && countUnweighted(r) > countUnweighted(old)
	})
}

func countUnweighted(r *eds.Resource) (count int) {
	for _, group := range r.Assignment.GetEndpoints() {
		if len(group.GetLbEndpoints()) > 0 && group.GetLoadBalancingWeight().GetValue() == 0 {
			count++
		}
	}
	return count
}

// needsReason is false for a cluster whose removal is reported already. In what istiod generates, the only warning that the
// user can act on is a missing cluster in a listener, which an EnvoyFilter can name.
func (c *Comparer) needsReason(f *diag.Finding, about *eds.Resource) bool {
	showsHarm := func(r *result.Result) bool { return r.SubsetHarm != nil && isAbout(r, about) }
	if isEmptySubset(f) && slices.ContainsFunc(c.Report.Results, showsHarm) {
		return false
	}
	failsHiding := func(r *result.Result) bool {
		return slices.Contains(r.Hides, result.FileLine{File: f.File, Line: f.Span.Start.Line})
	}
	if f.Rule == result.ReasonShadowed && slices.ContainsFunc(c.Report.Results, failsHiding) {
		return false
	}
	isIdleCluster := func(r *result.Result) bool { return r.IsIdle && isAbout(r, about) }
	if result.IsLossRule(f.Rule) && slices.ContainsFunc(c.Report.Results, isIdleCluster) {
		return false
	}
	if f.MissingCluster == "" || about != nil {
		return !c.IsGenerated()
	}
	isRemoval := func(r result.Reason) bool {
		return r.Edit.Kind() == result.EditRemoval && r.Edit.Name() == f.MissingCluster
	}
	removed := slices.ContainsFunc(c.Report.Results, func(r *result.Result) bool { return slices.ContainsFunc(r.Reasons, isRemoval) })
	existed := slices.ContainsFunc(c.Old.Clusters, func(r *eds.Resource) bool { return r.ClusterName() == f.MissingCluster })
	removed = removed || existed && c.LeavesWithService(f.MissingCluster)
	return !removed && !slices.Contains(c.Old.OutsideClusters, f.MissingCluster)
}

// isEmptySubset reports whether a finding at an assignment says that a route selects none of its hosts.
func isEmptySubset(f *diag.Finding) bool {
	return f.Rule == "destination-without-hosts" && f.Path.String() == "endpoints"
}

// resourceOf returns the assignment or cluster that a finding is about, or nil.
func resourceOf(file *workspace.File, f *diag.Finding) *eds.Resource {
	if i := f.ResourceIndex; i >= 0 && i < len(file.Resources) && file.Resources[i].Name == f.Resource {
		return file.Resources[i]
	}
	return nil
}

// MeshWarnings returns the warnings that a change introduces in Istio's objects. It must run before the comparison, which strips
// the translations.
func MeshWarnings(before, after side.Side, o match.Options) (warnings []result.Warning) {
	if !o.ComparesAll() || len(before.Sidecars) == 0 {
		return nil
	}
	now := warningsIn(after.MeshFindings(), nil)
	if len(now) == 0 {
		return nil
	}
	for _, f := range introduced(before, after, before.MeshFindings(), now) {
		warnings = append(warnings, result.Warning{Finding: f, Object: objectAround(after.Text(f.File), f.Span.Start.Line)})
	}
	return warnings
}

// DoubtWarnings returns the warnings that only the doubtful pairs of some files show, and that the old side lacks.
func DoubtWarnings(before, after side.Side, names map[string]bool, o match.Options) []result.Warning {
	if !o.ComparesAll() || len(names) == 0 {
		return nil
	}
	now := warningsIn(after.Doubts(names), nil)
	if len(now) == 0 {
		return nil
	}

	var was []diag.Finding
	for _, f := range grouping.Where(before.Roots(), (*workspace.File).IsConfiguration) {
		was = append(was, before.Workspace.Findings(f)...)
	}
	return grouping.Map(introduced(before, after, was, now), func(f diag.Finding) result.Warning { return result.Warning{Finding: f} })
}

// objectAround returns the span of the Kubernetes object that has a line of a manifest.
func objectAround(manifest []byte, line int) (span diag.Span) {
	docs, _ := k8s.Parse(manifest, document.Limits{}) // the translation has parsed it
	for _, o := range k8s.Objects(docs...) {
		if o.Span().Start.Line <= line {
			span = o.Span()
		}
	}
	return span
}
