package validate

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/internal/check/lint"
	"github.com/edsctl/edsctl/internal/model/oldapi"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// ruled is a problem with its rule and the outcomes for both clients: what verdicts are made of.
type ruled struct {
	produced
	rule      *lint.Rule
	outcomes  [len(diag.Clients)]diag.Outcome
	byLibrary []diag.LibraryEffect

	outsideConfig bool // it is about the text around a bootstrap, listener or route configuration
}

// produced is a problem and whether it is about the text around the resource, which others share.
type produced struct {
	diag.Problem
	around bool
	in     *lint.Context // what it is judged in: the context of the resource, or of its cluster
}

// found is a finding; shared ones are the same for several resources and are reported once.
type found struct {
	diag.Finding
	shared bool
}

// judge returns the verdicts on one resource and passes its findings to emit. If Envoy may read the resource in two ways,
// the worse verdict counts, and the findings of both.
func judge(r *eds.Resource, o Options, emit func(found)) Resource {
	if r.Alternative == nil {
		return judgeReading(r, o, emit)
	}
	seen := map[digest]bool{}
	judged := judgeReading(r, o, func(f found) {
		seen[digestOf(f.Rule, f.Path.String())] = true
		emit(f)
	})
	other := judge(r.Alternative, o, func(f found) {
		if id := digestOf(f.Rule, f.Path.String()); !seen[id] {
			seen[id] = true
			emit(f)
		}
	})
	for i, v := range other.Verdicts {
		if rank(v.Kind) > rank(judged.Verdicts[i].Kind) {
			judged.Verdicts[i] = v
			judged.Subjects[i] = other.Subjects[i]
		}
	}
	return judged
}

// judgeReading handles each problem as it is found, because a small file can have millions.
func judgeReading(r *eds.Resource, o Options, emit func(found)) Resource {
	c := newContext(r, o)
	grpcApplies := appliesToGRPC(c)
	finder := eds.NewFinder(r)
	var decisive decisiveProblems
	var scoped scopedProblems
	var ignored ignoredWeights
	outages := outagesByRule{}
	run := func(c *lint.Context, emit func(ruled)) {
		var rules ruler
		produce(c, newProxyBuild(c, generated(c), o), func(p produced) {
			if problem, ok := rules.apply(p); ok {
				emit(problem)
			}
		})
	}
	forLibraries(c, run, func(problem ruled) {
		decisive.consider(c, &problem)
		scoped.consider(c, &problem)
		ignored.consider(&problem)
		if o.verdictsOnly {
			return
		}
		problem.FailsRequests = problem.isOutage(&o, grpcApplies) && outages.has(c, problem.Rule)
		if f, ok := finding(&problem, o, grpcApplies, finder); ok {
			emit(f)
		}
	})
	subjects := decisive.subjects(r)
	for client := range subjects {
		subjects[client].IgnoredWeights = ignored[client]
	}
	scoped.describe(&subjects[diag.Envoy], c, finder)
	out := Resource{
		File: r.File, Start: r.Start(), Name: r.Name, Absent: r.Kind() != eds.KindAssignment, APIVersion: r.APIVersion, Source: c.Source, Cluster: describe(c.Cluster),
		Verdicts: [len(diag.Clients)]diag.Verdict{diag.Envoy: decisive.verdict(c, diag.Envoy), diag.GRPC: decisive.grpcVerdict(c)},
		Subjects: subjects,
	}
	decisive.addCauses(&out, finder)
	return out
}

// rank orders verdicts from good to bad.
func rank(k diag.VerdictKind) int {
	return slices.Index([]diag.VerdictKind{diag.NotApplicable, diag.Accept, diag.Unknown, diag.Ignored, diag.Rejected, diag.Crashes}, k)
}

// describe is what a report says about the cluster; nil when there is none at hand.
func describe(c *eds.Cluster) *Cluster {
	if c == nil || c.Message == nil {
		return nil
	}
	m := c.Message
	d := &Cluster{Name: m.GetName(), Type: m.GetType().String(), LBPolicy: m.GetLbPolicy().String()}
	if custom := m.GetClusterType(); custom != nil {
		d.Type = custom.GetName()
	}
	return d
}

