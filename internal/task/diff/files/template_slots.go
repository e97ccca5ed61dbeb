package files

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
	"github.com/edsctl/edsctl/internal/text/placeholder"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// template is one version of a file that has samples on either side. Its name is empty if the side lacks the file.
type template struct {
	name      string
	isOld     bool
	source    []byte
	slots     []slot
	elements  []element            // each before those inside it
	manifests []*document.Document // the Kubernetes objects around the configuration, if there are any
}

// element is a document, cluster, filter chain, virtual host or route.
type element struct {
	span diag.Span
	list diag.Span // that holds it
}

// slot is a placeholder in Envoy's configuration.
type slot struct {
	*placeholder.Replacement
	in    element
	reach reach
}

func (s slot) isWeight() bool { return strings.HasSuffix(strings.ToLower(s.Key), "weight") }

// isFigure reports whether the shares are computed from the number in a slot: a weight, a drop rate or a fraction.
func (s slot) isFigure() bool {
	return s.reach != reachesNothing && (s.isWeight() || slices.Contains([]string{"numerator", "denominator"}, s.Key))
}

// reach says which computed effects a value has a part in.
type reach int

const (
	reachesNothing   reach = iota // such as an address, a timeout or a header
	reachesElement                // it divides the requests of its route or cluster
	reachesSiblings               // it decides which requests its element takes from the others in the list
	reachesClusters               // it is the name of a cluster, which may be any
	reachesListeners              // it is the port of a listener, which no other may have
	reachesAll
)

// reaches has the fields that the shares are computed from, without underscores. The outermost one in an element counts.
var reaches = map[string]reach{
	"match": reachesSiblings, "domains": reachesSiblings, "filterchainmatch": reachesSiblings,
	"cluster": reachesClusters, "weightedclusters": reachesClusters, "servicename": reachesClusters,
	"metadatamatch": reachesElement, "status": reachesElement, "loadbalancingweight": reachesElement, "priority": reachesElement,
	"healthstatus": reachesElement, "locality": reachesElement, "metadata": reachesElement, "policy": reachesElement,
	"type": reachesElement, "lbpolicy": reachesElement, "loadbalancingpolicy": reachesElement, "commonlbconfig": reachesElement,
	"lbsubsetconfig": reachesElement, "abort": reachesElement,
	"layeredruntime": reachesAll, "localclustername": reachesAll, "routeconfigname": reachesAll, "pathconfigsource": reachesAll,
}

var elementLists = []string{"resources", "clusters", "filterchains", "virtualhosts", "routes"}

// templateIn finds the placeholders of a root, which may be nil, or of a file that it references.
func templateIn(s *side.Index, root *workspace.File, name string) *template {
	t := &template{name: name, isOld: s.NewName != nil, source: s.TemplateText(name)}
	sampled := s.Workspace.Sampled(name)
	if sampled == nil || root == nil {
		return t
	}
	docs := root.Docs
	if i := slices.IndexFunc(root.FollowedDocs, func(f eds.FollowedFile) bool { return f.Name == name }); i >= 0 {
		docs = root.FollowedDocs[i].Docs
	} else if len(root.Embedded) > 0 {
		docs, t.manifests = root.Embedded, root.Docs
	}
	for _, doc := range docs {
		whole := element{doc.Root.Span(), doc.Root.Span()}
		t.elements = append(t.elements, whole)
		t.visit(doc.Root, sampled, slot{in: whole}, "")
	}
	for i := range sampled.Samples { // those that the walk does not find, as in a block of text
		sample := &sampled.Samples[i]
		isFound := slices.ContainsFunc(t.slots, func(s slot) bool { return s.Replacement == sample })
		if in, isInside := t.elementAt(sample.Span.Start.Line); isInside && !isFound {
			t.slots = append(t.slots, slot{Replacement: sample, in: in})
		}
	}
	slices.SortFunc(t.slots, func(a, b slot) int { return a.Start - b.Start })
	return t
}

