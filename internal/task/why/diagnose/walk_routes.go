package diagnose

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	bootstrapv3 "github.com/envoyproxy/go-control-plane/envoy/config/bootstrap/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/internal/project/istio"
	"github.com/edsctl/edsctl/internal/project/routing"
	"github.com/edsctl/edsctl/internal/traffic/outage"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// requestPath is how far the request of the question got.
type requestPath struct {
	followed  bool     // to a listener
	routed    bool     // to a route
	resources []string // the names of its listener and route configuration
}

// followRoutes examines each cluster that a route leads to, once for each subset that the routes select.
func (w *walk) followRoutes(p *routing.Proxy) error {
	o := w.options(p.SimulationOptions(nil))
	runtime, seen := route.Runtime(p.Bootstrap, o), map[string]bool{}
	flows, found := p.Flows(""), &calls{seen: map[chainFilter]bool{}}
	showsRunningRoutes := p.HasRoutes() && w.proxies[p.File] != nil
	w.routesKnown[p.Deployment] = len(flows) > 0 || showsRunningRoutes

	shares := w.newRouteShares()
	from := w.originOf(p)
	from.limits = w.routeLimits(p, flows, runtime, o)
	var neverChosen []origin
	for _, flow := range flows {
		w.routes.Add(w.runningProxy(p.File), flow.Name, 1)
		split := flow.Split(w.Client, runtime, o)
		if split.Untraced > 0 || !flow.Known() {
			w.routesKnown[p.Deployment] = false
		}
		if !flow.Known() && !w.narrowed() {
			w.missingRoutes(p, flow)
		}

		from.flow, from.facts = flow, w.factsOf(p, flow)
		if !from.isNeeded() {
			neverChosen = append(neverChosen, from)
			continue
		}
		if !w.narrowed() {
			if split.Unavailable > 0 {
				w.explainSplit(split, from)
			}
			w.explainWholeRoute(split, from)
		}
		shares.add(flow, split, w.Client)
		w.passFilters(p, split, found)

		allAborted := w.explainAborts(split, from) > 1-1e-9 // the route still leads to its clusters
		for _, t := range split.Targets {
			key := fmt.Sprint(t.Cluster, t.MetadataMatch, t.TCP)
			isUnused := t.Share == 0 && !allAborted
			if isUnused || seen[key] {
				continue
			}
			seen[key], t.Share, t.Hash = true, 1, nil
			if err := w.examineTarget(t, o, from); err != nil {
				return err
			}
		}
	}

	if w.routesKnown[p.Deployment] { // or else an unknown route may lead to their clusters
		if err := w.examineNeverChosen(neverChosen, shares, runtime, o); err != nil {
			return err
		}
	}
	w.explainTargets(shares, w.runningProxy(p.File))
	if w.proxies[p.File] != nil && !w.narrowed() { // validate does not check the routes of a running proxy
		w.addShadowedRoutes(p, nil)
		w.addMissingMirrors(p)
	}
	return w.examineCalls(p, found, o)
}

// factsOf assumes that a route gets requests if a running proxy may have another value for the key of its runtime_fraction.
func (w *walk) factsOf(p *routing.Proxy, flow *route.Flow) outage.Facts {
	facts := outage.OfRoute(p.Deployment, flow, w.Client)
	sender, _ := flow.Sender()
	running := w.proxies[p.File]
	if running == nil || sender.Route.GetMatch().GetRuntimeFraction().GetRuntimeKey() == "" {
		return facts
	}

	var bootstrap *bootstrapv3.Bootstrap
	if p.Bootstrap != nil {
		bootstrap = p.Bootstrap.Message
	}
	if admindump.RuntimeMayDiffer(running.Overrides, bootstrap) {
		facts.Reach = max(facts.Reach, outage.Assumed)
	}
	return facts
}

