package diagnose

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/check/obstacle"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// findingIndex holds the findings of validate, and what they mean for simulations.
type findingIndex struct {
	*workspace.Validation
	rejected       map[resourceKey]bool
	losesTraffic   map[resourceKey]bool // a finding says that the client drops something
	hasOutage      map[resourceKey]bool // of a kind that the walk finds too
	ignoresWeights map[resourceKey]bool
	ignoresZones   map[resourceKey]bool
	unknownCluster map[string]bool // files that are rejected for a route to a missing cluster
	unreadable     map[string]bool // files that are errors of the input
	assignments    map[resourceKey]*eds.Resource
	hostWarnings   map[hostKey][]Evidence
}

type resourceKey struct{ file, name string }

// indexFindings returns an error for each file that could not be read. What a user pastes is often cut or abridged, so a
// syntax error counts as a cause only in a file that was found or referenced.
func (d *diagnosis) indexFindings(v *workspace.Validation) error {
	x := findingIndex{
		Validation: v, rejected: map[resourceKey]bool{}, losesTraffic: map[resourceKey]bool{}, ignoresWeights: map[resourceKey]bool{},
		unknownCluster: map[string]bool{}, unreadable: map[string]bool{}, assignments: map[resourceKey]*eds.Resource{},
		hostWarnings: map[hostKey][]Evidence{}, ignoresZones: map[resourceKey]bool{}, hasOutage: map[resourceKey]bool{},
	}
	for _, a := range d.inv.Assignments {
		x.assignments[resourceKey{a.Resource.File, a.Name}] = a.Resource
	}
	named := map[string]*workspace.File{}
	for _, f := range d.inv.Files {
		if f.IsNamedDocument() {
			named[f.Name] = f
		}
	}
	for _, r := range v.Resources {
		if kind := obstacle.OwnVerdicts(&r)[d.Client].Kind; d.proxies[r.File] == nil && (kind == diag.Rejected || kind == diag.Crashes) {
			x.rejected[resourceKey{r.File, r.Name}] = true
		}
	}

	var errs []error
	for _, f := range v.Findings {
		effect := f.Clients[d.Client].Effect
		switch {
		case plays(f.Rule, overLimitOfInput), named[f.File] != nil && plays(f.Rule, mayBeCutOff):
			if !x.unreadable[f.File] {
				errs = append(errs, inputError(&f, named[f.File]))
			}
			x.unreadable[f.File] = true
		case plays(f.Rule, unrendered):
			d.gap(f.File+", which is a template", "")
		case plays(f.Rule, unknownCluster) && effect >= diag.Reject:
			x.unknownCluster[f.File] = true
		case effect == diag.Drop:
			x.losesTraffic[resourceKey{f.File, f.Resource}] = true
		}
		if plays(f.Rule, ignoresWeights) && f.Severity == diag.Warning {
			x.ignoresWeights[resourceKey{f.File, f.Resource}] = true
		}
		if plays(f.Rule, ignoresZones) {
			x.ignoresZones[resourceKey{f.File, f.Resource}] = true
		}
		if plays(f.Rule, foundByWalk) && f.FailsRequests {
			x.hasOutage[resourceKey{f.File, f.Resource}] = true
		}
		x.indexHostWarning(&f)
	}
	d.findings = x
	return errors.Join(errs...)
}

