package impact

import (
	"cmp"
	"slices"
	"strings"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
	"github.com/edsctl/edsctl/pkg/internal/engine/protodiff"
)

// wording is what a Result has only for people. See Display.
type wording struct {
	label     string // its name without indexes, or ""
	rerouted  bool   // see Subject.Rerouted
	forDomain string // follows the name if the traffic is only that of a moved domain
	// takeover describes a new route that takes requests from another, and unmatched a route whose requests find none.
	takeover        Display
	unmatched       string
	addsOrRemoves   bool // the route of takeover is new, or that of unmatched is gone
	inheritsRetries bool // see node.inheritsRetries
	// twins are the results of all uses of an assignment that has several. cluster is then that of this one.
	twins   []*Result
	cluster string
}

// requests says what a route or virtual host matches. A prefix is the usual match, and needs no word.
func (n node) requests() string {
	if host, isHost := n.Message.(*routev3.VirtualHost); isHost {
		return phrase.List(host.GetDomains(), phrase.Few)
	}
	return strings.TrimPrefix(n.Selector, "prefix ")
}

func (n *node) setLabel(parent node) {
	n.parent = parent.label
	n.label = parent.label + strings.TrimPrefix(n.Path, parent.Path)
	n.at.requests = n.requests()
	if n.route() != nil && n.Name == "" {
		n.label = parent.label + " > " + n.requests()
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
func (r *Result) describeHandover(was, now *node, pairs []nodePair) {
	r.rerouted = true
	switch {
	case now.Node == nil && slices.Contains(pairs, nodePair{Old: was}):
		r.unmatched = theSubject + " is removed, so its requests may match no route and fail"
		r.addsOrRemoves = true
	case now.Node == nil:
		r.unmatched = "some requests of " + theSubject + " may no longer match any route and fail"
	case slices.Contains(pairs, nodePair{New: now}):
		text := theSubject + ": " + now.asNewRoute()
		if !forwards(now) {
			text += " (" + actionOf(now) + ")"
		}
		r.takeover = Display{About: now.parent, Text: text + " takes requests from route " + routeName(was) + " (" + actionOf(was) + ")"}
		r.addsOrRemoves = true
	}
}

// routeName is the name of a route, or else what it matches.
func routeName(n *node) string { return cmp.Or(n.Name, n.requests()) }

// extendSummary appends words to the first line of a summary, unless that is empty.
func extendSummary(summary, words string) string {
	if summary == "" {
		return ""
	}
	first, _, _ := strings.Cut(summary, "\n")
	return first + words + summary[len(first):]
}

// describeExistence words the addition or removal of an assignment, which is that of a cluster if it is written inside one.
func (r *Result) describeExistence(p diff.Pair) {
	hasBoth := p.Old != nil && p.New != nil
	if hasBoth || r.Same() {
		return
	}

	either := cmp.Or(p.New, p.Old)
	kind := "assignment"
	if either.Source.InLoadAssignment() {
		kind = "cluster"
	}
	if p.New == nil {
		r.Changes[0].Summary = kind + " removed"
		return
	}

	addresses := grouping.Map(hostload.HostsOf(p.New), hostload.Host.Address)
	r.Changes[0].Summary = "new " + kind
	if len(addresses) > 0 {
		r.Changes[0].Summary += " with " + phrase.List(addresses, phrase.Many)
	}
}
