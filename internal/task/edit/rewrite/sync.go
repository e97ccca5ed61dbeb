package rewrite

import (
	"errors"
	"fmt"
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/edit/author"
	"github.com/edsctl/edsctl/internal/text/hostlist"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Sync is a request to make the endpoints of an assignment match a list.
type Sync struct {
	List     *hostlist.List
	ListName string
	Service  string // selects rows of the list, in place of the assignment's name
	MaxLoad  float64
	Prune    bool // delete the localities that become empty
	Settings Settings
	// Remarks is filled in as the verb runs.
	Remarks []Remark
	// Refused is set if the list was refused, but the edit still takes out the hosts that it reports as down.
	Refused *RefusedError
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
	return f.plannedVerb(func(cla *endpointv3.ClusterLoadAssignment, users []*workspace.Assignment) (*syncPlan, error) {
		return f.planSync(s, cla, users)
	})
}

// plannedVerb returns the edit that carries out a plan for each assignment.
func (f *File) plannedVerb(plan func(*endpointv3.ClusterLoadAssignment, []*workspace.Assignment) (*syncPlan, error)) author.Verb {
	return stepsOf(f, syncSteps, plan, func(p *syncPlan, step int, _ *endpointv3.ClusterLoadAssignment) (*author.Outcome, error) {
		outcome := &author.Outcome{Want: p.after(step), Predecessors: p.predecessors()}
		if step == stepUpdate {
			outcome.AddNotes(p.describe()...)
		}
		return outcome, nil
	})
}

func (f *File) planSync(s *Sync, cla *endpointv3.ClusterLoadAssignment, users []*workspace.Assignment) (*syncPlan, error) {
	if len(users) == 0 {
		return nil, &RefusedError{Reason: "the cluster takes its endpoints from EDS and does not use this assignment"}
	}
	p, err := s.match(cla, users)
	if err != nil {
		return nil, err
	}
	views := f.viewpoints(s.Settings, users)
	p.learnClusters(views)
	if err := p.settleDownHosts(views); err != nil {
		return nil, err
	}
	if p.isNewChange() {
		if err := s.admit(p, views); err != nil {
			return nil, err
		}
	}
	if err := p.schedule(views, s.MaxLoad); err != nil {
		return nil, err
	}
	p.adviseOnNextRuns()
	s.Remarks = p.appendAdvice(s.Remarks)
	return p, nil
}

// learnClusters records how the clusters that use the assignment treat new and removed hosts.
func (p *syncPlan) learnClusters(views []viewpoint) {
	for _, v := range views {
		switch {
		case v.client != diag.Envoy:
		case v.user.Cluster == nil:
			p.clusterUnknown = true
		case hostload.WarmsUp(v.user.Resource, v.options.EnvoyVersion):
			p.warming = append(p.warming, v.user.Cluster.Message)
		}
	}
}

// match plans the change that the assignment's rows of the list ask for.
func (s *Sync) match(cla *endpointv3.ClusterLoadAssignment, users []*workspace.Assignment) (*syncPlan, error) {
	names := []string{cla.GetClusterName()}
	for _, a := range users {
		if a.Cluster != nil && a.HasName(a.Cluster.Message.GetName()) {
			names = append(names, a.Cluster.Message.GetName())
		}
	}

	list, err := s.List.Select(s.Service, names...)
	if err == nil {
		list, err = withLabelColumns(list, cla)
	}
	if err != nil {
		return nil, &ListError{s.ListName, err}
	}
	for _, note := range list.Notes {
		s.remark(Remark{Note: note.About(s.ListName)})
	}

	p, err := newSyncPlan(cla, users, list.Hosts)
	if err != nil {
		return nil, &ListError{s.ListName, err}
	}
	if err := s.checkPlausible(list, p); err != nil {
		return nil, err
	}
	p.prune = s.Prune
	return p, nil
}

// checkPlausible refuses a list that seems to be cut short, to come from a failed source, or to be that of another service.
func (s *Sync) checkPlausible(list *hostlist.List, p *syncPlan) error {
	if whole := p.cutShort(list.OpenEnd); whole != "" {
		reason := fmt.Sprintf("%s ends in %q without a line break, which looks like the beginning of %s", s.ListName, list.OpenEnd.Text, whole)
		return &RefusedError{Reason: reason, CutShort: true}
	}

	hadService := slices.ContainsFunc(p.hosts, func(h *syncedHost) bool { return h.old != nil && !isDown(h.old) })
	if !hadService {
		return nil
	}
	if grouping.Every(list.Hosts, func(h *hostlist.Host) bool { return isDown(h.Endpoint) }) {
		// If the list is right, no edit helps. More likely its source has failed.
		return &RefusedError{Reason: "every host in " + s.ListName + " is stopped or down"}
	}

	replacesAll := grouping.Every(p.hosts, func(h *syncedHost) bool { return h.old == nil || h.isOmitted() })
	if replacesAll && list.OtherService != "" { // as when a service vanishes from a catalog of two
		err := fmt.Errorf("every row belongs to the service %q, and none is a host of %q", list.OtherService, p.old.GetClusterName())
		return &ListError{s.ListName, hint.With(err, "if that is the right service, name it with --service")}
	}
	return nil
}

// admit refuses a harmful plan. If that would leave requests on hosts that are down, it reduces the plan instead.
func (s *Sync) admit(p *syncPlan, views []viewpoint) error {
	err := p.judge(s, views)
	refused, ok := errors.AsType[*RefusedError](err)
	if !ok || !slices.ContainsFunc(p.hosts, (*syncedHost).goesDown) {
		return err
	}
	s.Refused = refused
	p.reduceToRepairs(true)
	err = p.judge(s, views)
	if _, ok := errors.AsType[*RefusedError](err); !ok {
		return err
	}
	p.reduceToRepairs(false)
	return nil
}

func (s *Sync) remark(r Remark) { s.Remarks = withRemark(s.Remarks, r) }

// ListError says why a list does not fit an assignment.
type ListError struct {
	List string
	Err  error
}

func (e *ListError) Error() string { return e.List + ": " + e.Err.Error() }
func (e *ListError) Unwrap() error { return e.Err }
