// Package routing follows requests through a loaded proxy, with the verdicts on its listeners and routes and what it has yet to receive.
package routing

import (
	"slices"
	"sync"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/check/obstacle"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/project/istio"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
	"github.com/edsctl/edsctl/pkg/validate"
)

// Proxy is a deployment that has listeners or route configurations.
type Proxy struct {
	*deployment.Deployment
	Validation validate.Options
	// Obstacle returns the first error in the proxy's bootstrap, apart from its clusters, or nil.
	Obstacle func() *diag.Finding

	fileOf       func(name string) *File
	chainsByName func() map[string]*deployment.Chain
}

// File is the input through which some listeners and routes were loaded.
type File struct {
	Configs []*eds.Config
	Report  func() validate.Report
	Sidecar *istio.Sidecar // set if the file is what istiod generated for it
	// Absence explains why an entry could not be decoded.
	Absence func(entry *eds.Resource) error
}

// New returns the proxy of a deployment. fileOf returns the input for a file with listeners or routes, or nil.
func New(d *deployment.Deployment, options validate.Options, findObstacle func() *diag.Finding, fileOf func(name string) *File) *Proxy {
	chains := sync.OnceValue(func() map[string]*deployment.Chain { return chainsByName(d) })
	return &Proxy{d, options, sync.OnceValue(findObstacle), fileOf, chains}
}

// Routes returns the table through which the proxy's requests are followed.
func (p *Proxy) Routes() *route.Table { return route.NewTable(p.Chains()) }

// HasRoutes reports whether the input has any of the proxy's routes or TCP proxies, and not just references to them.
func (p *Proxy) HasRoutes() bool {
	return p.Routes().HasRoutes()
}

// SimulationOptions completes base, which may be nil, for the routes of this proxy.
func (p *Proxy) SimulationOptions(base *simulate.Options) *simulate.Options {
	o := obstacle.Validator{Options: p.Validation, Source: p.Validation.Source}.SimulationOptions(base)
	o.Clusters = p.Deployment
	if s := p.sidecar(); s != nil {
		o.MayBeElsewhere = s.MayBeElsewhere
	}
	return o
}

// Simulate follows one of the proxy's flows to the endpoints. The verdict covers the listener, routes and clusters on the way,
// so the caller has to report the Obstacle.
func (p *Proxy) Simulate(flow *route.Flow, client diag.Client, o *simulate.Options) (*simulate.Result, error) {
	rejection, undecoded := p.rejection(flow, client)
	return p.simulate(flow, client, o, rejection, undecoded)
}

// SimulateAsAccepted also sets aside the errors in the listener and its routes, unless they hide where requests go.
func (p *Proxy) SimulateAsAccepted(flow *route.Flow, client diag.Client, o *simulate.Options) (*simulate.Result, error) {
	if slices.ContainsFunc(p.sectionsOf(flow), section.hidesRouting) {
		return p.Simulate(flow, client, o)
	}
	return p.simulate(flow.AsAccepted(), client, o, nil, false)
}

func (p *Proxy) simulate(flow *route.Flow, client diag.Client, o *simulate.Options, rejection *coverage.Decision, undecoded bool) (*simulate.Result, error) {
	split := flow.Split(client, route.Runtime(p.Bootstrap, o), o)
	if note, warming := p.warming(flow); warming {
		split = unavailable(split, note)
	} else if client == diag.Envoy && route.MatchesNoConnection(flow.Chain().Listener) {
		split = unavailable(split, diag.Notef("connection-closed", "no filter chain of listener %s can match, because it has no TLS inspector", flow.Chain().ListenerName()))
	} else {
		p.failWithoutResources(flow, split)
	}
	p.explainUntraced(split)
	if rejection != nil && (undecoded || !o.Force) {
		split.Verdict = &rejection.Verdict
	}
	if p.Bootstrap == nil && slices.ContainsFunc(split.Targets, func(t simulate.Target) bool { return p.Lacks(t.Cluster) }) {
		split.Notes.Add(diag.Note{Code: "no-bootstrap", Text: "the bootstrap is not in the input, and is assumed not to define the clusters that the CDS response lacks"})
	}
	result, err := simulate.FromSplit(split, client, o)
	if err == nil && rejection != nil {
		obstacle.SetVerdict(result, *rejection)
	}
	return result, err
}

// warming returns a note if the pages of a running proxy show that the listener of a flow is warming or lacks its routes, or if a
// server does not deliver either.
func (p *Proxy) warming(flow *route.Flow) (diag.Note, bool) {
	part := flow.Parts()[0]
	listener, ok := part.Message.(*listenerv3.Listener)
	file := p.fileOf(part.File)
	if !ok || file == nil {
		return diag.Note{}, false
	}

	for _, c := range file.Configs {
		if c.Inactive && waitsFor(flow, listener.GetName(), c) {
			state := c.Entry.Problems[0]
			return diag.Note{Code: state.Rule, Text: state.Message}, true
		}
	}
	return diag.Note{}, false
}

// waitsFor reports whether an inactive resource is the listener of a flow, or its route configuration.
func waitsFor(flow *route.Flow, listener string, inactive *eds.Config) bool {
	state, name := inactive.Entry.Problems[0].Rule, inactive.Entry.Name
	if state == admindump.ListenerWarming {
		return name == "" || name == listener
	}
	if state != admindump.ResourceNotReceived {
		return false
	}

	switch inactive.Message.(type) {
	case *listenerv3.Listener:
		return name != "" && name == listener
	case *routev3.RouteConfiguration:
		return !flow.Known() && name == flow.RouteConfigName()
	}
	return false
}
