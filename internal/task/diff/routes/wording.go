package routes

import (
	"cmp"
	"slices"
	"strings"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/model/protodiff"
	"github.com/edsctl/edsctl/internal/task/diff/result"
)

// requests says what a route or virtual host matches. A prefix is the usual match, and needs no word.
func (n node) requests() string {
	if host, isHost := n.Message.(*routev3.VirtualHost); isHost {
		return phrase.List(host.GetDomains(), phrase.Few)
	}
	return strings.TrimPrefix(n.Selector, "prefix ")
}

func (n *node) setDisplayName(parent node) {
	n.parent = parent.displayName
	n.displayName = parent.displayName + strings.TrimPrefix(n.Path, parent.Path)
	n.at.Requests = n.requests()
	if n.route() != nil && n.Name == "" {
		n.displayName = parent.displayName + " > " + n.requests()
	}
}

func (n node) asNewRoute() string {
	if n.route() == nil {
		return "new TCP proxy to " + actionOf(&n)
	}
	if !forwards(&n) {
		return "new route " + n.requests()
	}
	return "new route " + n.requests() + " to " + actionOf(&n)
}

// otherSettings describes what a route has besides its name, its match and its clusters, or is "".
func (n node) otherSettings() string {
	r, isRoute := withoutDestination(n.Message).(*routev3.Route)
	if !isRoute {
		return ""
	}
	r.Name = ""
	r.Match = nil
	if action := r.GetRoute(); action != nil && proto.Size(action) == 0 {
		r.Action = nil
	}
	if proto.Size(r) == 0 {
		return ""
	}
	return " with " + protodiff.Describe(r)
}

// describeHandover words the result for requests that go from one route to another, or to none.
func describeHandover(r *result.Result, was, now *node, pairs []nodePair) {
	r.Rerouted = true
	switch {
	case now.Node == nil && slices.Contains(pairs, nodePair{Old: was}):
		r.Unmatched = result.TheSubject + " is removed, so its requests may match no route and fail"
		r.AddsOrRemoves = true
	case now.Node == nil:
		r.Unmatched = "some requests of " + result.TheSubject + " may no longer match any route and fail"
	case slices.Contains(pairs, nodePair{New: now}):
		text := result.TheSubject + ": " + now.asNewRoute()
		if !forwards(now) {
			text += " (" + actionOf(now) + ")"
		}
		r.Takeover = result.Display{About: now.parent, Text: text + " takes requests from route " + routeName(was) + " (" + actionOf(was) + ")"}
		r.AddsOrRemoves = true
	}
}

// routeName is the name of a route, or else what it matches.
func routeName(n *node) string { return cmp.Or(n.Name, n.requests()) }