// effectOf returns the effect of a finding as a cause, or "" if it is none.
func (d *diagnosis) effectOf(f *diag.Finding) Effect {
	if isMeshFinding(f) {
		return d.meshEffect(f)
	}

	// A running proxy has accepted what it holds, and its control plane sends many settings that have no effect.
	effect, running := f.Clients[d.Client].Effect, d.proxies[f.File] != nil
	stopsCalls := plays(f.Rule, stopsGRPCCalls) && effect >= diag.Reject
	isAdviceOnFile := effect == diag.None && !running
	switch {
	case d.isMissedByWalk(f):
		return Failing
	case plays(f.Rule, simulated), plays(f.Rule, unrendered), plays(f.Rule, foundByWalk) && effect < diag.Reject:
		return ""
	case f.Rule == admindump.ClusterNotHeld: // the state of the proxy gives that cause
		return ""
	case plays(f.Rule, lacksNode) && d.nodeComesFromFlags():
		return ""
	case f.MissingCluster != "" && effect < diag.Reject && d.find("", admindump.OfCluster, f.MissingCluster, clusterMissing) != nil:
		return "" // that cause also says what becomes of the requests
	case stopsCalls && len(d.proxies) > 0 && !running: // the client may have an earlier version
		return NotApplied
	case stopsCalls, f.FailsRequests && d.meetsQuestion(f):
		return Failing
	case plays(f.Rule, notServed) && !running && d.find("", admindump.OfCluster, f.Resource, clusterMissing) == nil:
		return Failing
	case plays(f.Rule, losesUpdate):
		return NotApplied
	case plays(f.Rule, looksLikeHosts) && f.Severity == diag.Warning:
		return Warning
	case plays(f.Rule, idlesHosts):
		asksAboutHosts := d.selected && f.ResourceIndex >= 0 && d.findings.Resources[f.ResourceIndex].Cluster != nil
		if running && !asksAboutHosts {
			return ""
		}
		return Warning
	case admindump.IsStateRule(f.Rule), running && (effect >= diag.Reject || !d.asksAboutSetting(f)):
		return ""
	case f.IsInvalid():
		return NotApplied
	case f.Severity >= diag.Warning && (effect >= diag.Rewrite || isAdviceOnFile):
		return Warning
	}
	return ""
}

// isMissedByWalk reports whether a finding is about an outage that following the routes has not shown. The walk links each route with
// one cluster and one assignment, whereas validate also knows what overlays combine.
func (d *diagnosis) isMissedByWalk(f *diag.Finding) bool {
	if plays(f.Rule, ofTarget) && f.Path.String() == "virtual_hosts" {
		return d.Client == diag.GRPC && d.asksAboutFiles()
	}

	key := resourceKey{f.File, f.Resource}
	if !d.trustsOutage(key) || !f.FailsRequests || !plays(f.Rule, foundByWalk) {
		return false
	}
	if f.MissingCluster != "" {
		return d.find("", admindump.OfCluster, f.MissingCluster, clusterMissing) == nil
	}

	r := d.findings.assignments[key]
	isAtHosts := r != nil && d.findings.Resources[f.ResourceIndex].Kind == ""
	return isAtHosts && d.find("", admindump.OfCluster, r.ClusterName(), hostless...) == nil
}

// trustsOutage reports whether validate has found an outage in a resource, and the question is about all that the files would do.
func (d *diagnosis) trustsOutage(key resourceKey) bool {
	return d.asksAboutFiles() && d.findings.hasOutage[key] && !d.findings.rejected[key]
}

func (d *diagnosis) asksAboutFiles() bool { return len(d.proxies) == 0 && !d.narrowed() }

// asksAboutSetting reports whether a finding about a setting that a running proxy has accepted matters to the question.
func (d *diagnosis) asksAboutSetting(f *diag.Finding) bool {
	if d.selected {
		return true
	}
	return plays(f.Rule, ignoresWeights) && (d.Name != "" || d.hasWrittenWeights(f))
}

// nodeComesFromFlags reports whether a running proxy uses xDS although its own bootstrap lacks the node that this needs.
func (d *diagnosis) nodeComesFromFlags() bool {
	return slices.ContainsFunc(d.inv.Files, func(f *workspace.File) bool {
		return d.proxies[f.Name] != nil && slices.ContainsFunc(f.Resources, func(r *eds.Resource) bool {
			if r.Dumped == nil || r.Dumped.Message == nil {
				return false
			}
			b := r.Dumped.Message
			usesXDS := b.GetDynamicResources() != nil || usesEDS(r)
			hasNode := b.GetNode().GetId() != "" && b.GetNode().GetCluster() != ""
			return usesXDS && !hasNode
		})
	})
}

// hasWrittenWeights reports whether a finding is about a cluster that lists its own hosts. Unlike a control plane, a person who
// writes weights means them.
func (d *diagnosis) hasWrittenWeights(f *diag.Finding) bool {
	r := d.findings.assignments[resourceKey{f.File, f.Resource}]
	if r == nil || r.Cluster == nil {
		return false
	}
	return !usesEDS(r) && meshService(r.ClusterName()) == ""
}