// examineNeverChosen examines the clusters to which only routes without requests lead.
func (w *walk) examineNeverChosen(origins []origin, chosen routeShares, runtime map[string]*structpb.Value, o *simulate.Options) error {
	seen := map[string]bool{}
	for _, from := range origins {
		for _, t := range from.flow.Split(w.Client, runtime, o).Targets {
			if _, isChosen := chosen.clusters[t.Cluster]; isChosen || t.Share == 0 || seen[t.Cluster] {
				continue
			}
			seen[t.Cluster], t.Share, t.Hash = true, 1, nil
			if err := w.examineTarget(t, o, from); err != nil {
				return err
			}
		}
	}
	return nil
}

// originOf returns what the flows of a proxy have in common. It reads the whole bootstrap.
func (w *walk) originOf(p *routing.Proxy) origin {
	hasBootstrap := p.Bootstrap != nil && p.Bootstrap.Message != nil
	return origin{
		proxy: w.runningProxy(p.File), facts: outage.Facts{Reach: outage.Certain}, chains: p.Chains(),
		lacksBootstrap: !hasBootstrap && !p.IsTranslation(), lacksCDS: subscription.LacksCDS(p.Bootstrap),
	}
}

// missingRoutes accounts for a listener whose route configuration is not in the input.
func (w *walk) missingRoutes(p *routing.Proxy, flow *route.Flow) {
	name := flow.RouteConfigName()
	if name == "" {
		return
	}
	if c := w.find(w.runningProxy(p.File), admindump.OfRoutes, name, rejected, notReceived); c == nil {
		w.gap(fmt.Sprintf("route configuration %q, which is not in the input", name), saveDump)
	} else if !w.isGRPCClient(p.File) {
		c.raise(Failing)
	}
}

// addShadowedRoutes adds the routes that are never chosen. If taken is not nil, it adds only those that its route hides.
func (w *walk) addShadowedRoutes(p *routing.Proxy, taken *simulate.Route) {
	seen := map[string]bool{}
	for _, chain := range p.Chains() {
		name := chain.Config.GetName()
		isRepeated := name != "" && seen[name]
		isOffPath := taken != nil && name != taken.RouteConfig
		if isRepeated || isOffPath {
			continue
		}
		seen[name] = true

		hosts := chain.UsedHosts()
		if taken != nil { // a request may name a spare host
			hosts = chain.Config.GetVirtualHosts()
		}
		for _, host := range hosts {
			for _, s := range route.Shadowed(host.GetRoutes()) {
				if !s.HoldsFor(w.Client) {
					continue
				}
				if taken != nil && (host.GetName() != taken.VirtualHost || !s.Took(taken)) {
					continue
				}
				w.add(Cause{
					Code: routeShadowed, Effect: Warning, Subject: name, stage: atRoute,
					Message: fmt.Sprintf("in virtual host %q, %s", host.GetName(), s), Fix: fixOf(string(routeShadowed)),
					Evidence: []Evidence{{File: chain.Parts[len(chain.Parts)-1].File, Name: fmt.Sprintf("%s > %s > routes[%d]", cmp.Or(name, chain.Name), host.GetName(), s.Index)}},
				})
			}
		}
	}
}

// explainShadowedCluster adds a cause if every route to a cluster is hidden by an earlier one, and reports whether that is so.
func (w *walk) explainShadowedCluster(p *part) bool {
	if p.flow == nil || p.call != nil || w.Request != nil {
		return false
	}

	leadsHere := func(r *routev3.Route) bool {
		names := envoyapi.ClustersOf(r.GetRoute())
		return slices.Contains(names, p.Name) || slices.Contains(names, p.Aggregate) // "" is a cluster that is chosen at run time
	}
	var hidden []route.Shadow
	for _, chain := range p.chains {
		for _, host := range chain.UsedHosts() {
			if !slices.ContainsFunc(host.GetRoutes(), leadsHere) {
				continue
			}
			shadows := route.Shadowed(host.GetRoutes())
			for i, r := range host.GetRoutes() {
				if !leadsHere(r) {
					continue
				}
				own := slices.IndexFunc(shadows, func(s route.Shadow) bool { return s.Index == i })
				if own < 0 {
					return false
				}
				hidden = append(hidden, shadows[own])
			}
		}
	}
	if len(hidden) == 0 {
		return false
	}

	message := fmt.Sprintf("no route that can match leads to cluster %q: %s", p.Name, hidden[0])
	w.add(p.cause(routeShadowed, Share, atRoute, message, fixOf(string(routeShadowed)), p.evidence()...))
	return true
}

