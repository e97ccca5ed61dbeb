package simulateview

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/htmlreport"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/simulate/scenario"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// The flow diagram is laid out in Go, so that the page needs no script library.

// A flow diagram has about flowRows rows, and a node has at most flowBranches children. The rest is folded.
const (
	flowRows     = 30
	flowBranches = 10
)

// flowNode is a node of a flow diagram before folding.
type flowNode struct {
	name     string // identifies it among its siblings, in every version of the tree
	state    string // such as "panic"; empty if it is the usual one
	kind     string // in the plural, for the label of folded nodes; empty if the node is never folded
	unnamed  bool   // it is what an assignment has by default, and is left out unless it has siblings of its kind
	share    float64
	before   *float64 // the share before a change, in a diff
	tone     htmlreport.Tone
	children []*flowNode
	byName   map[[2]string]*flowNode
}

func (n *flowNode) label() string {
	if n.state == "" {
		return n.name
	}
	return n.name + " (" + n.state + ")"
}

// send adds a share to the child with the given kind and name, which it creates if necessary, and returns the child.
func (n *flowNode) send(kind, name string, share float64) *flowNode {
	key := [2]string{kind, name}
	if n.byName == nil {
		n.byName = map[[2]string]*flowNode{}
	}
	child := n.byName[key]
	if child == nil {
		child = &flowNode{name: name, kind: kind}
		n.byName[key] = child
		n.children = append(n.children, child)
	}
	child.share += share
	return child
}

// priority sends a share through a cluster, if there is one, to a priority.
func (n *flowNode) priority(cluster string, priority uint32, panics bool, share float64) *flowNode {
	if cluster != "" {
		n = n.send("clusters", cluster, share)
	}
	n = n.send("priorities", fmt.Sprintf("priority %d", priority), share)
	n.unnamed = priority == 0
	if panics {
		n.state = "panic"
		n.tone = htmlreport.Warning
	}
	return n
}

func (n *flowNode) locality(id simulate.LocalityID, share float64) *flowNode {
	n = n.send("localities", report.LocalityLabel(id), share)
	n.unnamed = id == simulate.LocalityID{}
	return n
}

// unserved adds the requests that end at this node without reaching an endpoint.
func (n *flowNode) unserved(dropped, unavailable, localReply, untraced float64) {
	add := func(label string, share float64, tone htmlreport.Tone) {
		if share > 1e-12 { // anything smaller is a rounding error
			n.send("", label, share).tone = tone
		}
	}
	add("dropped", dropped, htmlreport.Warning)
	add("unavailable", unavailable, htmlreport.Bad)
	add("answered by the proxy", localReply, htmlreport.Neutral)
	add("untraced", untraced, htmlreport.Neutral)
}

func resultFlow(r *simulate.Result) *htmlreport.Node { return ResultTree(r).Diagram() }

func ResultTree(r *simulate.Result) *flowNode {
	root := &flowNode{name: r.Name, share: 1}
	dropped, unavailable, untraced := r.Dropped, r.Unavailable, r.Untraced
	for _, c := range r.Clusters {
		root.send("clusters", c.Name, c.Dropped+c.Unavailable+c.Untraced).unserved(c.Dropped, c.Unavailable, 0, c.Untraced)
		dropped, unavailable, untraced = dropped-c.Dropped, unavailable-c.Unavailable, untraced-c.Untraced
	}
	root.unserved(dropped, unavailable, r.LocalReply, untraced)
	panics := map[level]bool{}
	for _, p := range r.Priorities {
		panics[level{p.Cluster, p.Priority}] = p.Panic
		if p.Hosts > 0 {
			root.priority(p.Cluster, p.Priority, p.Panic, 0) // puts the priorities in order
		}
	}
	for i := range r.Endpoints {
		e := &r.Endpoints[i]
		locality := root.priority(e.Cluster, e.Priority, panics[levelOf(e)], e.Share).locality(e.Locality, e.Share)
		if scenario.IsDead(e) {
			endpoint := locality.send("unhealthy endpoints", e.Address, e.Share)
			endpoint.state = "unhealthy"
			endpoint.tone = htmlreport.Bad
		} else {
			locality.send("endpoints", e.Address, e.Share)
		}
	}
	return root
}