func (d *diagnosis) addFindings() {
	d.addPolicyGaps()
	for i := range d.findings.Findings {
		f := &d.findings.Findings[i]
		if plays(f.Rule, unfollowedPath) && !f.FailsRequests {
			d.gap(f.Message, "edsctl why --path-map FROM=TO ...")
			continue
		}
		effect := d.effectOf(f)
		if effect != "" && !d.findings.unreadable[f.File] {
			d.addFinding(f, effect)
		}
	}
}

// addFinding adds the cause for a finding, at the stage and with the subject that its resource implies.
func (d *diagnosis) addFinding(f *diag.Finding, effect Effect) {
	c := d.describeFinding(f, effect)
	if effect != Warning {
		c.stage = atRejection
	}
	if f.ResourceIndex < 0 {
		d.add(c)
		return
	}

	r := &d.findings.Resources[f.ResourceIndex]
	isFatal := f.Clients[d.Client].Effect >= diag.Reject
	inDumpedBootstrap := len(f.Path) > 0 && f.Path[0].Name == "bootstrap"
	inBootstrap := inDumpedBootstrap || r.Source == eds.FromBootstrap
	isAboutSettings := r.Cluster != nil && len(f.Path) > 0 && f.Path[0].Name == "cluster"
	routingWorks := d.Request == nil || d.path.routed
	switch {
	case isFatal && inBootstrap && d.Client == diag.Envoy:
		c.Effect, c.stage = Failing, atStartUp // it stops the whole proxy, whatever the question is about
	case isFatal && r.Source == eds.FromCDS: // it may fail the whole update
	case isFatal && d.affectsNamedSibling(f):
		c.Message = withName(c.Subject, c.Message) + fmt.Sprintf("; that affects %q, which is in the same response", d.Name)
	case plays(f.Rule, looksLikeHosts) && r.Cluster != nil: // the unused assignment may have any name
		c.kind = admindump.OfCluster
		c.Subject = r.Cluster.Name
	case d.Name != "" && isAboutSettings && !d.examined[r.Cluster.Name]: // it may share the assignment of the named cluster
		c.kind = admindump.OfCluster
		c.Subject = r.Cluster.Name
	case r.Kind == "" && r.Name != "", plays(f.Rule, notServed) && r.Kind == "Cluster":
		c.kind = admindump.OfCluster
	case effect == Warning && d.narrowed() && routingWorks: // it is about listeners and routes
		return
	}

	if c.kind == admindump.OfCluster {
		c.Message = withName(c.Subject, c.Message)
	}
	d.add(c)
}

// affectsNamedSibling reports whether a finding about another resource decides the verdict on the one that the user asks about.
func (d *diagnosis) affectsNamedSibling(f *diag.Finding) bool {
	return d.Name != "" && slices.ContainsFunc(d.findings.Resources, func(r validate.Resource) bool {
		subject := r.Subjects[d.Client]
		isNamed := r.Name == d.Name || r.Cluster != nil && d.named[r.Cluster.Name]
		return isNamed && subject.Sibling.Decides() && subject.Cause.Resource == f.Resource && subject.Cause.Rule == f.Rule
	})
}

func (d *diagnosis) describeFinding(f *diag.Finding, effect Effect) Cause {
	fix := d.fixFor(f)
	c := Cause{
		Code: Code(f.Rule), Effect: effect, Subject: f.Resource, Message: withoutAdvice(f.Message, fix), Fix: fix, stage: atSetting,
		Evidence: []Evidence{{File: f.File, Line: f.Span.Start.Line}},
	}
	if !f.Span.IsKnown() {
		c.Evidence[0].Name = f.Path.String()
	}

	outcome := f.Clients[d.Client]
	if f.IsInvalid() && (effect == NotApplied || plays(f.Rule, stopsGRPCCalls)) {
		verb := cmp.Or(map[diag.Effect]string{diag.Reject: "rejects", diag.Crash: "crashes on"}[outcome.Effect], "does not fully apply")
		if len(d.proxies) > 0 && outcome.Effect == diag.Reject { // the file may never have been deployed
			verb = "would reject"
		}
		c.Message = fmt.Sprintf("%s %s this configuration: %s", d.clientVersion(), verb, c.Message)
		c.verdict = true
	}
	return c
}

// withName makes a message name its cluster once.
func withName(cluster, message string) string {
	name := strconv.Quote(cluster)
	if strings.Contains(message, name) {
		return message
	}
	return "for " + name + ", " + message
}
