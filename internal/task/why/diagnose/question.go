package diagnose

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/suggest"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/selector"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Question narrows a diagnosis. The zero value asks about everything, for Envoy.
type Question struct {
	Request   *route.Request
	Listener  string // that receives Request
	Name      string // of a cluster or assignment
	Endpoints *selector.Selector

	Client diag.Client
	// VersionKnown is set if the user has named the version of Envoy.
	VersionKnown bool
	Advice       diag.Advice
	// Live has the inputs that are running clients, by name.
	Live map[string]*source.Client
	// Unread names what the form of the live inputs leaves out.
	Unread []Gap
	// Observed has the counters of those that are Envoys.
	Observed map[string]*Observation
	Sources  Sources
	// Container names a proxy's container in a kubectl command; it may be empty.
	Container string
	// KubectlFlags is appended to a kubectl command to select the same Kubernetes cluster.
	KubectlFlags string
}

func (q *Question) narrowed() bool { return q.Request != nil || q.Name != "" || q.Endpoints != nil }

// RoutedClusters returns the clusters to which the question's request leads. It returns none for a question about hosts, and
// ignores errors, which RunForClients reports.
func RoutedClusters(ctx context.Context, config workspace.Config, args []string, q *Question) (clusters []string) {
	if q.Request == nil || q.Endpoints != nil {
		return nil
	}
	ws, err := workspace.Open(ctx, config)
	if err != nil {
		return nil
	}
	inv, _ := ws.Inventory(ctx, args)
	if inv == nil {
		return nil
	}
	for _, p := range inv.Proxies() {
		flow, err := p.Find(*q.Request, q.Listener)
		if err != nil || flow == nil || q.Live[p.File] == nil {
			continue
		}
		o := p.SimulationOptions(nil)
		for _, t := range flow.Split(diag.Envoy, route.Runtime(p.Bootstrap, o), o).Targets {
			clusters = append(clusters, t.Cluster)
		}
	}
	return clusters
}

// QuestionError reports a question that does not fit the input.
type QuestionError struct{ error }

func (e QuestionError) Unwrap() error { return e.error }

// resolveName finds the clusters that have the question's name or ask for it.
func (d *diagnosis) resolveName() {
	if d.Name == "" {
		return
	}

	d.named = map[string]bool{d.Name: true} // a route or a log may have a cluster that the input lacks
	filter := workspace.FilterByName([]string{d.Name}, d.inv.Files)
	for _, r := range workspace.ResourcesOf(d.inv.Files) {
		if filter.IsNamed(r) {
			d.named[r.ClusterName()] = true
			d.namedResources = append(d.namedResources, r)
		}
	}
}

// asksAbout reports whether the question's name and selector allow a cluster. r may be nil.
func (w *walk) asksAbout(cluster string, r *eds.Resource) bool {
	if w.Name != "" {
		if r != nil && r.Cluster != nil && r.Cluster.FromFlag { // it may be attached to every assignment
			return cluster == w.Name || r.HasName(w.Name)
		}
		return w.named[cluster]
	}
	if w.Endpoints == nil || w.Request != nil {
		return true
	}
	return r != nil && len(w.matching(cluster, r)) > 0
}

// asksAboutRoute reports whether the question covers what filters do to the requests of a split.
func (w *walk) asksAboutRoute(split *simulate.Split) bool {
	return w.Request != nil || !w.narrowed() || slices.ContainsFunc(split.Targets, func(t simulate.Target) bool { return w.named[t.Cluster] })
}

// matching returns the places of the hosts that the question's selector matches.
func (d *diagnosis) matching(cluster string, r *eds.Resource) map[selector.Ref]bool {
	refs := map[selector.Ref]bool{}
	selected, _ := d.Endpoints.Select(selector.View(r, cluster)) // checkQuestion reports a selector that matches nothing
	for _, ref := range selected {
		refs[ref] = true
	}
	return refs
}

// checkQuestion accounts for a name or a selector that matches nothing.
func (w *walk) checkQuestion(all []workspace.Assignment) error {
	if w.Name != "" {
		if err := w.checkName(); err != nil {
			return err
		}
	}
	if w.Endpoints == nil {
		return nil
	}
	if isList := len(selector.Members(*w.Endpoints)) > 1; w.selected && !isList {
		return nil
	}

	candidates := w.inQuestion
	if w.Name == "" && w.Request == nil {
		for _, a := range all {
			candidates = append(candidates, a.Resource)
		}
	}
	if len(candidates) > 0 {
		w.explainUnreachedHosts(candidates, all)
	}
	return nil
}

// checkName adds the named clusters that the walk has not reached to the question. An unknown name is an error, unless a running
// proxy lacks the cluster, or a log may mention it.
func (w *walk) checkName() error {
	if w.Request != nil && w.examined[w.Name] { // other clusters with the name are not on the request's way
		return nil
	}

	var unreached []string
	for _, r := range w.namedResources {
		if cluster := r.ClusterName(); !w.examined[cluster] && !slices.Contains(unreached, cluster) {
			unreached = append(unreached, cluster)
		}
	}
	if len(unreached) > 0 {
		w.gapForEndpoints(unreached...)
	}

	isKnown := w.examined[w.Name] || len(w.namedResources) > 0
	for _, name := range append(workspace.NamesOf(w.namedResources...), w.Name) {
		w.examined[name] = true
	}
	if isKnown {
		return nil
	}

	known := workspace.NamesOf(workspace.ResourcesOf(w.inv.Files)...)
	mayExplain := func(c *Cause) bool { return c.Subject == "CDS" || c.Subject == w.Name || c.Code == disconnected }
	if !w.hasLogs() && !slices.ContainsFunc(w.Causes, mayExplain) {
		return QuestionError{suggest.NoSuchName(w.Name, known)}
	}
	text := fmt.Sprintf("the input has no cluster or assignment named %q", w.Name)
	w.note("name-unknown", "%s", strings.Join(append([]string{text}, suggest.Hints(w.Name, known)...), "; "))
	return nil
}

// narrow removes the causes that have passed without harm, and those that the question does not lead to.
func (d *diagnosis) narrow() {
	d.Causes = slices.DeleteFunc(d.Causes, func(c *Cause) bool { return c.passed && c.Measured == nil })
	before := len(d.Causes)
	waits := slices.ContainsFunc(d.Causes, func(c *Cause) bool { return c.Code == warming && d.examined[c.Subject] })
	d.Causes = slices.DeleteFunc(d.Causes, func(c *Cause) bool { return !d.concerns(c, waits) })
	if n := before - len(d.Causes); n > 0 {
		d.note("causes-left-out", "%s about other resources left out; ask without --route, --name and --endpoint to see all", escape.Count(n, "cause"))
	}
}

// concerns reports whether the question leads to a cause. waits is set if one of its clusters is warming.
func (d *diagnosis) concerns(c *Cause, waits bool) bool {
	selectsHosts := d.Endpoints != nil && d.selected
	if d.Request == nil && d.Name == "" && !selectsHosts {
		return true
	}

	switch c.kind {
	case admindump.OfCluster:
		mayLeadAnywhere := d.Request != nil && !d.path.followed
		return d.examined[c.Subject] || mayLeadAnywhere
	case admindump.OfListener, admindump.OfRoutes: // one that was not applied may be what the request lacks
		return d.Request != nil && (!d.path.routed || slices.Contains(d.path.resources, c.Subject))
	case admindump.OfSecret: // the pages do not show who waits for it
		return d.Request != nil || waits || d.lacksSecret
	}
	return true
}
