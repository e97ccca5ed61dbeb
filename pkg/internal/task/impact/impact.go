// Package impact works out what replacing one version of a configuration with another does: what changes, where the traffic
// moves, and whether the change is safe to merge.
//
// Start with compareSides, which [CompareAll] calls for each part of the input. It works in this order:
//
//  1. It pairs the files, proxies and assignments of the two sides.
//  2. It labels each error in a changed file as old, doubtful or new, once, when a step first needs it (error_labels.go).
//  3. It compares and simulates assignments, clusters, listeners and routes (error_traffic.go). Traffic that a client newly
//     rejects fails, unless labelledFile.mayLoad is set. An error that is old, or that has the rule and field of an old one, is
//     left out of the simulation, so that the rest of the change is judged as usual. A change to a cluster with such an
//     error, or new requests to one, also need review. The old error must be in the same cluster, unless a route is simulated.
//  4. It reports the errors (error_reasons.go): an old one is set aside, a doubtful one needs review, and a new one fails.
//  5. It asks for a review of each change that it could not compare (uncompared.go).
//  6. It simulates the targets of added and edited routes (dead_routes.go, new_targets.go).
//  7. It judges the requests to a cluster's subsets that no compared route has shown (subset_losses.go).
//
// An error is a finding for which a client rejects something. An obstacle is an error outside the simulated resource that keeps
// Envoy from loading it, such as a missing node.
//
// [Report.Gate] then applies a team's limits and approvals to the results, and gives the verdict.
package impact

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/engine/labelindex"
	"github.com/edsctl/edsctl/pkg/internal/engine/route"
	"github.com/edsctl/edsctl/pkg/internal/load/istio"
	"github.com/edsctl/edsctl/pkg/internal/load/rendering"
	"github.com/edsctl/edsctl/pkg/internal/load/source"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Side is one version of a configuration.
type Side struct {
	*workspace.Inventory
	Workspace *workspace.Workspace // reads the files that Envoy would load, such as scripts and certificates
	Tree      input.Tree
	Path      string     // the argument that names the side, unless there is a Checkout
	Live      source.Ref // zero for files
	// Whole is set for a directory or a revision. If both sides are whole, what one lacks was added or removed. Otherwise
	// the input may just not include it.
	Whole bool
	// HasNoListeners is set for a control plane that has answered the request for listeners with none.
	HasNoListeners bool
	// HasLateClusters is set for a control plane whose clusters did not come in time, so that their lack proves nothing.
	HasLateClusters bool

	outside []string // the clusters that a translation lacks, but that may exist
}

// HasConfiguration reports whether the side has anything for Envoy, even if it is empty, broken or not evaluated.
func (s Side) HasConfiguration() bool {
	return slices.ContainsFunc(s.Files, func(f *workspace.File) bool {
		texts, objects, _ := s.unevaluated(f) // Compare reports the error
		return len(texts)+len(objects)+len(f.Configs) > 0 || slices.ContainsFunc(f.Resources, func(r *eds.Resource) bool { return r.Kind() != eds.KindEmpty || r.Response != nil })
	})
}

// Options apply to both sides of a comparison.
type Options struct {
	Name string // if set, only the assignments and clusters with this name are compared
	// AssignmentsOnly limits the comparison to assignments, their clusters and what routes choose between clusters.
	AssignmentsOnly bool
	Profile         workspace.Profile
	// Simulation returns the options for an assignment, which may be nil, and Routing those for routes.
	Simulation func(*workspace.Assignment) *simulate.Options
	Routing    *simulate.Options
	Progress   func(fraction float64)
	// Shared reports whether a name is the same file for both sides, as it is unless one of them is a revision.
	Shared func(name string) bool
	// OnlyRelatedNotes leaves out the notes about files that did not change.
	OnlyRelatedNotes bool
	// ListsAllHosts keeps the hosts of other subsets in the traffic of each route, for a report that draws them.
	ListsAllHosts bool
	// Submodules are git submodules that changed. Their files are not compared.
	Submodules []string
	// Checkout is set if the sides are a revision and the working tree.
	Checkout *Checkout

	meshes    istio.Comparisons // of the whole input, of which the sides may be one part
	generated bool              // the sides are what istiod sends to one proxy
}

