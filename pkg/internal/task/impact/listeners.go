package impact

import (
	"cmp"
	"fmt"
	"net"
	"slices"
	"strings"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
	tcpv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/tcp_proxy/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/base/pairing"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/engine/protodiff"
	"github.com/edsctl/edsctl/pkg/internal/engine/route"
)

// listener is a listener with its filter chains, or a route configuration that no listener uses.
type listener struct {
	message *listenerv3.Listener // nil for a route configuration
	name    string
	at      place
	chains  []*chain
}

// chain is a filter chain on one side.
type chain struct {
	*route.Outline
	filters    *listenerv3.FilterChain // nil for an API listener or a route configuration
	config     *routev3.RouteConfiguration
	rds        *hcmv3.Rds // nil unless it asks for its routes by name
	tcp        *tcpv3.TcpProxy
	corsFilter string // see corsFilterOf
	at, routes place  // of the filter chain, and of its route configuration or TCP proxy
	isDefault  bool
	isSilent   bool
	alias      string // its name, with a server name in place of an index if possible
}

// listenersOf groups the filter chains of a proxy, which may be nil.
func (s *side) listenersOf(p *proxy) (listeners []*listener) {
	if p == nil || p.routing == nil {
		return nil
	}

	for k, o := range p.routing.Routes().Outlines(p.runtime) {
		linked := p.Chains()[k]
		first, last := linked.Parts[0].Message, linked.Parts[len(linked.Parts)-1].Message
		message, _ := first.(*listenerv3.Listener)
		if n := len(listeners); n == 0 || message == nil || listeners[n-1].message != message {
			listeners = append(listeners, &listener{message: message, name: o.Listener, at: s.places[first]})
		}

		l := listeners[len(listeners)-1]
		ch := &chain{Outline: o, filters: linked.Filters, config: linked.Config, tcp: linked.TCP, at: l.at, routes: l.at.field("api_listener.api_listener.route_config")}
		ch.corsFilter = corsFilterOf(linked.HTTP)
		ch.rds = linked.HTTP.GetRds()
		ch.isSilent = isSilent(linked)
		if ch.filters != nil {
			ch.at, ch.isDefault = l.at.field("default_filter_chain"), true
			if i := slices.Index(message.GetFilterChains(), ch.filters); i >= 0 {
				ch.at, ch.isDefault = l.at.element("filter_chains", i), false
			}
			ch.routes = ch.at.element("filters", max(len(ch.filters.GetFilters())-1, 0)).field("typed_config.route_config")
		}
		if message == nil || last != first {
			ch.routes = s.places[last]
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

// serverName returns the first of the server names that a chain matches, or "".
func (ch *chain) serverName() string {
	if names := ch.filters.GetFilterChainMatch().GetServerNames(); len(names) > 0 {
		return word(slices.Min(names))
	}
	return ""
}

func (l *listener) address() string {
	if socket := l.message.GetAddress().GetSocketAddress(); socket != nil {
		return net.JoinHostPort(socket.GetAddress(), fmt.Sprint(socket.GetPortValue()))
	}
	return l.message.GetAddress().GetPipe().GetPath()
}

// compareProxies compares the bootstraps, listeners and routes.
func (c *routeComparer) compareProxies() error {
	var skipped []string
	wasRequested, isRequested := c.was.requestedRoutes(), c.now.requestedRoutes()
	for _, p := range c.proxies {
		if c.untouched(p) {
			continue
		}
		if !c.AssignmentsOnly {
			c.compareBootstraps(p)
		}

		before, after, oneSided := c.comparedListeners(p)
		before, after = c.was.withoutRoutes(before, isRequested), c.now.withoutRoutes(after, wasRequested)
		skipped = append(skipped, oneSided...)
		bothHaveListeners := len(before) > 0 && len(after) > 0
		pairs := pairListeners(before, after)
		oldFiles, newFiles := c.was.listenerFilesOf(p.Old, before, pairs), c.now.listenerFilesOf(p.New, after, pairs)
		for _, pair := range pairs {
			switch either := cmp.Or(pair.New, pair.Old); {
			case pair.Old != nil && pair.New != nil:
				unknown, err := c.compareListeners(p, pair.Old, pair.New)
				if err != nil {
					return err
				}
				skipped = append(skipped, unknown...)
			case pair.Old == nil && c.wouldShow(c.was, p.Old, before, either, c.now.dumped(p.New) && oldFiles.mayHide(either)):
				c.addListener(p, either, before)
			case pair.New == nil && c.outlivesProxy(p, either.at.file):
			case pair.New == nil && c.wouldShow(c.now, p.New, after, either, c.was.dumped(p.Old) && newFiles.mayHide(either)):
				c.removeListener(either, !c.bootstrapRemoved(p))
			case !c.AssignmentsOnly || bothHaveListeners:
				skipped = append(skipped, either.name)
				continue
			}
			c.compared.recordListeners(pair.Old, pair.New)
		}
	}

	if slices.Sort(skipped); len(skipped) > 0 {
		names := phrase.List(slices.Compact(skipped), phrase.Many)
		c.report.Notes = append(c.report.Notes, skippedNote("only one side has their routes", names, "the routes of "+names))
	}
	return nil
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
func (c *routeComparer) wouldShow(s *side, p *proxy, listeners []*listener, l *listener, sourceIsUnknown bool) bool {
	bootstrap := s.bootstrapOf(p)
	usesLDS := !s.dumped(p) && bootstrap.GetDynamicResources().GetLdsConfig() != nil
	switch {
	case c.AssignmentsOnly:
		return false
	case c.hasServedSide():
		return true // see comparedListeners
	case sourceIsUnknown && usesLDS:
		return false // it may come from a management server
	case c.whole():
		return true
	case bootstrap != nil && !s.dumped(p) && l.message != nil:
		return true
	}

	isEmptyResponse := len(s.proxies)+len(s.Assignments)+len(s.clusters) == 0 && s.Live.Scheme == ""
	hasSameForm := func(other *listener) bool { return (other.message == nil) == (l.message == nil) }
	return isEmptyResponse || slices.ContainsFunc(listeners, hasSameForm)
}

func (c *routeComparer) addListener(p proxyPair, l *listener, existing []*listener) {
	change := diff.Change{Kind: kindListenerAdded, New: cmp.Or(l.address(), l.name), Effect: diff.Computed}
	if l.message == nil {
		change.Kind, change.New = diff.RouteAdded, "route configuration"
	}
	port := l.message.GetAddress().GetSocketAddress().GetPortValue()
	for _, other := range existing {
		redirects := other.message.GetUseOriginalDst().GetValue()
		if port != 0 && (redirects || other.message.GetAddress().GetSocketAddress().GetPortValue() == port) {
			change.Effect, change.Text = diff.NotComputed, fmt.Sprintf("added on %s; it may take connections from listener %s", l.address(), other.name)
		}
	}

	r := newResult(l.name, "", l.at.file, c.located(change, place{}, l.at))
	for _, ch := range l.chains {
		c.addedTargets = append(c.addedTargets, c.newTargetsOf(new(ch.node()), p, r)...)
	}
	c.add(r)
}

func (c *routeComparer) removeListener(l *listener, isReason bool) {
	change, what := diff.Change{Kind: kindListenerRemoved, Old: cmp.Or(l.address(), l.name), Effect: diff.Computed}, "listener"
	if l.message == nil {
		what = "route configuration"
		change.Kind, change.Old = diff.RouteRemoved, what
	}
	r := newResult(l.name, l.at.file, "", c.located(change, l.at, place{}))
	if isReason && !c.unlinked.ledTo(l.at.file, r.Changes[0].Line) {
		reason := newReason(reasonRemoved, r.Name, r.Changes[0], what+" "+theSubject+" is removed")
		if l.message == nil {
			reason = reason.forReview("no listener outside the input uses it")
		}
		r.addReason(reason)
	}
	c.add(r)
}

// compareListeners returns the names of the filter chains whose routes only one side has.
func (c *routeComparer) compareListeners(p proxyPair, was, now *listener) (skipped []string, err error) {
	if was.message != nil {
		r := newResult(now.name, was.at.file, now.at.file)
		skip := []string{"Listener.filter_chains", "Listener.default_filter_chain", "HttpConnectionManager.route_config"}
		found := c.differences(p, was.message, now.message, protodiff.Options{Skip: skip})
		r.Changes = c.changesOf(kindListener, found, was.at, now.at)
		if now.message.GetAddress() != nil { // other listeners are found by their names
			r.ignoreName()
		}
		c.add(r)
	}
	for _, pair := range pairChains(was.chains, now.chains) {
		switch {
		case c.losesRoutes(pair.Old, pair.New):
			c.failLostRoutes(pair.Old)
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
func (c *routeComparer) differences(p proxyPair, was, now proto.Message, o protodiff.Options) []protodiff.Difference {
	if proto.Equal(was, now) {
		return nil
	}
	was, now = c.alignSecrets(p, was, now)
	return slices.DeleteFunc(o.Compare(was, now), func(d protodiff.Difference) bool { return c.meshes.Translated() && isSideEffect(&d, was, now) })
}

func pairChains(before, after []*chain) []pairing.Pair[chain] {
	if len(before) == 1 && len(after) == 1 {
		return []pairing.Pair[chain]{{Old: before[0], New: after[0]}}
	}
	match := func(ch *chain) string { return fmt.Sprint(ch.isDefault, ch.Selector) }
	return pairing.By(before, after,
		func(ch *chain) string { return match(ch) + ch.filters.GetName() },
		match,
		func(ch *chain) string { return ch.filters.GetName() },
		func(ch *chain) string { return ch.Name })
}

func (c *routeComparer) addOrRemoveChain(removed, added *chain, was, now *listener) {
	if c.AssignmentsOnly {
		return
	}
	if removed != nil {
		change := c.located(diff.Change{Kind: kindListenerRemoved, Text: "filter chain removed", Effect: diff.Computed}, removed.at, place{})
		r := newResult(removed.Name, removed.at.file, "", change)
		r.alias = removed.alias
		r.fail(reasonRemoved, change, "filter chain %s is removed", theSubject)
		c.add(r)
		return
	}
	change := diff.Change{Kind: kindListenerAdded, Field: "filter_chains", Text: "filter chain added", Effect: diff.Computed}
	for _, other := range was.chains {
		if now.message.GetFilterChainMatcher() == nil && !added.isDefault && !separate(added.filters.GetFilterChainMatch(), other.filters.GetFilterChainMatch()) {
			change.Effect, change.Text = diff.NotComputed, "filter chain added; it may take connections from "+other.Name
		}
	}
	r := newResult(added.Name, "", added.at.file, c.located(change, place{}, added.at))
	r.alias = added.alias
	c.add(r)
}

// separate reports whether it is certain that a new filter chain takes no connection from an old one. Envoy narrows the
// chains one criterion at a time and never goes back, so a chain can block another without matching the connection itself.
func separate(added, old *listenerv3.FilterChainMatch) bool {
	if a, b := added.GetDestinationPort(), old.GetDestinationPort(); a != nil && b != nil && a.GetValue() != b.GetValue() {
		return true
	}
	if len(added.GetServerNames()) == 0 || len(old.GetServerNames()) == 0 {
		return false
	}

	for _, name := range added.GetServerNames() {
		if slices.ContainsFunc(old.GetServerNames(), func(pattern string) bool { return matchesServerName(pattern, name) }) {
			return false
		}
	}

	earlier := func(m *listenerv3.FilterChainMatch) proto.Message { // the criteria that come before the server name
		return &listenerv3.FilterChainMatch{DestinationPort: m.GetDestinationPort(), PrefixRanges: m.GetPrefixRanges()}
	}
	return proto.Equal(earlier(added), earlier(old))
}

func matchesServerName(pattern, name string) bool {
	if strings.EqualFold(name, pattern) {
		return true
	}
	suffix, isWildcard := strings.CutPrefix(strings.ToLower(pattern), "*")
	return isWildcard && strings.HasSuffix(strings.ToLower(name), suffix)
}
