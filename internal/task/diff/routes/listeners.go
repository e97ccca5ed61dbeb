package routes

import (
	"cmp"
	"fmt"
	"net"
	"slices"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
	tcpv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/tcp_proxy/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/pairing"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/protodiff"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/measure"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/route"
)

// listener is a listener with its filter chains, or a route configuration that no listener uses.
type listener struct {
	message *listenerv3.Listener // nil for a route configuration
	name    string
	at      side.Place
	chains  []*chain
}

// chain is a filter chain on one side.
type chain struct {
	*route.Outline
	filters    *listenerv3.FilterChain // nil for an API listener or a route configuration
	config     *routev3.RouteConfiguration
	rds        *hcmv3.Rds // nil unless it asks for its routes by name
	tcp        *tcpv3.TcpProxy
	corsFilter string     // see protodiff.CORSFilterOf
	at, routes side.Place // of the filter chain, and of its route configuration or TCP proxy
	isDefault  bool
	isSilent   bool
	alias      string // its name, with a server name in place of an index if possible
}

// listenersOf groups the filter chains of a proxy, which may be nil.
func listenersOf(s *side.Index, p *side.Proxy) (listeners []*listener) {
	if p == nil || p.Routing == nil {
		return nil
	}

	for k, o := range p.Routing.Routes().Outlines(p.Runtime) {
		linked := p.Chains()[k]
		first, last := linked.Parts[0].Message, linked.Parts[len(linked.Parts)-1].Message
		message, _ := first.(*listenerv3.Listener)
		if n := len(listeners); n == 0 || message == nil || listeners[n-1].message != message {
			listeners = append(listeners, &listener{message: message, name: o.Listener, at: s.Places[first]})
		}

		l := listeners[len(listeners)-1]
		ch := &chain{
			Outline: o, filters: linked.Filters, config: linked.Config, tcp: linked.TCP, at: l.at,
			routes: l.at.Field("api_listener.api_listener.route_config"),
		}
		ch.corsFilter = protodiff.CORSFilterOf(linked.HTTP)
		ch.rds = linked.HTTP.GetRds()
		ch.isSilent = isSilent(linked)
		if ch.filters != nil {
			ch.at, ch.isDefault = l.at.Field("default_filter_chain"), true
			if i := slices.Index(message.GetFilterChains(), ch.filters); i >= 0 {
				ch.at, ch.isDefault = l.at.Element("filter_chains", i), false
			}
			ch.routes = ch.at.Element("filters", max(len(ch.filters.GetFilters())-1, 0)).Field("typed_config.route_config")
		}
		if message == nil || last != first {
			ch.routes = s.Places[last]
		}
		l.chains = append(l.chains, ch)
	}

	for _, l := range listeners {
		l.nameChains()
	}
	return listeners
}

// nameChains sets the aliases of the filter chains.
func (l *listener) nameChains() {
	uses := map[string]int{}
	for _, ch := range l.chains {
		uses[ch.serverName()]++
	}

	for _, ch := range l.chains {
		ch.alias = ch.Name
		name := ch.serverName()
		needsAlias := len(l.chains) > 1 && ch.filters.GetName() == ""
		isDistinct := name != "" && uses[name] == 1
		if needsAlias && isDistinct {
			ch.alias = l.name + "/" + name
		}
	}
}

func (ch *chain) hasInlineRoutes() bool { return ch.config != nil && ch.rds == nil }

// loadsRoutes reports whether a chain has its routes from an RDS file that was read.
func (ch *chain) loadsRoutes() bool {
	return ch.config != nil && ch.rds != nil && ch.routes.Resource != nil && ch.routes.Resource.Followed
}

// serverName returns the first of the server names that a chain matches, or "".
func (ch *chain) serverName() string {
	if names := ch.filters.GetFilterChainMatch().GetServerNames(); len(names) > 0 {
		return result.ShellWord(slices.Min(names))
	}
	return ""
}

