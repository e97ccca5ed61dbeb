package simulate

import (
	"cmp"
	"errors"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/whatif"
	"github.com/edsctl/edsctl/internal/project/istio"
	"github.com/edsctl/edsctl/internal/project/routing"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/simulate/scenario"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// request checks the flags and returns the request to follow, or nil for --routes.
func (o *simulateOptions) request() (*route.Request, error) {
	switch {
	case o.Route == "" && o.DescribesRequest():
		return nil, exit.Usagef("--method and --request-header need --route")
	case o.Route == "" && !o.AllRoutes:
		return nil, exit.Usagef("--listener needs --route or --routes")
	case o.Route != "" && o.AllRoutes:
		return nil, exit.Usagef("--route cannot be combined with --routes")
	case o.name != "":
		return nil, exit.Usagef("--name cannot be combined with --route or --routes")
	case o.AllRoutes:
		return nil, nil
	}
	return o.ParseRequest()
}

// routeSubjects is subjectsIn for --route and --routes.
func (l *subjectLoader) routeSubjects(inv *workspace.Inventory) ([]scenario.Subject, []workspace.Assignment, error) {
	request, err := l.request()
	if err != nil {
		return nil, nil, err
	}
	if l.AllRoutes && l.rps > 0 {
		const text = "each route is assumed to receive the whole --rps, and a host's load is not summed over routes"
		l.gaps.AddNotes(diag.Note{Code: "rps-per-route", Text: text})
	}
	if err := whatif.ResolveNodeLocality(l.shared, inv.Assignments); err != nil {
		return nil, nil, err
	}

	l.gaps.AddNotes(inv.UnusedInputs()...)

	match := l.MatchForAll(inv.Assignments)
	rejections, withoutFile := l.rejectionsIn(inv), inv.WithoutEDSFile()
	var subjects []scenario.Subject
	var listeners []string
	for _, p := range inv.Proxies() {
		flows, err := l.flows(p, request)
		if err != nil {
			return nil, nil, err
		}
		l.unsimulated = cmp.Or(l.unsimulated, l.missedByFlows(withoutFile, p, flows))
		l.noteMissingInputs(inv, p, flows)
		listeners = append(listeners, p.Routes().Listeners()...)
		options := withDocumentedOverride(p.SimulationOptions(l.shared))
		options.MetadataMatch = match
		for _, flow := range flows {
			for _, client := range p.Validation.Clients {
				subjects = append(subjects, scenario.Subject{
					Name: flow.Name, Client: client, Resource: &eds.Resource{File: p.File, Bootstrap: p.Bootstrap}, Options: options,
					Obstacle: cmp.Or(p.Obstacle(), rejections[p.Deployment]),
					Simulate: func(o *simulate.Options) (*simulate.Result, error) { return simulateFlow(p, flow, client, o) },
				})
			}
		}
	}

	switch {
	case len(subjects) > 0:
		return subjects, inv.Assignments, nil
	case l.Listener != "" && len(listeners) > 0 && !slices.Contains(listeners, l.Listener):
		return nil, nil, exit.Usagef("--listener: unknown listener %q; available listeners: %s", l.Listener, phrase.List(listeners, phrase.Many))
	case l.Listener == "" && slices.ContainsFunc(inv.Proxies(), (*routing.Proxy).HasRoutes):
		return nil, nil, hint.With(errors.New("the input has no routes for user traffic"), "to follow the others, give --listener one of "+phrase.List(listeners, phrase.Many))
	}
	return nil, nil, hint.With(errors.New("the input has no routes or TCP proxies"),
		"pass a bootstrap with listeners, its LDS and RDS files, a config dump, or the output of 'edsctl fetch --with-listeners'")
}

// noteMissingInputs names what the paths lack for some served routes: an assignment whose name differs from its cluster's, or a
// whole cluster. Another file then stands in for that, and may be an old copy.
func (l *subjectLoader) noteMissingInputs(inv *workspace.Inventory, p *routing.Proxy, flows []*route.Flow) {
	if p.Bootstrap != nil || !l.inputs.OnlyFiles || len(inv.Sidecars)+len(inv.Built) > 0 {
		return
	}

	isInput := grouping.Set(inv.Files, func(f *workspace.File) string { return f.Name })
	splits := grouping.Map(flows, func(f *route.Flow) *simulate.Split { return f.Split(diag.Envoy, nil, l.shared) })
	for _, name := range clustersWithTraffic(splits) {
		switch r := p.Assignment(name); {
		case r == nil || r.Cluster == nil:
		case r.Kind() == eds.KindCluster && r.Name != name:
			l.gaps.AddNotes(diag.Notef("cluster-context", "cluster %s asks for the assignment %q, which is not in the input", name, r.Name))
		case !r.Cluster.FromFlag && !isInput[r.File] && !isInput[r.Cluster.File]:
			l.gaps.AddNotes(diag.Notef("cluster-context", "cluster %s is taken from %s, which is not among the paths", name, r.Cluster.File))
		}
	}
}

// simulateFlow simulates a flow without the labels that a filter may set. The requests that depend on them are untraced.
func simulateFlow(p *routing.Proxy, flow *route.Flow, client diag.Client, o *simulate.Options) (*simulate.Result, error) {
	result, err := p.Simulate(flow, client, o)
	filterMatters := client == diag.Envoy && o.MetadataMatch == nil && flow.FilterMayChooseSubset()
	if err != nil || !filterMatters {
		return result, err
	}

	split := flow.Split(client, route.Runtime(p.Bootstrap, o), o)
	for _, cluster := range result.Clusters {
		if r := p.Assignment(cluster.Name); r.HasSubsets() {
			result.AddNotes(route.NoteFilterChooses(cluster.Name))
			scenario.LeaveClusterToFilter(result, cluster.Name, route.ShareWithoutSubset(split, r, cluster.Aggregate))
		}
	}
	return result, nil
}

func (l *subjectLoader) flows(p *routing.Proxy, request *route.Request) ([]*route.Flow, error) {
	if request == nil {
		return p.Flows(l.Listener), nil
	}
	flow, err := p.Find(*request, l.Listener)
	if errors.Is(err, istio.ErrNoListener) || errors.Is(err, route.ErrNoHost) {
		return nil, exit.Usagef("--route: %w", err)
	}
	if err != nil {
		return nil, hint.With(exit.Usagef("%s: %w", p.File, err), "choose one with --listener")
	}
	if flow == nil {
		return nil, nil
	}
	l.gaps.AddNotes(p.ExplainCatchAll(*request, flow)...)
	return []*route.Flow{flow}, nil
}