// Report is the outcome of a comparison.
type Report struct {
	// Results have the changes that can affect requests. An assignment without any has a result too.
	Results []*Result
	// Other has the changes that cannot.
	Other []*Result
	Notes diag.Notes // name what the sides lack

	changed   []filePair
	setAside  []SharedError
	warnings  []warning         // that have a reason
	lastLines map[fileLine]int  // where the changed values end, by their first line
	restorer  *strings.Replacer // see placeholderRestorer
	// relatedUnread are the changed files that were not read, and whose change bears on Envoy.
	relatedUnread []string
	// readFiles and unreadFiles count the changed files.
	readFiles, unreadFiles int
}

// all returns the results with and without an effect.
func (report *Report) all() []*Result { return slices.Concat(report.Results, report.Other) }

// Result is the comparison of one assignment, cluster, listener, route, bootstrap or file.
type Result struct {
	*diff.Result
	Findings []diag.Finding // of the rules about updates

	reasons []Reason // for the gate, besides those that the changes and the traffic show
	// explained is set if reasons covers the changes whose effect is not computed. Otherwise each is a reason for review.
	explained bool
	circumstances
	subsetShift float64 // the share that a route moves between subsets
	// filterChooses is set for a changed cluster whose subsets a filter may choose.
	filterChooses bool
	leftOut       []workspace.LeftOut // the proxies that may get the changed hosts, but were not checked

	judged            *judgedRoutes // of a changed assignment
	uncheckedClusters []string      // those of a route with a loadGap

	// failureChecks has, for each client, a condition that the input cannot show and under which no more requests fail.
	failureChecks [len(diag.Clients)]string
}

// The kinds of changes that only a comparison of whole configurations finds.
const (
	kindListener        diff.Kind = "listener"
	kindListenerAdded   diff.Kind = "listener_added"
	kindListenerRemoved diff.Kind = "listener_removed"
	kindClusterAdded    diff.Kind = "cluster_added"
	kindClusterRemoved  diff.Kind = "cluster_removed"
	kindFile            diff.Kind = "file"
)

// comparison collects the differences between two sides.
type comparison struct {
	Options
	was, now *side
	report   Report

	// These are the pairs.
	files   fileTable
	proxies []proxyPair
	updates []*assignmentPair

	errors   errorTable     // of the changed files
	unlinked *unlinkedPaths // that the new side no longer follows

	// With these, a step tells the later ones what it has covered.
	compared        ledger
	comparedFlows   map[route.FlowID]bool  // the routes of the new side whose own comparison shows what their requests lose
	clustersChanged bool                   // an assignment or a cluster differs
	rejections      map[reportedError]bool // the errors that have a reason

	labels  labelindex.Cache              // the hosts of each assignment, by their labels
	finders map[*eds.Resource]*eds.Finder // see spanOf
}

// newComparison indexes two sides, and pairs their files, proxies and assignments.
func newComparison(before, after Side, o Options) *comparison {
	c := &comparison{
		Options:       o,
		was:           newSide(before, o.Routing),
		now:           newSide(after, o.Routing),
		report:        Report{Notes: mergeNotes(before.Notes, after.Notes), lastLines: map[fileLine]int{}},
		errors:        errorTable{},
		compared:      ledger{},
		comparedFlows: map[route.FlowID]bool{},
		rejections:    map[reportedError]bool{},
		finders:       map[*eds.Resource]*eds.Finder{},
	}

	c.files = pairFiles(before, after, cmp.Or(o.Checkout, &Checkout{}).Origins)
	c.was.newNames = c.files.newNames
	c.proxies = c.pairProxies()
	c.lendStaticClusters()
	c.updates = c.pairAssignments()
	c.unlinked = c.findUnlinked()

	for _, p := range c.files.changed {
		if canValidate(p) {
			c.errors[p.New] = sync.OnceValue(func() labelledFile { return c.labelFile(c.withOrigin(p)) })
		}
	}
	return c
}

// clusterComparer has the steps that compare assignments and clusters.
type clusterComparer struct {
	*comparison

	updates     []*update           // one for each of the comparison's
	owners      map[string][]string // the old assignments of each address; see otherOwner
	leavesPaths func() bool         // see readsOutsidePaths
}

// newClusterComparer returns the steps for a comparison.
func newClusterComparer(c *comparison) *clusterComparer {
	updates := grouping.Map(c.updates, func(u *assignmentPair) *update { return &update{assignmentPair: u} })
	steps := &clusterComparer{comparison: c, updates: updates}
	steps.leavesPaths = sync.OnceValue(steps.readsOutsidePaths)
	return steps
}