func (l *listener) address() string {
	if socket := l.message.GetAddress().GetSocketAddress(); socket != nil {
		return net.JoinHostPort(socket.GetAddress(), fmt.Sprint(socket.GetPortValue()))
	}
	return l.message.GetAddress().GetPipe().GetPath()
}

// CompareProxies compares the bootstraps, listeners and routes.
func (c *Comparer) CompareProxies() error {
	var skipped []string
	wasRequested, isRequested := match.RequestedRoutes(c.Old), match.RequestedRoutes(c.New)
	for _, p := range c.Proxies {
		isOneSided := p.Old == nil || p.New == nil
		if c.IsUntouched(p, c.effects) || isOneSided && c.Name != "" {
			continue
		}
		if c.ComparesAll() {
			c.compareBootstraps(p)
		}

		before, after, oneSided := c.comparedListeners(p)
		before, after = c.withoutRoutes(c.Old, before, isRequested), c.withoutRoutes(c.New, after, wasRequested)
		skipped = append(skipped, oneSided...)
		bothHaveListeners := len(before) > 0 && len(after) > 0
		pairs := pairListeners(before, after)
		oldFiles, newFiles := listenerFilesOf(c.Old, p.Old, before, pairs), listenerFilesOf(c.New, p.New, after, pairs)
		for _, pair := range pairs {
			switch either := cmp.Or(pair.New, pair.Old); {
			case !c.concernsListener(pair.Old) && !c.concernsListener(pair.New):
			case pair.Old != nil && pair.New != nil:
				earlier := len(c.Report.Results)
				unknown, err := c.compareListeners(p, pair.Old, pair.New)
				if err != nil {
					return err
				}
				c.recordEdit(p, pair.Old, pair.New, c.Report.Results[earlier:])
				skipped = append(skipped, unknown...)
			case c.Caller.IsReplicaListener(either.name), c.LeavesWithService(either.name):
			case pair.Old == nil && c.wouldShow(c.Old, p.Old, before, either, c.New.IsDumped(p.New) && oldFiles.mayHide(either)):
				c.addListener(p, either, before)
			case pair.New == nil && c.OutlivesProxy(p, either.at.File):
			case pair.New == nil && c.wouldShow(c.New, p.New, after, either, c.Old.IsDumped(p.Old) && newFiles.mayHide(either)):
				c.removeListener(either, !c.BootstrapRemoved(p))
			case pair.New == nil && !c.AssignmentsOnly && newFiles.emptyLDSLacks(either):
				c.reviewEmptyLDS(either, newFiles.emptyLDS, result.KindListenerRemoved)
			case pair.Old == nil && !c.AssignmentsOnly && oldFiles.emptyLDSLacks(either):
				c.reviewEmptyLDS(either, oldFiles.emptyLDS, result.KindListenerAdded)
			case !c.AssignmentsOnly || bothHaveListeners:
				skipped = append(skipped, either.name)
				continue
			}
			recordListeners(c.Compared, pair.Old, pair.New)
		}
	}

	if slices.Sort(skipped); len(skipped) > 0 {
		names := phrase.List(slices.Compact(skipped), phrase.Many)
		c.Report.Notes = append(c.Report.Notes, match.SkippedNote("only one version has their routes", names, "the routes of "+names))
	}
	return nil
}

// withoutRoutes leaves out the route configurations without a listener that the other side has requested. They would seem to be
// added or removed, although only a listener has changed.
func (c *Comparer) withoutRoutes(s *side.Index, listeners []*listener, requested map[match.RoutesID]*routev3.RouteConfiguration) (kept []*listener) {
	for _, l := range listeners {
		config := l.chains[0].config
		switch other := requested[match.RoutesID{File: s.PairedName(l.at.File), Name: config.GetName()}]; {
		case l.message != nil || other == nil:
			kept = append(kept, l)
		case proto.Equal(config, other):
			recordListeners(c.Compared, l)
		}
	}
	return kept
}