// followRequest examines the way of the question's request through one proxy.
func (w *walk) followRequest(p *routing.Proxy) error {
	flow, err := p.Find(*w.Request, w.Listener)
	if errors.Is(err, istio.ErrNoListener) {
		w.path.followed = true
		w.add(Cause{
			Code: noListener, Effect: Failing, stage: atRoute, Message: err.Error(), Evidence: []Evidence{{File: p.File}},
			Fix: "give --route one of the Gateway's ports, or add a listener for this one",
		})
		return nil
	}
	if errors.Is(err, route.ErrNoHost) {
		return QuestionError{fmt.Errorf("--route: %w", err)}
	}
	if err != nil {
		return hint.With(QuestionError{fmt.Errorf("%s: %w", p.File, err)}, "choose one with --listener")
	}
	if flow == nil {
		return nil
	}

	w.routes.Add(w.runningProxy(p.File), flow.Name, 1)
	o := w.options(p.SimulationOptions(nil))
	runtime := route.Runtime(p.Bootstrap, o)
	split := flow.Split(w.Client, runtime, o)
	w.path.followed = true
	w.path.routed = w.path.routed || len(split.Route.Matches) > 0
	for _, part := range flow.Parts() {
		if m, ok := part.Message.(interface{ GetName() string }); ok {
			w.path.resources = append(w.path.resources, m.GetName())
		}
	}
	w.addNotes(p.ExplainCatchAll(*w.Request, flow)...)
	if !flow.Known() && flow.RouteConfigName() != "" {
		w.missingRoutes(p, flow)
		return nil
	}

	from := w.originOf(p)
	from.flow = flow
	from.limits = w.routeLimits(p, []*route.Flow{flow}, runtime, o)
	shares := w.newRouteShares()
	w.explainSplit(split, from)
	w.explainAborts(split, from)
	if !p.IsTranslation() { // its objects have the finding
		w.addShadowedRoutes(p, split.Route)
	}

	for _, t := range split.Targets {
		w.examined[t.Cluster] = true
		w.explainMaintenance(t, o.Clusters.Assignment(t.Cluster), from)
	}
	if err := w.examineSplit(split, o, from); err != nil || w.Endpoints != nil { // the hosts of a filter have no share of the request
		return err
	}

	shares.add(flow, split, w.Client)
	w.explainTargets(shares, from.proxy)
	found := &calls{seen: map[chainFilter]bool{}}
	w.passFilters(p, split, found)
	return w.examineCalls(p, found, o)
}

