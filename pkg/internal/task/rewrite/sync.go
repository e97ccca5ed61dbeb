package rewrite

import (
	"errors"
	"fmt"
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/author"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/read/hostlist"
)

// Sync is a request to make the endpoints of an assignment match a list.
type Sync struct {
	List     *hostlist.List
	ListName string
	MaxLoad  float64
	Prune    bool // delete the localities that become empty
	Settings Settings
	// Remarks is filled in as the verb runs.
	Remarks []Remark
}

// Remark is something that the report of an edit says after the changes.
type Remark struct {
	IsWarning bool
	Text      string
}

// The steps of a sync. Each is a separate pass over the text, because their patches could overlap.
const (
	stepUpdate  = iota // change the fields of endpoints and localities
	stepMembers        // add and remove endpoints, and add localities
	stepMove           // move endpoints between localities
	stepPrune
	syncSteps
)

// SyncVerb returns the edit for one run of s. Its error is a *RefusedError if the final result would be harmful.
func (f *File) SyncVerb(s *Sync) author.Verb {
	linked := f.assignments(f.File.File)
	var plans []*syncPlan // in the order in which each step visits the assignments
	var verb author.Verb
	for step := range syncSteps {
		visited := 0
		verb.Steps = append(verb.Steps, func(cla *endpointv3.ClusterLoadAssignment) (*author.Outcome, error) {
			outcome := &author.Outcome{}
			if step == stepUpdate {
				p, err := f.planSync(s, cla, usersOf(cla, linked))
				if err != nil {
					return nil, err
				}
				plans = append(plans, p)
				outcome.Messages = p.describe()
			}
			outcome.Want = plans[visited].after(step)
			visited++
			return outcome, nil
		})
	}
	return verb
}

// usersOf returns an assignment once for each cluster that uses it.
func usersOf(cla *endpointv3.ClusterLoadAssignment, linked []*workspace.Assignment) []*workspace.Assignment {
	return slices.DeleteFunc(slices.Clone(linked), func(a *workspace.Assignment) bool {
		return a.Assignment != cla && !proto.Equal(a.Assignment, cla)
	})
}

func (f *File) planSync(s *Sync, cla *endpointv3.ClusterLoadAssignment, users []*workspace.Assignment) (*syncPlan, error) {
	if len(users) == 0 {
		return nil, &RefusedError{Reason: "the cluster takes its endpoints from EDS and does not use this assignment"}
	}
	p, err := newSyncPlan(cla, s.List.Hosts)
	if err != nil {
		return nil, &ListError{s.ListName, err}
	}
	if whole := p.cutShort(s.List.OpenEnd); whole != "" {
		reason := fmt.Sprintf("%s ends in %q without a line break, which looks like the beginning of %s", s.ListName, s.List.OpenEnd, whole)
		return nil, &RefusedError{Reason: reason, CutShort: true}
	}
	p.prune = s.Prune
	checks := healthChecksOf(users, f.Profile.Validation.Clients)
	p.schedule(checks)
	if p.isNewChange() {
		err := f.judge(s, users, p.accepted(), p.final())
		if refused, ok := errors.AsType[*RefusedError](err); ok {
			refused.Unlisted, refused.Hosts = p.countUnlisted()
		}
		if err != nil {
			return nil, err
		}
	}
	for _, r := range p.remarks(checks) {
		s.remark(r.IsWarning, "%s: %s", users[0].Name, r.Text)
	}
	return p, nil
}

func (s *Sync) remark(isWarning bool, format string, args ...any) {
	if r := (Remark{isWarning, fmt.Sprintf(format, args...)}); !slices.Contains(s.Remarks, r) {
		s.Remarks = append(s.Remarks, r)
	}
}

// ListError says why a list does not fit an assignment.
type ListError struct {
	List string
	Err  error
}

func (e *ListError) Error() string { return e.List + ": " + e.Err.Error() }
func (e *ListError) Unwrap() error { return e.Err }

// healthChecks is how the active health checks of an assignment's clusters affect an update in Envoy.
type healthChecks struct {
	unknown      bool // no cluster was found
	delayNew     bool // a new host gets no traffic before its first check
	keepsRemoved bool // a removed host stays while it passes its checks
}

func healthChecksOf(users []*workspace.Assignment, clients []diag.Client) (checks healthChecks) {
	if len(clients) > 0 && !slices.Contains(clients, diag.Envoy) {
		return checks
	}
	for _, a := range users {
		if a.Cluster == nil {
			checks.unknown = true
			continue
		}
		// A cluster with its own load_assignment is replaced as a whole, once its hosts have been checked.
		if cluster := a.Cluster.Message; eds.ClusterType(cluster) == eds.TypeEDS && len(cluster.GetHealthChecks()) > 0 {
			checks.delayNew = true
			checks.keepsRemoved = checks.keepsRemoved || !cluster.GetIgnoreHealthOnHostRemoval()
		}
	}
	return checks
}