func pairListeners(before, after []*listener) []pairing.Pair[listener] {
	return pairing.By(before, after,
		func(l *listener) string { return fmt.Sprint(l.message != nil, l.name) },
		(*listener).address,
		func(l *listener) string {
			if l.message == nil && len(before) == 1 && len(after) == 1 {
				return "the only route configuration"
			}
			return ""
		})
}

// wouldShow reports whether a side, whose proxy p has the given listeners, would have the listener l if it existed.
// sourceIsUnknown is set if l is from a dump, and the files of the side do not rule it out.
func (c *Comparer) wouldShow(s *side.Index, p *side.Proxy, listeners []*listener, l *listener, sourceIsUnknown bool) bool {
	bootstrap := s.BootstrapOf(p)
	usesLDS := !s.IsDumped(p) && bootstrap.GetDynamicResources().GetLdsConfig() != nil
	switch {
	case c.AssignmentsOnly:
		return false
	case c.HasServedSide():
		return true // see comparedListeners
	case sourceIsUnknown && usesLDS:
		return false // it may come from a management server
	case c.BothWhole():
		return true
	case bootstrap != nil && !s.IsDumped(p) && l.message != nil:
		return true
	}

	isEmptyResponse := len(s.AllProxies)+len(s.Assignments)+len(s.Clusters) == 0 && s.Live.Scheme == ""
	hasSameForm := func(other *listener) bool { return (other.message == nil) == (l.message == nil) }
	return isEmptyResponse || slices.ContainsFunc(listeners, hasSameForm)
}

func (c *Comparer) addListener(p match.ProxyPair, l *listener, existing []*listener) {
	change := diff.Change{Kind: result.KindListenerAdded, New: cmp.Or(l.address(), l.name), Effect: diff.Computed}
	if l.message == nil {
		change.Kind, change.New = diff.RouteAdded, "route configuration"
	}
	port := l.message.GetAddress().GetSocketAddress().GetPortValue()
	for _, other := range existing {
		redirects := other.message.GetUseOriginalDst().GetValue()
		if port != 0 && (redirects || other.message.GetAddress().GetSocketAddress().GetPortValue() == port) {
			change.Effect, change.Text = diff.NotComputed, fmt.Sprintf("added on %s, where it may take connections from listener %s",
				l.address(), other.name)
		}
	}

	if change.Effect == diff.NotComputed && c.Caller.IsNewListener(l.name) { // no client could reach its address before
		return
	}

	r := result.New(l.name, "", l.at.File, c.Located(change, side.Place{}, l.at))
	for _, ch := range l.chains {
		c.addedTargets = append(c.addedTargets, c.newTargetsOf(new(ch.node()), p, r)...)
	}
	c.Add(r)
}

func (c *Comparer) removeListener(l *listener, isReason bool) {
	change := diff.Change{Kind: result.KindListenerRemoved, Old: cmp.Or(l.address(), l.name), Effect: diff.Computed}
	if l.message == nil {
		change.Kind, change.Old = diff.RouteRemoved, "route configuration"
	}
	r := result.New(l.name, l.at.File, "", c.Located(change, l.at, side.Place{}))
	switch {
	case !isReason || c.Unlinked.LedTo(l.at.File, r.Changes[0].Line):
	case c.Caller.MovesToSharedListener(l.name):
		message := "listener " + result.TheSubject + " is removed, because its port is now declared as HTTP"
		r.AskReview(result.ReasonRemoved, r.Changes[0], message, "the clients send only plain HTTP to this port, with the Service's name as the host")
	case l.message != nil:
		r.Fail(result.ReasonRemoved, r.Changes[0], "listener %s is removed", result.TheSubject)
	case c.ExplainUnmet(r, match.RefOfRoutes(l.chains[0].config, l.at.File)):
	default:
		r.AskReview(result.ReasonRemoved, r.Changes[0], "route configuration "+result.TheSubject+" is removed", "no listener outside the input uses it")
	}
	c.Add(r)
}

