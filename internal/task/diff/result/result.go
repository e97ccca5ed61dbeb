package result

import (
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Result is the comparison of one assignment, cluster, listener, route, bootstrap or file.
type Result struct {
	*diff.Result
	Findings []diag.Finding // of the rules about updates

	Reasons []Reason // for the gate, besides those that the changes and the traffic show
	// Explained is set if Reasons covers the changes whose effect is not computed. Otherwise each is a reason for review.
	Explained bool
	circumstances
	SubsetShift float64 // the share that a route moves between subsets
	// Subsets has the traffic of the changed subsets that no compared route shows.
	Subsets []SubsetTraffic     `json:"-"`
	LeftOut []workspace.LeftOut // the proxies that may get the changed hosts, but were not checked

	// Environments are those of the settings that the change touches, sorted. IsUnlisted is set if it also touches a file in none.
	Environments []string
	IsUnlisted   bool
	// HasNamesakes is set if another file has a subject of the same name.
	HasNamesakes bool

	JudgedRoutes *JudgedRoutes `json:"-"` // of a changed assignment

	// FailureChecks has, for each client, a condition that the input cannot show and under which no more requests fail.
	FailureChecks [len(diag.Clients)]string
}

// circumstances are what the gate needs to know about a Result besides its changes and its traffic.
type circumstances struct {
	Alias      string // see Reason.Alias
	Assignment string // see Reason.Assignment
	// Edit is set if the change of a route's destination is one edit with all that follows from it.
	Edit      Edit
	WholeEdit bool // Edit covers every change of the result
	// Settings has the kinds of a route's settings, by the Field of their changes.
	Settings   map[string]route.SettingKind `json:"-"`
	Unhashed   bool                         // no request has a hash key, whatever the load balancer
	IsIdle     bool                         // no route gives the hosts requests, before or after the change
	LoadGap    LoadGap                      // why some hosts that gain traffic have no load factors
	Estimate   *HostLoad                    `json:"-"` // the highest load factor among those that take a route or subset to be alone, or nil
	BusyLoad   *HostLoad                    `json:"-"` // the highest load factor under load, or nil if the load makes no difference
	Settled    []diff.Traffic               // see SettledTraffic
	AsAccepted []diff.Traffic               // the same, without an error of the cluster that both versions have
	// TakenFrom names another route if the traffic is only those of its requests that this route takes.
	TakenFrom    string
	TakesFrom    []FileLine // where those routes are on the new side
	Destinations string     // the old and the new action of a route, such as "blue -> green"
	Hides        []FileLine // the matches of the routes that a ReasonShadowed is about
	HidesNamed   bool       // one of those routes led to the cluster that the user asks about
	// IsCanaryStep is set for each client whose shift needs only a limit on the load.
	IsCanaryStep [len(diag.Clients)]bool
	// ReviewedShift is set if a shift of any size needs review instead of failing.
	ReviewedShift *ShiftReview    `json:"-"`
	SubsetHarm    *SubsetHarm     `json:"-"` // the worst harm to requests that select a subset, or nil
	Failover      *MemberFailover `json:"-"` // nil unless other members take over the failing requests
	// RestsOnSample is set if the figures were computed from a placeholder's sample, so that no limit applies to them.
	RestsOnSample bool
	// Doubt is set if the result rests on a guess, and so cannot fail the gate. It completes the words "check that".
	Doubt string
	wording
}

// ShiftReview has the words for a shift that needs review whatever its size: what causes it, and what to check.
type ShiftReview struct{ Cause, Check string }

// wording is what a Result has only for people. See Display.
type wording struct {
	DisplayName string // its name without indexes, or ""
	Rerouted    bool   // the traffic is only those requests that one route takes from another
	ForDomain   string // follows the name if the traffic is only that of a moved domain
	// Takeover describes a new route that takes requests from another.
	Takeover        Display
	Unmatched       string // describes a route whose requests find no other
	AddsOrRemoves   bool   // the route of Takeover is new, or that of Unmatched is gone
	InheritsRetries bool   // the virtual host of the route has a retry policy
	// Twins are the results of all uses of an assignment that has several.
	Twins   []*Result `json:"-"`
	Cluster string    // of this use, if there are twins
}

// The kinds of changes that only a comparison of whole configurations finds.
const (
	KindListener        diff.Kind = "listener"
	KindListenerAdded   diff.Kind = "listener_added"
	KindListenerRemoved diff.Kind = "listener_removed"
	KindClusterAdded    diff.Kind = "cluster_added"
	KindClusterRemoved  diff.Kind = "cluster_removed"
	KindFile            diff.Kind = "file"
)

// New returns a result with some changes, and without traffic. A file is "" if that side lacks the subject.
func New(name, oldFile, newFile string, changes ...diff.Change) *Result {
	return &Result{Result: &diff.Result{Name: name, OldFile: oldFile, NewFile: newFile, Changes: changes, Traffic: []diff.Traffic{}}}
}

// AddReason adds a reason for the gate.
func (r *Result) AddReason(reason Reason) { r.Reasons = append(r.Reasons, reason) }

// Fail adds a reason to fail, at the place of a change.
func (r *Result) Fail(kind string, at diff.Change, format string, args ...any) {
	r.AddReason(NewReason(kind, r.Name, at, fmt.Sprintf(format, args...)))
}

// AskReview adds a review. check completes the words "check that".
func (r *Result) AskReview(kind string, at diff.Change, message, check string) {
	r.AddReason(NewReason(kind, r.Name, at, message).ForReview(check))
}

// FirstComputedChange returns the first change whose effect is computed, or else the first of all.
func (r *Result) FirstComputedChange() diff.Change {
	return r.Changes[max(0, slices.IndexFunc(r.Changes, func(c diff.Change) bool { return c.Effect == diff.Computed }))]
}

// ChangeOfHost returns the change of a host, or else the first change whose effect is computed.
func (r *Result) ChangeOfHost(address string) diff.Change {
	if i := slices.IndexFunc(r.Changes, func(c diff.Change) bool { return c.Address == address }); i >= 0 {
		return r.Changes[i]
	}
	return r.FirstComputedChange()
}

// HasChange reports whether any change of some results matches.
func HasChange(results []*Result, matches func(*Result, *diff.Change) bool) bool {
	return slices.ContainsFunc(results, func(r *Result) bool {
		return slices.ContainsFunc(r.Changes, func(c diff.Change) bool { return matches(r, &c) })
	})
}

// MayAffectRequests reports whether a result has a change that can affect requests.
func (r *Result) MayAffectRequests() bool {
	return slices.ContainsFunc(r.Changes, func(c diff.Change) bool { return c.Effect != diff.NoEffect })
}

// Title returns the name of the result, with its cluster if the assignment is compared under another one too.
func (r *Result) Title() string {
	if slices.ContainsFunc(r.Twins, func(twin *Result) bool { return twin.Cluster != r.Cluster }) {
		return r.Name + clusterSuffix(r.Cluster)
	}
	return r.Name
}

func clusterSuffix(name string) string { return " (cluster " + name + ")" }
