package routes

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	tcpv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/tcp_proxy/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/pairing"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/model/protodiff"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/route"
)

// node is a filter chain, virtual host, route or TCP proxy with its place. Its Node is nil on the side that lacks it.
type node struct {
	*route.Node
	Message     proto.Message // for a filter chain, its route configuration if it has one
	at          side.Place
	alias       string           // its path, with as few indexes as possible
	displayName string           // its path for people, which shows the match of a route without a name
	parent      string           // the display name of the node that contains it
	tcp         *tcpv3.TcpProxy  // of a filter chain
	outline     *route.Outline   // of a filter chain with routes
	later       []*routev3.Route // for a route, those after it
	// corsFilter is the key of typed_per_filter_config that does the same as the field cors here, or "".
	corsFilter string
	// inheritsRetries is set for a route whose virtual host has a retry policy, which applies unless the route has its own.
	inheritsRetries bool
}

func (ch *chain) node() node {
	switch {
	case ch == nil:
		return node{}
	case ch.config == nil:
		return node{Node: &ch.Node, at: ch.routes, alias: ch.alias, displayName: ch.alias, tcp: ch.tcp}
	}
	return node{Node: &ch.Node, Message: ch.config, outline: ch.Outline, at: ch.routes, alias: ch.alias, displayName: ch.alias, corsFilter: ch.corsFilter}
}

// route returns the message of a route, and nil for any other node.
func (n node) route() *routev3.Route {
	r, _ := n.Message.(*routev3.Route)
	return r
}

// virtualHost returns the message of a virtual host, and nil for any other node.
func (n node) virtualHost() *routev3.VirtualHost {
	host, _ := n.Message.(*routev3.VirtualHost)
	return host
}

// children returns the TCP proxy or the virtual hosts of a chain, or the routes of a virtual host. It skips spare hosts.
func (n node) children() (children []*node) {
	switch m := n.Message.(type) {
	case *routev3.RouteConfiguration:
		for i, host := range m.GetVirtualHosts() {
			if n.outline.Spare().Has(m.GetName(), host.GetName()) {
				continue
			}
			child := &node{Node: n.outline.Host(host), Message: host, at: n.at.Element("virtual_hosts", i)}
			if !protodiff.MixesCORS(m, host, n.corsFilter) {
				child.corsFilter = n.corsFilter
			}
			children = append(children, child)
		}
	case *routev3.VirtualHost:
		for i, r := range m.GetRoutes() {
			children = append(children, &node{
				Node: n.Children[i], Message: r, at: n.at.Element("routes", i), later: m.GetRoutes()[i+1:],
				corsFilter: n.corsFilter, inheritsRetries: m.GetRetryPolicy() != nil,
			})
		}
	}
	if n.tcp != nil {
		n.at.Path = n.at.Path[:len(n.at.Path)-1] // the filter's typed_config
		children = append(children, &node{Node: n.Children[0], Message: n.tcp, at: n.at})
	}
	n.nameChildren(children)
	return children
}

// nameChildren sets the aliases of the children. A route without a name is known by its path, if that is its only condition.
func (n node) nameChildren(children []*node) {
	const maxLength = 60
	byKey := map[string][]*node{}
	for _, child := range children {
		child.alias = n.alias + strings.TrimPrefix(child.Path, n.Path)
		child.setDisplayName(n)
		if child.route() == nil || child.Name != "" {
			continue
		}
		if key := route.PathKey(child.route().GetMatch()); key != "" && len(key) <= maxLength {
			byKey[result.ShellWord(key)] = append(byKey[result.ShellWord(key)], child)
		}
	}
	for key, routes := range byKey {
		if len(routes) == 1 {
			routes[0].alias = n.alias + " > " + key
		}
	}
}

// newResult returns an empty result with the name of the node.
func (n node) newResult(oldFile, newFile string) *result.Result {
	r := result.New(n.Path, oldFile, newFile)
	r.Alias = n.alias
	r.DisplayName = n.displayName
	r.InheritsRetries = n.inheritsRetries
	if n.Flow != nil {
		r.Edit = result.NewEdit(result.EditDestination, n.Node, "")
	}
	return r
}

type nodePair = pairing.Pair[node]

// pairNodes pairs the children of two nodes by the requests that they match, and only then by name, because generated names
// contain indexes.
func pairNodes(before, after []*node) []nodePair {
	if len(before) == 1 && len(after) == 1 && (before[0].Flow == nil) == (after[0].Flow == nil) {
		return []nodePair{{Old: before[0], New: after[0]}}
	}
	match := func(n *node) string {
		_, partial := n.Settings[route.FractionSetting]
		return fmt.Sprint(cmp.Or(n.Settings[route.MatchSetting], route.Setting{Text: n.Selector}), partial)
	}
	return pairing.By(before, after,
		func(n *node) string { return fmt.Sprint(n.Name, n.Settings) }, // matches and names can repeat
		func(n *node) string { return fmt.Sprint(n.Settings) },
		func(n *node) string { return n.Name + match(n) },
		match,
		func(n *node) string { return n.Name },
		func(n *node) string { return cmp.Or(n.Settings[route.MatchSetting].Text, n.Selector) },
		func(n *node) string { // a route without a name whose conditions were edited
			if n.Flow == nil || n.Name != "" {
				return ""
			}
			return destination(*n)
		})
}

// reordered reports the stretch in which the routes of both sides have a different order. That of virtual hosts has no effect.
func reordered(before []*node, pairs []nodePair) []diff.Change {
	var now []*node
	kept := map[*node]bool{}
	for _, p := range pairs {
		if p.Old != nil && p.New != nil && p.Old.Flow != nil {
			now, kept[p.Old] = append(now, p.Old), true
		}
	}
	was := slices.DeleteFunc(slices.Clone(before), func(n *node) bool { return !kept[n] })
	for len(was) > 0 && was[0] == now[0] {
		was, now = was[1:], now[1:]
	}
	if len(was) == 0 {
		return nil
	}
	for last := len(was) - 1; was[last] == now[last]; last-- {
		was, now = was[:last], now[:last]
	}
	return []diff.Change{{Kind: diff.Route, Field: "order", Old: displayNames(was...), New: displayNames(now...)}}
}

func displayNames(routes ...*node) string {
	names := grouping.Map(routes, func(n *node) string { return cmp.Or(n.Name, "("+n.Selector+")") })
	return phrase.List(names, phrase.Many)
}