// visit records the elements and slots in a node, which is the value of a key. around describes a slot at the node.
func (t *template) visit(n document.Node, sampled *workspace.Sampled, around slot, key string) {
	switch n.Kind() {
	case document.Scalar:
		if sample, found := sampled.Overlap(n.Span()); found {
			around.Replacement = sample
			t.slots = append(t.slots, around)
		}

	case document.Sequence:
		for item := n.First(); item.IsValid(); item = item.Next() {
			if slices.Contains(elementLists, key) && around.reach == reachesNothing {
				around.in = element{item.Span(), n.Span()}
				t.elements = append(t.elements, around.in)
			}
			t.visit(item, sampled, around, "")
		}

	case document.Mapping:
		for name := n.First(); name.IsValid(); name = name.Next().Next() {
			inner, field := around, strings.ToLower(strings.ReplaceAll(name.Text(), "_", ""))
			switch {
			case inner.reach != reachesNothing:
			case field == "address" && isListener(n):
				inner.reach = reachesListeners
			case key == "node" && field == "locality":
				inner.reach = reachesAll
			case key != "node": // its cluster and metadata only describe it
				inner.reach = reaches[field]
			}
			t.visit(name.Next(), sampled, inner, field)
		}
	}
}

func isListener(n document.Node) bool {
	return slices.ContainsFunc([]string{"filter_chains", "default_filter_chain", "listener_filters"}, func(key string) bool {
		return envoyjson.Child(n, key).IsValid()
	})
}

// elementAt returns the innermost element that has a line.
func (t *template) elementAt(line int) (element, bool) {
	for _, e := range slices.Backward(t.elements) {
		if side.SpanHasLine(e.span, line) {
			return e, true
		}
	}
	return element{}, false
}

// dependencies returns the placeholders whose samples a result rests on.
func (t *template) dependencies(r *result.Result) (slots []slot) {
	for _, s := range t.slots {
		if slices.ContainsFunc(r.Changes, func(c diff.Change) bool { return t.dependsOn(r, &c, s) }) {
			slots = append(slots, s)
		}
	}
	return slots
}

func (t *template) dependsOn(r *result.Result, c *diff.Change, s slot) bool {
	file, line := c.File, c.Line
	if t.isOld {
		file, line = c.OldFile, c.OldLine
	}
	isHere := file == t.name && (t.isOld || !c.InOld)
	mayNameCluster := s.reach == reachesClusters && !s.isWeight() && !t.isOld
	switch {
	case c.Kind == result.KindFile:
		return false
	case mayNameCluster && removesCluster(r, c):
		return true
	case c.File == t.name && s.IsDistinct() && replacesSample(r, c, s.Value):
		return true
	case !isHere || c.Effect != diff.Computed:
		return false
	case c.Kind == result.KindListenerRemoved && s.reach != reachesSiblings:
		return false
	}

	in, _ := t.elementAt(line)
	switch s.reach {
	case reachesElement, reachesClusters:
		return in == s.in
	case reachesListeners:
		return c.Kind == result.KindListenerAdded && c.Field == "" && !s.IsAddress()
	case reachesSiblings:
		onlyDestination := c.Kind == diff.Route && r.Settings[c.Field].Splits()
		return in.list == s.in.list && !onlyDestination
	}
	return s.reach == reachesAll
}

// removesCluster reports whether a change, or the edit behind its result, takes away a cluster's name.
func removesCluster(r *result.Result, c *diff.Change) bool {
	isRenamed := c.Kind == diff.Cluster && c.Field == "name"
	if isRenamed || c.Kind == result.KindClusterRemoved || c.Kind == diff.AssignmentRemoved {
		return true
	}
	return slices.ContainsFunc(r.Reasons, func(reason result.Reason) bool { return reason.Edit.Kind() == result.EditRemoval })
}

// replacesSample reports whether a change puts a value in the place of a sample, or the reverse.
// A host that is only removed is gone whatever its address was.
func replacesSample(r *result.Result, c *diff.Change, sample string) bool {
	if c.Kind == diff.Added || c.Kind == diff.Removed {
		addsHost := slices.ContainsFunc(r.Changes, func(other diff.Change) bool { return other.Kind == diff.Added })
		return addsHost && strings.Contains(c.Address, sample)
	}
	return c.Old != "" && c.New != "" && strings.Contains(c.Old, sample) != strings.Contains(c.New, sample)
}
