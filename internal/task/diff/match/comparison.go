package match

import (
	"cmp"
	"slices"
	"sync"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/oldapi"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/labelindex"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Comparison holds two paired sides, and the report to which the steps add what they find.
type Comparison struct {
	Options
	Old, New *side.Index
	Report   result.Report

	// These are the pairs.
	Files   FileTable
	Proxies []ProxyPair
	Updates []*Update

	Errors   ErrorTable     // of the changed files
	Unlinked *UnlinkedPaths // that the new side no longer follows
	unmet    unmetTable     // what the new side asks for, and may no longer get

	// With these, a step tells the later ones what it has covered.
	Compared        Ledger
	ComparedFlows   map[route.FlowID]bool  // the routes of the new side whose own comparison shows what their requests lose
	ClustersChanged bool                   // an assignment or a cluster differs
	Rejections      map[ReportedError]bool // the errors that have a reason

	HostLabels       labelindex.Cache              // the hosts of each assignment, by their envoy.lb labels
	named            map[string]bool               // see IsNamed
	bothShowClusters bool                          // before any were lent
	finders          map[*eds.Resource]*eds.Finder // see SpanOf
}

// PairSides indexes two sides, and pairs their files, proxies and assignments.
func PairSides(before, after side.Side, o Options) *Comparison {
	adoptDelivery(before, after)
	adoptDelivery(after, before)

	c := &Comparison{
		Options:          o,
		Old:              side.NewIndex(before, o.Routing),
		New:              side.NewIndex(after, o.Routing),
		Report:           result.Report{Notes: mergeNotes(before.Notes, after.Notes), LastLines: map[result.FileLine]int{}},
		Errors:           ErrorTable{},
		Compared:         Ledger{},
		ComparedFlows:    map[route.FlowID]bool{},
		Rejections:       map[ReportedError]bool{},
		named:            clustersBehind(o.Asked().Name, before, after),
		bothShowClusters: !hasOnlyAssignments(before) && !hasOnlyAssignments(after),
		finders:          map[*eds.Resource]*eds.Finder{},
	}

	c.Files = PairFiles(before, after, cmp.Or(o.Checkout, &Checkout{}).Origins)
	c.Old.NewName = c.newName
	c.Proxies = c.pairProxies()
	c.lendStaticClusters()
	c.Updates = c.pairAssignments()
	c.Unlinked = c.findUnlinked()
	c.unmet = c.findUnmet()

	for _, p := range c.FilesToValidate() {
		c.Errors[p.New] = sync.OnceValue(func() FileErrors { return c.findErrors(c.WithOrigin(p)) })
	}
	return c
}

// mergeNotes leaves out the notes of the old side that the new side repeats for its own version of a file.
func mergeNotes(before, after diag.Notes) diag.Notes {
	withoutPlace := func(note diag.Note) diag.Note {
		note.File = ""
		note.At = diag.Position{}
		return note
	}
	repeated := grouping.Set(after, withoutPlace)
	own := slices.DeleteFunc(slices.Clone(before), func(note diag.Note) bool { return repeated[withoutPlace(note)] })
	return append(own, after...)
}

// BothWhole reports whether both sides are whole, so that anything which only one has was added or removed.
func (c *Comparison) BothWhole() bool { return c.Old.Whole && c.New.Whole }

// HasServedSide reports whether either side is a control plane or a gRPC client.
func (c *Comparison) HasServedSide() bool { return c.Old.IsServed() || c.New.IsServed() }

// LabelsIfSeparable returns the value for simulate.Options.OnlySubset. In a mesh, any host can show that the Pods are assumed.
func (c *Comparison) LabelsIfSeparable() *labelindex.Cache {
	if c.Meshes.Translated() {
		return nil
	}
	return &c.HostLabels
}

// Notef adds a note to the report.
func (c *Comparison) Notef(code, format string, args ...any) {
	c.Report.Notes = append(c.Report.Notes, diag.Notef(code, format, args...))
}

// Add puts a result in the report if it has changes, and those of its changes that have no effect in result.Report.Other. A
// rejection in its traffic cannot fail the gate if a real proxy may load the file.
func (c *Comparison) Add(r *result.Result) {
	mayLoad := func(file FileErrors) bool { return file.mayLoad }
	if c.ComparesAll() && slices.ContainsFunc(r.Traffic, result.IsNewlyRejected) && slices.ContainsFunc(c.Errors.around(r.NewFile), mayLoad) {
		r.Doubt = result.CheckProxiesAccept
	}

	var other []diff.Change
	for _, ch := range r.Changes {
		if ch.Effect == diff.NoEffect {
			other = append(other, ch)
		}
	}
	r.Changes = slices.DeleteFunc(r.Changes, func(ch diff.Change) bool { return ch.Effect == diff.NoEffect })

	if !r.Same() {
		c.Report.Results = append(c.Report.Results, r)
	}
	if len(other) > 0 {
		harmless := result.New(r.Name, r.OldFile, r.NewFile, other...)
		harmless.DisplayName = r.DisplayName
		c.Report.Other = append(c.Report.Other, harmless)
	}
}

// Ledger has the messages that were compared, or reported as added or removed. Nothing else may change without a review,
// whichever step left it out.
type Ledger map[proto.Message]bool

// recordAssignment records one version of an assignment, and its cluster unless only that version has one. Either may be nil.
func (l Ledger) recordAssignment(s *side.Index, own, other *eds.Resource) {
	if own == nil {
		return
	}
	l[oldapi.Written(own).Assignment] = true
	if own.Cluster != nil && (other == nil || other.Cluster != nil) {
		l[own.Cluster.Message] = true
		s.SeenClusters[side.ClusterIDOf(own)] = true
	}
}
