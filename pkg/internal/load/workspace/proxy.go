package workspace

import (
	"slices"
	"sync"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/edscheck"
	"github.com/edsctl/edsctl/pkg/internal/engine/route"
	"github.com/edsctl/edsctl/pkg/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/internal/read/admindump"
	"github.com/edsctl/edsctl/pkg/simulate"
	"github.com/edsctl/edsctl/pkg/validate"
)

// Proxy is a deployment that has listeners or route configurations.
type Proxy struct {
	*deployment.Deployment
	Validation validate.Options

	files        map[string]*configFile
	chainsByName func() map[string]*deployment.Chain
}

// configFile is an input with a bootstrap, listeners or route configurations, in itself or in files that it references.
type configFile struct {
	*File
	report func() validate.Report
}

// addConfigs remembers the input through which each listener and route configuration was loaded.
func (inv *Inventory) addConfigs(f *File) {
	file := &configFile{f, sync.OnceValue(func() validate.Report { return validate.RunFile(f.File, f.Profile.Validation) })}
	for _, c := range f.Configs {
		if inv.configs == nil {
			inv.configs = map[string]*configFile{}
		}
		inv.configs[c.Entry.File] = file
	}
}

// Proxies returns the deployments that have routing.
func (inv *Inventory) Proxies() []*Proxy {
	var proxies []*Proxy
	for _, d := range inv.Deployments {
		var first *configFile
		if listeners := d.Listeners(); len(listeners) > 0 {
			first = inv.configs[listeners[0].File]
		} else if routes := d.RouteConfigs(); len(routes) > 0 {
			first = inv.configs[routes[0].File]
		}
		if first != nil {
			chains := sync.OnceValue(func() map[string]*deployment.Chain { return chainsByName(d) })
			proxies = append(proxies, &Proxy{d, first.Profile.Validation, inv.configs, chains})
		}
	}
	return proxies
}

// Routes returns the table through which the proxy's requests are followed.
func (p *Proxy) Routes() *route.Table { return route.NewTable(p.Chains()) }

// HasRoutes reports whether the input has any of the proxy's routes or TCP proxies, and not just references to them.
func (p *Proxy) HasRoutes() bool {
	return slices.ContainsFunc(p.Routes().Flows(""), (*route.Flow).Known)
}

// SimulationOptions completes base, which may be nil, for the routes of this proxy.
func (p *Proxy) SimulationOptions(base *simulate.Options) *simulate.Options {
	o := edscheck.SimulationOptions(&eds.Resource{Source: p.Validation.Source}, p.Validation, base)
	o.Clusters = p.Deployment
	if s := p.sidecar(); s != nil {
		o.MayBeElsewhere = s.MayBeElsewhere
	}
	return o
}

// Simulate follows one of the proxy's flows to the endpoints.
func (p *Proxy) Simulate(flow *route.Flow, client diag.Client, o *simulate.Options) (*simulate.Result, error) {
	split := flow.Split(client, route.Runtime(p.Bootstrap, o), o)
	if note, warming := p.warming(flow); warming {
		split = unavailable(split, note)
	} else if client == diag.Envoy {
		p.failWithoutResources(flow, split)
	}
	p.explainUntraced(split)
	rejection, undecoded := p.rejection(flow, client)
	if rejection != nil && (undecoded || !o.Force) {
		split.Verdict = rejection
	}
	if p.Bootstrap == nil && p.Complete() && slices.ContainsFunc(split.Targets, func(t simulate.Target) bool { return p.Assignment(t.Cluster) == nil }) {
		split.TypedNotes.Add(diag.Note{Code: "no-bootstrap", Text: "the bootstrap is not in the input, and is assumed not to define the clusters that the CDS response lacks"})
	}
	result, err := simulate.FromSplit(split, client, o)
	if err == nil && rejection != nil && (client == diag.Envoy || !undecoded) {
		result.Verdict, result.Message = string(rejection.Kind), rejection.Message
	}
	return result, err
}

// warming returns a note if the pages of a running proxy show that the listener of a flow is warming or lacks its routes, or if a
// server does not deliver either.
func (p *Proxy) warming(flow *route.Flow) (diag.Note, bool) {
	part := flow.Parts()[0]
	listener, ok := part.Message.(*listenerv3.Listener)
	if file := p.files[part.File]; ok && file != nil {
		for _, c := range file.Configs {
			if !c.Inactive {
				continue
			}
			_, isRoutes := c.Message.(*routev3.RouteConfiguration)
			_, isListener := c.Message.(*listenerv3.Listener)
			switch state, name := c.Entry.Problems[0], c.Entry.Name; {
			case state.Rule == admindump.ListenerWarming && (name == "" || name == listener.GetName()),
				state.Rule == admindump.ResourceNotReceived && isListener && name != "" && name == listener.GetName(),
				state.Rule == admindump.ResourceNotReceived && isRoutes && !flow.Known() && name == flow.RouteConfigName():
				return diag.Note{Code: state.Rule, Text: state.Message}, true
			}
		}
	}
	return diag.Note{}, false
}

// rejection returns a client's verdict if it does not accept the bootstrap, listener or route configuration of a flow.
// undecoded is set if the message lacks some of its text, so that no shares can be computed from it.
func (p *Proxy) rejection(flow *route.Flow, client diag.Client) (verdict *diag.Verdict, undecoded bool) {
	for _, part := range flow.Parts() {
		file := p.files[part.File]
		if file == nil {
			continue
		}
		for _, c := range file.Configs {
			entry := c.Entry
			inBootstrap := entry.Shape == eds.ShapeBootstrap && entry.Bootstrap == p.Bootstrap
			if c.Message != part.Message && !inBootstrap {
				continue
			}
			judge := client
			if entry.Unreadable { // only Envoy has a verdict on text
				judge = diag.Envoy
			}
			reported := file.report().Resources
			i := slices.IndexFunc(reported, func(r validate.Resource) bool {
				kind := r.Verdicts[judge].Kind
				return r.Kind != "" && r.File == entry.File && r.Name == entry.Name && r.Start == entry.Start() && kind == diag.Rejected
			})
			if i >= 0 {
				return &reported[i].Verdicts[judge], entry.Unreadable
			}
			if entry.Unreadable {
				return &diag.Verdict{Kind: diag.Unknown, Message: AbsentError(entry).Error()}, true
			}
		}
	}
	return nil, false
}
