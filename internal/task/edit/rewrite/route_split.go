package rewrite

import (
	"errors"
	"fmt"
	"math"
	"math/big"
	"slices"
	"strconv"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/task/edit/author"
	"github.com/edsctl/edsctl/internal/task/edit/solver"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
	"github.com/edsctl/edsctl/internal/text/literal"
	"github.com/edsctl/edsctl/internal/text/textedit"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// RouteSplit is the weighted_clusters of a route or a TCP proxy.
type RouteSplit struct {
	Line  int
	Names []string // of the route and of the virtual host, listener and so on around it, outermost first

	node     document.Node
	clusters []string
	weights  []int64 // -1 for one that is not a number
}

// RouteSplits returns the splits in a file that include a cluster.
func RouteSplits(f *eds.File, cluster string) []RouteSplit {
	if f.Skipped && len(f.Configs) == 0 {
		return nil
	}

	var all []RouteSplit
	seen := map[diag.Span]bool{} // a key of a ConfigMap is read again for each reference to it
	for _, doc := range slices.Concat(f.Docs, f.Embedded) {
		if !seen[doc.Root.Span()] {
			seen[doc.Root.Span()] = true
			all = append(all, splitsBelow(doc.Root, cluster, nil)...)
		}
	}
	return all
}

// splitsBelow is RouteSplits for one node. names are those of the messages around it.
func splitsBelow(n document.Node, cluster string, names []string) (found []RouteSplit) {
	if envoyjson.IsSequence(n) {
		for item := n.First(); item.IsValid(); item = item.Next() {
			found = append(found, splitsBelow(item, cluster, names)...)
		}
	}
	if !envoyjson.IsMapping(n) {
		return found
	}

	if name := envoyjson.TextOf(n, "name"); name != "" {
		names = append(slices.Clip(names), name)
	}
	if s := readSplit(envoyjson.Child(n, "weighted_clusters"), names); slices.Contains(s.clusters, cluster) {
		found = append(found, s)
	}

	for key := n.First(); key.IsValid(); key = key.Next().Next() {
		if _, used := envoyjson.KeyBytes(key); used {
			found = append(found, splitsBelow(key.Next(), cluster, names)...)
		}
	}
	return found
}

func readSplit(n document.Node, names []string) RouteSplit {
	if !n.IsValid() {
		return RouteSplit{}
	}
	s := RouteSplit{Line: n.Span().Start.Line, Names: names, node: n}
	for _, item := range envoyjson.Items(envoyjson.Child(n, "clusters")) {
		weight := envoyjson.Child(item, "weight")
		if envoyjson.IsMapping(weight) {
			weight = envoyjson.Child(weight, "value")
		}
		value, ok := envoyjson.ParseYAMLInt(weight.Text())
		if weight.IsValid() && !ok {
			value = -1
		}
		s.clusters, s.weights = append(s.clusters, envoyjson.TextOf(item, "name")), append(s.weights, value)
	}
	return s
}

// ShiftRoutes gives a cluster a share of the requests of the splits that pick chooses. The other clusters keep their
// proportions. From then on, Review checks listeners and routes too.
func (f *File) ShiftRoutes(cluster string, share float64, pick func(RouteSplit) bool) (*author.Edited, error) {
	f.withRoutes = true
	splits, edited := RouteSplits(f.File.File, cluster), &author.Edited{}
	var patches []document.Patch
	var scope textedit.Scope
	for i, s := range splits {
		if !pick(s) {
			continue
		}

		weights, err := s.solve(cluster, share)
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", s.Line, err)
		}
		more, err := s.patches(weights, &scope)
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", s.Line, err)
		}

		patches = append(patches, more...)
		edited.Changes = append(edited.Changes, author.Change{Name: fmt.Sprintf("%s:%d", f.Name, s.Line), Notes: s.describe(weights)})
		f.gaining = append(f.gaining, s.gaining(weights)...)
		splits[i].weights = weights
	}

	if err := moveToSource(patches, f.values(f.Data)); err != nil {
		return nil, err
	}
	data, err := textedit.Apply(f.Data, patches)
	if err != nil {
		return nil, err
	}
	edited.Data, edited.File = data, f.Parse(data)

	sameWeights := func(a, b RouteSplit) bool { return slices.Equal(a.weights, b.weights) }
	if !slices.EqualFunc(splits, RouteSplits(edited.File, cluster), sameWeights) {
		return nil, errors.New("cannot set these weights in place without changing something else, such as a route that shares a YAML anchor")
	}
	if err := scope.Check(slices.Concat(f.Docs, f.Embedded), slices.Concat(edited.File.Docs, edited.File.Embedded)); err != nil {
		return nil, err
	}
	return edited, nil
}