// explainSplit adds the causes for requests that reach no cluster.
func (w *walk) explainSplit(split *simulate.Split, from origin) {
	add := func(code Code, effect Effect, message, fix string) *Cause {
		where := Evidence{File: split.File, Line: split.Line, Name: "listener " + cmp.Or(split.Route.Listener, "-")}
		if split.Route.VirtualHost != "" {
			where.Name += " > " + split.Route.VirtualHost
		}
		c := Cause{Code: code, Effect: effect, stage: atRoute, proxy: from.proxy, Message: message, Fix: fix, Evidence: []Evidence{where}}
		if w.Client == diag.GRPC {
			c.Subject = split.Route.Listener // the target
		}
		return w.add(c)
	}

	if v := split.Verdict; v != nil {
		add(requestRefused, NotApplied, fmt.Sprintf("%s does not use this route: %s", w.clientVersion(), v.Message), "remove what the client does not support")
	}

	explained := false
	for _, n := range split.Notes {
		switch {
		case split.Unavailable == 0:
			continue
		case n.Code == "no-route" && w.Client == diag.GRPC && from.flow.MayBeHTTPOnly():
			add(noRoute, Warning, n.Text+" if a call matches it", "if the route matches one of your gRPC methods, give it a cluster")
		case n.Code == "no-route" && split.Route.VirtualHost != "" && w.Client == diag.GRPC:
			add(noRoute, Failing, n.Text, "give the virtual host a route that matches /PACKAGE.SERVICE/METHOD and forwards to a cluster")
		case n.Code == "no-route" && w.Client == diag.GRPC && w.Request == nil:
			add(noRoute, Failing, n.Text, "add the target, with its port, to the domains of a virtual host; if the channel sets another authority, pass that as --route AUTHORITY/")
		case n.Code == "no-route":
			add(noRoute, Failing, n.Text, "add the host, with its port if the client sends one, to the domains of a virtual host, and give that a route for the path")
		case n.Code == "invalid-header":
			add(requestRefused, Failing, n.Text, "correct the name of the header")
		case n.Code == "connection-closed", n.Code == "cluster_header", n.Code == "upgrade_configs":
			c := add(requestRefused, Failing, n.Format(w.Advice), "change the request, or the setting that refuses it")
			c.closesConnection = n.Code == "connection-closed"
		default:
			continue
		}
		explained = true
	}
	if split.Unavailable > 0 && !explained {
		add(requestRefused, Failing, phrase.Percent(split.Unavailable)+" of the requests fail before they reach a cluster", "run 'edsctl simulate --explain' with the same request to see each step")
	}

	if split.LocalReply == 0 {
		return
	}
	for _, m := range split.Route.Matches {
		if status := route.DirectStatus(m); status >= 400 {
			effect := Warning
			if fate, _ := (outcome{status: status}).judge(); fate == hasFailed {
				effect = Failing
			}
			c := add(localReply, effect, fmt.Sprintf("the request matches %s (%s), to which the proxy itself responds with %d", m.Name, m.Match, status), "put a route for the request before that one")
			w.nameOwner(c, from.flow.Matched(m, w.Client))
			return
		}
	}
	w.note("local-reply", "the proxy answers %s of these requests itself, with a redirect or a direct response", phrase.Percent(split.LocalReply))
}

// explainNoListener accounts for a request that no listener in the input receives.
func (d *diagnosis) explainNoListener() error {
	var listeners []string
	for _, p := range d.inv.Proxies() {
		listeners = append(listeners, p.Routes().Listeners()...)
	}
	shown := false
	for _, f := range d.inv.Files {
		if p := d.proxies[f.Name]; p != nil && p.ShowsListeners {
			shown = true
			d.add(Cause{
				Code: noListener, Effect: Failing, stage: atRoute, proxy: p.Name,
				Message:  "the proxy has no active listener for this request",
				Evidence: []Evidence{{File: p.Name, Name: "active listeners", Value: cmp.Or(phrase.List(listeners, phrase.Many), "none")}},
				Fix:      "add a listener for the port, or name an existing one with --listener",
			})
		}
	}
	switch {
	case shown:
	case d.Listener != "" && len(listeners) > 0:
		return QuestionError{hint.Errorf("--listener: unknown listener %q; available listeners: %s", d.Listener, phrase.List(listeners, phrase.Many))}
	case len(d.findings.Findings) > 0 || d.hasLogs() || len(d.proxies) > 0:
		d.gap("the way of the request, because the input shows no listener for it", saveDump)
	default:
		return hint.With(errors.New("--route: the input has no listener for the request"), "pass a bootstrap with listeners, its LDS and RDS files, or a config dump")
	}
	return nil
}
