package simulate

import (
	"cmp"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/cmdutil/inputs"
	"github.com/edsctl/edsctl/internal/cmdutil/output"
	"github.com/edsctl/edsctl/internal/cmdutil/whatif"
	"github.com/edsctl/edsctl/internal/project/routing"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/simulate/scenario"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// loadedSubjects is what a set of inputs has to simulate, and what it lacks.
type loadedSubjects struct {
	subjects     []scenario.Subject
	involved     []workspace.Assignment
	all          []workspace.Assignment // including those that --name leaves out
	unedited     []workspace.Assignment // all, as the files have them; nil without edits
	edits        editEffects
	environments workspace.Environments
	gaps         inputs.Gaps
	result       *output.Outcome // has the inputs that were not read
	// unsimulated says which traffic the limits would miss, so that they cannot pass. It is nil if they see all of it.
	unsimulated error
	outage      *diag.Finding // see findOutage
}

// subjectLoader collects the gaps during one call of load.
type subjectLoader struct {
	*simulateRun
	inputs *inputs.Set
	shared *simulate.Options // the run's, with the cache and the resolved locality of these inputs
	all    []workspace.Assignment
	gaps   inputs.Gaps
	result *output.Outcome

	environments workspace.Environments
	unsimulated  error
	outage       *diag.Finding
}

// load reads a set of inputs. It returns their gaps even with an error, which they may explain.
func (r *simulateRun) load(set *inputs.Set) (loadedSubjects, error) {
	shared := *r.settings
	shared.Cache = &simulate.Cache{}
	if err := r.DescribeCaller(r.cmd.Context(), set.FlagConfig(), &shared); err != nil {
		return loadedSubjects{result: set.NewOutcome()}, err
	}
	set.OmitNodeLocality(&shared)

	l := &subjectLoader{simulateRun: r, inputs: set, shared: &shared, result: set.NewOutcome()}
	load := l.loadSubjects
	if l.wantsFleet() {
		load = l.loadFleets
	}
	subjects, involved, err := load(set.Names)
	return loadedSubjects{
		subjects: subjects, involved: involved, all: l.all, environments: l.environments, gaps: l.gaps, result: l.result,
		unsimulated: l.unsimulated, outage: l.outage,
	}, err
}

// checkAgainstFiles fails if --resolve or --output does not fit the files that the subjects come from.
func (o *simulateOptions) checkAgainstFiles(paths []string, involved []workspace.Assignment) error {
	if err := o.UnknownHosts(involved); err != nil {
		return err
	}
	read := slices.Concat(simulatedFiles(involved), paths, []string{o.ClusterFile, o.LocalCluster, o.hashKeysFile})
	return output.OverInput(o.outputs, read)
}

// loadSubjects reads the paths and returns what is to be simulated, together with the assignments involved.
func (l *subjectLoader) loadSubjects(paths []string) ([]scenario.Subject, []workspace.Assignment, error) {
	inv, err := l.inputs.LoadInventory(paths, &l.gaps, l.result)
	if err != nil {
		return nil, nil, err
	}
	l.environments = inv.Environments()
	if len(inv.Sidecars) > 0 { // other proxies in the input are not the caller
		inv = workspace.JoinSidecars(inv.FirstCallers())
	}
	l.all = append(l.all, inv.Assignments...)
	return l.subjectsIn(inv, paths)
}

func (l *subjectLoader) subjectsIn(inv *workspace.Inventory, paths []string) ([]scenario.Subject, []workspace.Assignment, error) {
	l.outage = cmp.Or(l.outage, l.findOutage(inv))
	l.unsimulated = cmp.Or(l.unsimulated, l.brokenBuildError(inv))
	if l.UsesRoutes() {
		return l.routeSubjects(inv)
	}
	in, err := inputs.Named(l.cmd, inv.Assignments, l.name, paths)
	l.unsimulated = cmp.Or(l.unsimulated, l.missedByClusters(inv, in))
	if err != nil {
		return nil, nil, cmp.Or(l.unsimulated, err)
	}
	if err := whatif.ResolveNodeLocality(l.shared, in); err != nil {
		return nil, nil, err
	}

	shared := l.shared
	mayHaveRoutes := !l.inputs.OnlyFiles || slices.ContainsFunc(inv.Proxies(), (*routing.Proxy).HasRoutes)
	if !mayHaveRoutes {
		shared = withoutRouteAdvice(*shared)
	}
	if len(in) > 1 && l.rps > 0 {
		text := "each cluster is assumed to receive the whole --rps"
		if mayHaveRoutes {
			text += "; to divide it as a route does, use --route"
		}
		l.gaps.AddNotes(diag.Note{Code: "rps-per-cluster", Text: text})
	}

	rejections, ofNeighbours := l.rejectionsIn(inv), l.rejectionsAround(inv)
	var subjects []scenario.Subject
	for i := range in {
		for _, client := range in[i].Validation.Clients {
			s := scenario.FromResource(in[i].Resource, client, withDocumentedOverride(l.OptionsFor(&in[i], shared)))
			s.Obstacle = cmp.Or(in[i].Obstacle(), rejections[in[i].Deployment])
			if s.Obstacle == nil && client == diag.Envoy {
				s.Obstacle = ofNeighbours(in[i].Resource)
			}
			subjects = append(subjects, s)
		}
	}
	return subjects, in, nil
}

// withoutRouteAdvice returns the options for files on which --route and --routes fail.
func withoutRouteAdvice(o simulate.Options) *simulate.Options {
	o.Advice = maps.Clone(o.Advice)
	delete(o.Advice, diag.NeedsRoute)
	if o.Advice[diag.NeedsMetadata] != "" {
		o.Advice[diag.NeedsMetadata] += ", or name the directory with its routes"
	}
	if o.Advice[diag.NeedsAllRoutes] != "" {
		o.Advice[diag.NeedsAllRoutes] += ", and name the directory with the routes"
	}
	return &o
}

// withDocumentedOverride gives as-documented in a file's override the full meaning that the flag has in simulate.
func withDocumentedOverride(o *simulate.Options) *simulate.Options {
	o.AsDocumented = o.AsDocumented || o.OriginalAPI
	return o
}