// solve returns weights that give a cluster exactly the share.
func (s RouteSplit) solve(cluster string, share float64) ([]int64, error) {
	at := slices.Index(s.clusters, cluster)
	others := slices.Clone(s.weights)
	others[at] = 0
	switch {
	case slices.Min(s.weights) < 0:
		return nil, errors.New("a weight is not a whole number")
	case slices.Contains(s.clusters[at+1:], cluster):
		return nil, &solver.UnreachableError{Reason: "the route lists the cluster more than once"}
	case len(others) == 1 && share < 1:
		return nil, &solver.UnreachableError{Reason: "the route has no other cluster"}
	case grouping.Sum(others) == 0 && len(others) == 2:
		others[1-at] = 1
	case grouping.Sum(others) == 0 && share < 1:
		return nil, &solver.UnreachableError{Reason: "all other clusters have a weight of 0, so it is not clear which should get the rest"}
	}

	target, _ := new(big.Rat).SetString(strconv.FormatFloat(share, 'f', 9, 64))
	rest := new(big.Rat).Sub(big.NewRat(1, 1), target)
	shares := make([]*big.Rat, len(others))
	for i, w := range others {
		shares[i] = new(big.Rat).Mul(rest, big.NewRat(w, max(grouping.Sum(others), 1)))
	}
	shares[at] = target
	return wholeWeights(shares, grouping.Sum(s.weights))
}

// wholeWeights returns weights with exactly these shares. They keep the old total if possible, and otherwise add up to 100 or
// to the smallest number that works.
func wholeWeights(shares []*big.Rat, oldTotal int64) ([]int64, error) {
	smallest := big.NewInt(1)
	for _, share := range shares {
		scaled := new(big.Rat).Mul(share, new(big.Rat).SetInt(smallest))
		smallest.Mul(smallest, scaled.Denom())
	}
	if smallest.Cmp(big.NewInt(math.MaxUint32)) > 0 {
		return nil, &solver.UnreachableError{Reason: "the weights would add up to more than 4294967295"}
	}

	totals := []int64{oldTotal, 100, smallest.Int64()}
	works := func(total int64) bool { return total > 0 && total%smallest.Int64() == 0 }
	total := totals[slices.IndexFunc(totals, works)]

	weights := make([]int64, len(shares))
	for i, share := range shares {
		weights[i] = new(big.Rat).Mul(share, big.NewRat(total, 1)).Num().Int64()
	}
	return weights, nil
}

// patches sets the weights, and adds them to the scope of the edit.
func (s RouteSplit) patches(weights []int64, scope *textedit.Scope) ([]document.Patch, error) {
	var changes textedit.Changes
	set := func(path diag.Path, weight int64) {
		changes.Set(path, literal.Uint(uint32(weight)))
		scope.Add(s.node, path)
	}
	for i, w := range weights {
		if w != s.weights[i] {
			set(diag.Path{}.Field("clusters").Index(i).Field("weight"), w)
		}
	}
	if envoyjson.Has(s.node, "total_weight") && grouping.Sum(weights) != grouping.Sum(s.weights) {
		set(diag.Path{}.Field("total_weight"), grouping.Sum(weights))
	}
	patches, err := changes.Patches(s.node)
	if err != nil {
		return nil, err
	}
	return textedit.ToOuterFile(s.node.Document(), patches)
}

// gaining returns the clusters whose shares rise with some new weights.
func (s RouteSplit) gaining(weights []int64) (clusters []string) {
	for i := range weights {
		if before, after := shareAt(s.weights, i), shareAt(weights, i); after > before && differ(before, after) {
			clusters = append(clusters, s.clusters[i])
		}
	}
	return clusters
}

func shareAt(weights []int64, i int) float64 {
	return float64(weights[i]) / float64(max(grouping.Sum(weights), 1))
}

func (s RouteSplit) describe(weights []int64) (notes diag.Notes) {
	for i, w := range weights {
		if before, after := shareAt(s.weights, i), shareAt(weights, i); w != s.weights[i] || differ(before, after) {
			notes = append(notes, diag.Note{Text: fmt.Sprintf("cluster %s: weight %d -> %d, share of the route %s -> %s", s.clusters[i], s.weights[i], w, phrase.Percent(before), phrase.Percent(after))})
		}
	}
	if prefix := envoyjson.TextOf(s.node, "runtime_key_prefix"); prefix != "" {
		notes = append(notes, diag.Note{Text: fmt.Sprintf("runtime keys under %q override these weights", strings.TrimSuffix(prefix, "."))})
	}
	return notes
}