// compareListeners returns the names of the filter chains whose routes only one side has.
func (c *Comparer) compareListeners(p match.ProxyPair, was, now *listener) (skipped []string, err error) {
	if was.message != nil {
		r := result.New(now.name, was.at.File, now.at.File)
		skip := []string{"Listener.filter_chains", "Listener.default_filter_chain", "HttpConnectionManager.route_config"}
		found := c.differences(p, was.message, now.message, protodiff.Options{Skip: skip})
		r.Changes = c.changesOf(result.KindListener, found, was.at, now.at)
		if now.message.GetAddress() != nil { // other listeners are found by their names
			ignoreName(r)
		}
		c.Add(r)
	}
	for _, pair := range pairChains(was.chains, now.chains) {
		switch {
		case !c.concerns(pair.Old.node(), pair.New.node()):
			continue
		case pair.Old != nil && pair.New != nil && c.IsUnmet(match.RefOfRoutes(pair.Old.config, pair.Old.routes.File)):
		case pair.Old != nil && pair.New != nil && pair.Old.Known != pair.New.Known:
			skipped = append(skipped, pair.New.Name)
		case pair.Old == nil || pair.New == nil:
			c.addOrRemoveChain(pair.Old, pair.New, was, now)
		}
		if err := c.compareChains(p, pair.Old, pair.New, now.message.GetFilterChainMatcher() != nil); err != nil {
			return nil, err
		}
	}
	return skipped, nil
}

// differences compares two parts of a pair of proxies.
func (c *Comparer) differences(p match.ProxyPair, was, now proto.Message, o protodiff.Options) []protodiff.Difference {
	if proto.Equal(was, now) {
		return nil
	}
	was, now = c.alignSecrets(p, was, now)
	return slices.DeleteFunc(o.Compare(was, now), func(d protodiff.Difference) bool {
		return c.Meshes.Translated() && measure.IsMeshSideEffect(&d, was, now)
	})
}

func pairChains(before, after []*chain) []pairing.Pair[chain] {
	if len(before) == 1 && len(after) == 1 {
		return []pairing.Pair[chain]{{Old: before[0], New: after[0]}}
	}
	matchOf := func(ch *chain) string { return fmt.Sprint(ch.isDefault, ch.Selector) }
	return pairing.By(before, after,
		func(ch *chain) string { return matchOf(ch) + ch.filters.GetName() },
		matchOf,
		func(ch *chain) string { return ch.filters.GetName() },
		func(ch *chain) string { return ch.Name })
}

func (c *Comparer) addOrRemoveChain(removed, added *chain, was, now *listener) {
	if c.AssignmentsOnly {
		return
	}
	if removed != nil {
		change := diff.Change{Kind: result.KindListenerRemoved, Text: "filter chain removed", Effect: diff.Computed}
		change = c.Located(change, removed.at, side.Place{})
		r := result.New(removed.Name, removed.at.File, "", change)
		r.Alias = removed.alias
		r.Fail(result.ReasonRemoved, change, "filter chain %s is removed", result.TheSubject)
		c.Add(r)
		return
	}
	change := diff.Change{Kind: result.KindListenerAdded, Field: "filter_chains", Text: "filter chain added", Effect: diff.Computed}
	for _, other := range was.chains {
		if now.message.GetFilterChainMatcher() == nil && !added.isDefault && !deployment.AreSeparate(added.filters.GetFilterChainMatch(), other.filters.GetFilterChainMatch()) {
			change.Effect, change.Text = diff.NotComputed, "filter chain added, which may take connections from "+other.Name
		}
	}
	r := result.New(added.Name, "", added.at.File, c.Located(change, side.Place{}, added.at))
	r.Alias = added.alias
	c.Add(r)
}

// recordListeners records the listeners, some of which may be nil, with their routes.
func recordListeners(l match.Ledger, listeners ...*listener) {
	for _, each := range listeners {
		if each == nil {
			continue
		}
		l[each.message] = true
		for _, ch := range each.chains {
			l[ch.config] = true
		}
	}
}