// routeComparer has the steps that compare bootstraps, listeners and routes.
type routeComparer struct {
	*comparison

	sharedRoutes    map[firstChains]*sharedRoutes
	followedDomains map[domainMove]bool
	equalProxies    map[*side]map[*proxy]*proxy // see firstEqual
	sharedFlows     map[sharedFlow]flowResults

	// These are kept for reviewDeadRoutes and reviewEmptySubsets.
	addedTargets, editedTargets []newTarget
}

// newRouteComparer returns the steps for a comparison.
func newRouteComparer(c *comparison) *routeComparer {
	return &routeComparer{
		comparison:      c,
		sharedRoutes:    map[firstChains]*sharedRoutes{},
		followedDomains: map[domainMove]bool{},
		equalProxies:    map[*side]map[*proxy]*proxy{},
		sharedFlows:     map[sharedFlow]flowResults{},
	}
}

// fileComparer has the step that accounts for each changed file.
type fileComparer struct {
	*comparison

	// These are set if there is a Checkout.
	advisors       [2]*rendering.Advisor
	needsRendering map[string]bool // the changed files that belong to a chart or kustomization without a rendering
	unread         []string        // the changed files that were not read as configuration
}

// newFileComparer returns the step for a comparison.
func newFileComparer(c *comparison) *fileComparer { return &fileComparer{comparison: c} }

// compareSides runs the steps of one comparison. Their order matters, because a step leaves out what an earlier one has reported.
func compareSides(before, after Side, o Options) (*Report, error) {
	c := newComparison(before, after, o)
	inClusters, inRoutes, inFiles := newClusterComparer(c), newRouteComparer(c), newFileComparer(c)

	steps := []struct {
		run     func() error
		applies bool
	}{
		{inClusters.compareAssignments, true},
		{inClusters.compareClusters, o.comparesAll()},
		{inRoutes.compareProxies, o.Name == ""},
		{inRoutes.checkNotServed, o.comparesAll()},
		{inFiles.compareFiles, o.comparesAll()},
		{inRoutes.reviewDeadRoutes, o.comparesAll()},
		{inRoutes.reviewEmptySubsets, o.comparesAll()},
		{inClusters.checkSubsets, true},
		{inClusters.findLeftOut, true},
	}
	for _, step := range steps {
		if !step.applies {
			continue
		}
		if err := step.run(); err != nil {
			return nil, err
		}
	}

	c.report.Notes = append(c.clientNotes(), c.report.Notes...)
	c.dropUnnamed()
	c.hideSecretSummaries()
	return &c.report, nil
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

// comparesAll reports whether no option limits the comparison.
func (o Options) comparesAll() bool { return o.Name == "" && !o.AssignmentsOnly }

// whole reports whether anything that only one side has was added or removed.
func (c *comparison) whole() bool { return c.was.Whole && c.now.Whole }

// codeNotCompared is the code of the notes about what a comparison leaves out.
const codeNotCompared = "not-compared"

func (c *comparison) note(code, format string, args ...any) {
	c.report.Notes = append(c.report.Notes, diag.Notef(code, format, args...))
}

func newResult(name, oldFile, newFile string, changes ...diff.Change) *Result {
	return &Result{Result: &diff.Result{Name: name, OldFile: oldFile, NewFile: newFile, Changes: changes, Traffic: []diff.Traffic{}}}
}

// add puts a result in the report if it has changes, and those of its changes that have no effect in Report.Other. A
// rejection in its traffic cannot fail the gate if a real proxy may load the file.
func (c *comparison) add(r *Result) {
	mayLoad := func(file labelledFile) bool { return file.mayLoad }
	if c.comparesAll() && slices.ContainsFunc(r.Traffic, newlyRejected) && slices.ContainsFunc(c.errors.around(r.NewFile), mayLoad) {
		r.doubt = checkLoads
	}

	var other []diff.Change
	for _, ch := range r.Changes {
		if ch.Effect == diff.NoEffect {
			other = append(other, ch)
		}
	}
	r.Changes = slices.DeleteFunc(r.Changes, func(ch diff.Change) bool { return ch.Effect == diff.NoEffect })

	if !r.Same() {
		c.report.Results = append(c.report.Results, r)
	}
	if len(other) > 0 {
		harmless := newResult(r.Name, r.OldFile, r.NewFile, other...)
		harmless.label = r.label
		c.report.Other = append(c.report.Other, harmless)
	}
}