func sweepFlow(name string, p *simulate.SweepPoint) *htmlreport.Node {
	root := &flowNode{name: name, share: 1}
	for _, l := range p.Localities {
		root.priority(l.Cluster, l.Priority, l.Panic, l.Share).locality(l.LocalityID, l.Share)
	}
	root.unserved(p.Dropped, p.Unavailable, p.LocalReply, p.Untraced)
	return root.Diagram()
}

// Diagram folds the tree and gives each of its main branches a colour.
func (n *flowNode) Diagram() *htmlreport.Node {
	n.skipEmptyLevels()
	root := n.fold(flowRows)
	for i, child := range root.Children {
		child.Tone = cmp.Or(child.Tone, htmlreport.Series(i))
	}
	return root
}

// skipEmptyLevels replaces each level that has one unnamed member with the level below.
func (n *flowNode) skipEmptyLevels() {
	for _, c := range n.children {
		c.skipEmptyLevels()
	}
	branches, ends := layout.Partition(n.children, func(c *flowNode) bool { return c.kind != "" })
	if len(branches) != 1 {
		return
	}
	if only := branches[0]; only.unnamed && only.state == "" && len(only.children) > 0 {
		n.children = append(only.children, ends...)
	}
}

// fold converts a tree so that it has roughly the given number of leaves. It keeps the children with the largest
// shares and merges the others by kind.
func (n *flowNode) fold(rows int) *htmlreport.Node {
	branches := slices.DeleteFunc(slices.Clone(n.children), func(c *flowNode) bool { return c.kind == "" })
	if limit := min(rows, flowBranches); len(branches) > limit {
		branches = mergeSmallest(branches, limit-1)
	}
	out := &htmlreport.Node{Label: n.label(), Share: n.share, Before: n.before, ShareText: phrase.PercentColumn(n.share), Tone: n.tone}
	for _, c := range branches {
		out.Children = append(out.Children, c.fold(max(1, rows/len(branches))))
	}
	for _, c := range n.children {
		if c.kind == "" {
			out.Children = append(out.Children, c.fold(1))
		}
	}
	return out
}

// move is by how much the share changes in a diff.
func (n *flowNode) move() float64 { return math.Abs(n.share - *cmp.Or(n.before, &n.share)) }

// mergeSmallest keeps at most the given number of nodes, in their order, followed by one node for each kind of the rest.
func mergeSmallest(nodes []*flowNode, keep int) []*flowNode {
	ranked := slices.SortedStableFunc(slices.Values(nodes), func(a, b *flowNode) int {
		return cmp.Or(cmp.Compare(b.move(), a.move()), cmp.Compare(b.share, a.share))
	})
	// There is no point in naming a few of many equally loaded endpoints.
	for keep > 0 && ranked[keep].isLeafLike(ranked[keep-1]) {
		keep--
	}

	var out []*flowNode
	rest := map[string][]*flowNode{}
	for _, n := range nodes {
		if slices.Contains(ranked[:keep], n) {
			out = append(out, n)
		} else {
			rest[n.kind] = append(rest[n.kind], n)
		}
	}

	for _, kind := range slices.Sorted(maps.Keys(rest)) {
		group := rest[kind]
		if len(group) == 1 {
			out = append(out, group[0])
			continue
		}

		merged := &flowNode{name: fmt.Sprintf("%d %s", len(group), kind), tone: group[0].tone}
		if slices.ContainsFunc(out, func(n *flowNode) bool { return n.kind == kind }) {
			merged.name = fmt.Sprintf("%d more %s", len(group), kind)
		}
		for _, n := range group {
			merged.share += n.share
			if n.before != nil {
				merged.before = new(*cmp.Or(merged.before, new(0.0)) + *n.before)
			}
		}
		out = append(out, merged)
	}
	return out
}

// isLeafLike reports whether a node has nothing below it, and the same share and move as another.
func (n *flowNode) isLeafLike(other *flowNode) bool {
	isLeaf := len(n.children) == 0 && n.kind != "localities"
	return isLeaf && n.share == other.share && n.move() == other.move()
}

// AddBefore records the shares of an earlier version of the tree, and adds the nodes that only it has.
func (n *flowNode) AddBefore(old *flowNode) {
	n.before = &old.share
	children := map[string]*flowNode{}
	for _, child := range n.children {
		children[child.name] = child
		child.AddBefore(&flowNode{})
	}
	for _, child := range old.children {
		if children[child.name] == nil {
			children[child.name] = n.send(child.kind, child.name, 0)
			children[child.name].state = child.state
		}
		children[child.name].AddBefore(child)
	}
}
