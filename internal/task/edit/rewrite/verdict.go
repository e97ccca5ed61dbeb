package rewrite

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Tolerance says which errors the user has allowed a new version to have.
type Tolerance int

// The tolerances.
const (
	NoErrors  Tolerance = iota
	OldErrors           // those that the file already has
	AnyErrors
)

// Proposal is a new version of a file, with what the user has allowed.
type Proposal struct {
	After    *eds.File
	Together []*eds.File // the new versions of all files that the command writes, if it may write several
	Settings Settings
	MaxLoad  float64 // above which a warning names a host

	Tolerance Tolerance
	// StatesOutage is set if the command itself says that requests may be left without a host.
	StatesOutage bool
	Force        bool
}

// Verdict is the decision on a new version.
type Verdict struct {
	Errors   []diag.Finding // except the old ones that are tolerated
	Warnings []diag.Finding // that are new
	Refusal  *Refusal       // nil if the version may be written
}

// RefusalKind is a ground on which a version is not written.
type RefusalKind int

// The kinds of refusals.
const (
	KeepsErrors RefusalKind = iota
	GainsErrors
	WrongShape
	LosesName
	Outage
	LastMember // an outage that no command states, because whoever empties a member of an aggregate cluster expects a failover
	BreaksAssertion
	CostlyAssertions // the settings are at fault
)

// Refusal says why a version may not be written.
type Refusal struct {
	Kind   RefusalKind
	Reason string
	Advice string // that holds for every command; may be empty
}

// Judge decides whether a new version of the file may be written, and adds its effects on traffic and its warnings to a report.
// Every edit, create and convert ends here, so the same update gets the same answer however it was made.
func (f *File) Judge(r *Report, p Proposal) Verdict {
	verdict := f.Review(p.After, p.Tolerance)
	pairs := grouping.Where(f.pairs(p.After), func(v versions) bool { return v.now != nil || !f.isCopyOf(v.was) })
	outages := append(f.addEffects(r, pairs, p), f.removedCluster(pairs, p.After), f.emptyDestination(p.After))
	if p.StatesOutage {
		outages = grouping.Where(outages, func(refusal *Refusal) bool { return refusal != nil && refusal.Kind == LastMember })
	}

	// A file that Envoy does not load has errors too, which do not show the cause as well.
	unloadable := cmp.Or(f.wrongShape(p.After), f.lostName(pairs, p.After))
	breach := f.judgeAssertions(p.After, &verdict)
	verdict.Refusal = cmp.Or(unloadable, verdict.Refusal, breach, cmp.Or(outages...))
	if unloadable != nil {
		verdict.Errors = nil
	}

	if p.Force {
		if unloadable != nil {
			r.Remarks = append(r.Remarks, Warning(diag.Note{Code: warningCodes[unloadable.Kind], Text: unloadable.Reason}))
		}
		verdict.Refusal = nil
	}
	return verdict
}

// isCopyOf reports whether the cluster of an assignment reads another file, and so does not miss it in this one.
func (f *File) isCopyOf(a *workspace.Assignment) bool {
	return f.referrer == nil && !a.Embedded && a.Cluster != nil && a.Cluster.File != f.Name && workspace.ReadsOtherFile(a.Resource, f.Name)
}

// warningCodes are for the refusals that were overridden, and of which no finding or other warning tells.
var warningCodes = map[RefusalKind]string{WrongShape: "wrong-shape", LosesName: "name-in-use"}

func (f *File) wrongShape(after *eds.File) *Refusal {
	r := f.referrer
	// Binary protobuf does not state its type, so the referrer may take another message for a response.
	hasOtherShape := func(a *eds.Resource) bool {
		return a.File == f.Name && a.Kind() == eds.KindAssignment && !a.Embedded && a.Shape != r.Shape
	}
	if r == nil || !r.IsMisshapen && !slices.ContainsFunc(after.Resources, hasOtherShape) {
		return nil
	}
	return &Refusal{
		Kind:   WrongShape,
		Reason: fmt.Sprintf("%s loads this file, and Envoy could not read the result", r.File),
		Advice: fmt.Sprintf("use --to-shape %s, with one document in the format that the file's extension names", r.Shape),
	}
}

// lostName refuses a version that lacks an assignment for which a cluster in another file asks.
func (f *File) lostName(pairs []versions, after *eds.File) *Refusal {
	if slices.ContainsFunc(after.Resources, func(r *eds.Resource) bool { return r.Absent && r.Unreadable }) {
		return nil // its names are unknown
	}

	refuse := func(file, name string) *Refusal {
		return &Refusal{
			Kind:   LosesName,
			Reason: fmt.Sprintf("a cluster in %s asks for the assignment %q, and would get no endpoints", file, name),
			Advice: fmt.Sprintf("keep the name %q, or first make that cluster ask for the new one", name),
		}
	}
	for _, p := range pairs {
		c := p.was.Cluster
		if p.now != nil || c == nil || c.File == f.Name || policy.ClusterType(c.Message) != policy.TypeEDS {
			continue
		}
		if asked := cmp.Or(c.Message.GetEdsClusterConfig().GetServiceName(), c.Message.GetName()); asked == p.was.Name {
			return refuse(c.File, p.was.Name)
		}
	}

	r := f.referrer
	if r != nil && r.AsksFor != "" && !slices.ContainsFunc(after.Resources, func(a *eds.Resource) bool { return a.Name == r.AsksFor }) {
		return refuse(r.File, r.AsksFor)
	}
	return nil
}