func newContext(r *eds.Resource, o Options) *lint.Context {
	c := &lint.Context{
		Resource: r, Cluster: r.Cluster, Bootstrap: r.Bootstrap, Source: r.Source, Origin: r.Origin,
		EnvoyVersion: o.EnvoyVersion, ExpectName: o.ExpectName, UnknownFields: o.UnknownFields, Getenv: o.Getenv, Clients: o.Clients,
		Libraries: o.Libraries, AssignmentsOnly: o.AssignmentsOnly, VerdictsOnly: o.verdictsOnly, Deployment: o.Deployments.Of(r),
	}
	c.SourceGiven = r.SourceGiven
	// If gRPC is selected, the hint of Envoy's finding may name the libraries that no other problem stops.
	c.EnvoyOnly = o.EnvoyOnly && !slices.Contains(o.Clients, diag.GRPC)
	if o.Source != "" && (r.NamedBy == nil || !o.Source.InLoadAssignment()) { // an EDS file is no load_assignment
		c.Source, c.SourceGiven = o.Source, true
	}
	if c.Source == "" {
		c.Source = eds.FromFile
	}
	if o.Origin != "" {
		c.Origin = o.Origin
	}
	if c.Origin == "" {
		c.Origin = eds.OriginBootstrap
	}
	if o.Cluster != nil {
		c.Cluster = o.Cluster
	}
	if c.EnvoyVersion == 0 {
		c.EnvoyVersion = NewestEnvoy
	}
	if c.Getenv == nil {
		c.Getenv = func(string) string { return "" }
	}
	return c
}

// clusterContext is that in which Envoy reads the cluster of an assignment that comes by EDS: an unknown field that is a
// warning in the EDS file keeps it from starting when it stands in the bootstrap.
func clusterContext(c *lint.Context) *lint.Context {
	entry := c.Resource.NamedBy
	if entry == nil && (c.Bootstrap == nil || c.InLoadAssignment()) {
		return c
	}
	outer := *c
	outer.Resource, outer.Source = cmp.Or(entry, c.Resource), eds.FromBootstrap
	if c.Origin == eds.OriginCDS {
		outer.Source = eds.FromCDS
	}
	return &outer
}

// produce emits what decoder, constraints and checks find, in this order; within each in the order of the clients.
func produce(c *lint.Context, build *proxyBuild, emit func(produced)) {
	unreadable := c.Resource.Unreadable || c.Cluster != nil && c.Cluster.Unreadable
	var lost []diag.Path
	add := func(in *lint.Context, around bool, problems []diag.Problem) {
		for _, p := range problems {
			if unreadable && losesValue(p.Rule) || build.lacks(p) {
				lost = append(lost, p.Path)
			}
			if build.keep(&p) && keepUnderAPI(c.Resource, &p) {
				emit(produced{p, around, in})
			}
		}
	}
	outer := clusterContext(c)
	if entry := c.Resource.NamedBy; entry != nil {
		add(outer, true, entry.Around)
		add(outer, true, entry.Problems)
	}
	add(c, true, c.Resource.Around)
	add(c, false, c.Resource.Problems)
	if c.Cluster != nil {
		for _, p := range c.Cluster.Problems {
			p.Path = diag.Path{}.Field("cluster").Join(p.Path)
			add(outer, false, []diag.Problem{p})
		}
	}
	slices.SortFunc(lost, comparePaths)
	report := func(p diag.Problem) {
		p = oldapi.Restate(c.Resource, p)
		c.AdaptToLibrary(&p)
		if !follows(p.Path, lost) && build.keep(&p) && keepUnderAPI(c.Resource, &p) {
			emit(produced{Problem: p, in: c})
		}
	}
	lint.Constraints(c, report)
	for _, e := range lint.Checks() {
		if c.Resource.Kind() == eds.KindAssignment || aboutSurroundingsOnly(c, e) {
			e.Check(c, report)
		}
	}
}

// aboutSurroundingsOnly tells whether a check needs no assignment: it speaks of the response, or of the cluster or the
// bootstrap when there is one.
func aboutSurroundingsOnly(c *lint.Context, e lint.Entry) bool {
	return !slices.ContainsFunc(e.Rules, func(id string) bool {
		switch lint.Lookup(id).Needs {
		case "source":
			return false
		case "cluster", "bootstrap":
			return c.Cluster == nil
		}
		return true
	})
}

// losesValue reports whether a rule is about a value that the decoder rejected and left out of the message.
func losesValue(rule string) bool {
	switch rule {
	case "value-type", "yaml-scalar-type", "oneof-set-twice", "any-type-missing", "any-type-unknown", "nesting-too-deep":
		return true
	}
	return false
}

// follows tells whether something found at a path only follows from a value that could not be read at or below it. The
// lost paths are sorted.
func follows(path diag.Path, lost []diag.Path) bool {
	i, _ := slices.BinarySearchFunc(lost, path, comparePaths)
	return i < len(lost) && len(lost[i]) >= len(path) && slices.Equal(lost[i][:len(path)], path)
}

// comparePaths orders a path before those below it.
func comparePaths(a, b diag.Path) int {
	return slices.CompareFunc(a, b, func(x, y diag.Step) int {
		return cmp.Or(cmp.Compare(x.Name, y.Name), cmp.Compare(x.Index, y.Index))
	})
}
