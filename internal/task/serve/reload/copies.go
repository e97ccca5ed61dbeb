package reload

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/eds"
)

// namedCopy is one version of an assignment, with the input that holds or loads it.
type namedCopy struct {
	assignment servedAssignment
	file       string
}

// rivals reports whether only the order of the inputs would put another copy after this one. Two clusters that share one
// assignment are no copies.
func (c namedCopy) rivals(other namedCopy) bool {
	a, b := c.assignment, other.assignment
	hasOtherSettings := a.resource.File != b.resource.File && a.ClusterName() == b.ClusterName() && !proto.Equal(a.Cluster, b.Cluster)
	differs := hasOtherSettings || !proto.Equal(a.Message, b.Message)
	return differs && !isNamedAfter(other.file, c.file)
}

// checkCopies returns an error for each name of which no copy is evidently the original.
func (r *round) checkCopies() error {
	var errs []error
	for _, name := range slices.Sorted(maps.Keys(r.copies)) {
		copies := r.copies[name]
		if slices.ContainsFunc(copies, func(c namedCopy) bool { return !slices.ContainsFunc(copies, c.rivals) }) {
			continue
		}

		files := grouping.Distinct(grouping.Map(copies, func(c namedCopy) string { return c.assignment.resource.File }))
		err := fmt.Errorf("serve: there are different versions of %q in %s", name, phrase.List(files, phrase.Many))
		errs = append(errs, hint.With(err, "keep one of them, give each its own cluster_name, or name only the files to serve"))
	}
	return errors.Join(errs...)
}

// findOwners decides which file has the first claim to each name. A file keeps its claim for as long as the name is served,
// even from elsewhere, so that it gets the name back after "mv web.yaml web.old.yaml".
func (r *round) findOwners(unusable []string) {
	maps.Copy(r.owners, r.source.owners)
	files := map[string][]string{}
	for _, o := range r.offers {
		files[o.name] = append(files[o.name], o.file)
	}
	for name, offering := range files {
		if _, ok := r.owners[name]; ok {
			continue
		}
		owner := offering[0]
		for _, other := range slices.Concat(offering[1:], unusable) {
			if !r.named[owner] && isNamedAfter(owner, other) {
				owner = other
			}
		}
		r.owners[name] = owner
	}
}

// isNamedAfter reports whether a file's name extends that of its neighbour, as "web-old.yaml" does "web.yaml".
func isNamedAfter(file, original string) bool {
	stem := func(name string) string { return strings.TrimSuffix(filepath.Base(name), filepath.Ext(name)) }
	return filepath.Dir(file) == filepath.Dir(original) && stem(file) != stem(original) && strings.Contains(stem(file), stem(original))
}

// chooseCluster picks among the clusters that ask for an assignment but differ.
// It returns the one in the file that is in use, or in the file after which all others are named, or else nil.
func chooseCluster(candidates []*eds.Cluster, inUse string) *eds.Cluster {
	if i := slices.IndexFunc(candidates, func(c *eds.Cluster) bool { return c.File == inUse }); i >= 0 {
		return candidates[i]
	}
	for _, c := range candidates {
		isRival := func(other *eds.Cluster) bool { return other != c && !isNamedAfter(other.File, c.File) }
		if !slices.ContainsFunc(candidates, isRival) {
			return c
		}
	}
	return nil
}

// sortOffers puts the offers of owners first, then those of the files and clusters that are being served.
func (r *round) sortOffers() {
	rank := func(o offer) int {
		old, isServed := r.source.good[o.name]
		rank := 0
		if o.file != r.owners[o.name] {
			rank += 4
		}
		if !isServed || o.file != old.file {
			rank += 2
		}
		if isServed && o.good && o.assignment.clusterFile != old.clusterFile {
			rank++
		}
		return rank
	}
	slices.SortStableFunc(r.offers, func(a, b offer) int { return cmp.Compare(rank(a), rank(b)) })
}

// replacements returns the names for which a good version takes the place of the last good one. A copy does not: it would
// undo the edits since it was made, or hide the next ones. An assignment that has moved to another file does.
func (r *round) replacements() map[string]bool {
	names := map[string]bool{}
	for _, o := range r.offers {
		if o.good && !r.isCopy(o) {
			names[o.name] = true
		}
	}
	return names
}

// isCopy reports whether an offer comes from another file than the last good version, and repeats it or was a duplicate before.
func (r *round) isCopy(o offer) bool {
	old := r.source.good[o.name]
	isElsewhere := o.file != old.file && o.file != r.owners[o.name]
	if !isElsewhere || old.Message == nil {
		return false
	}

	wasDuplicate := r.source.kept[inFile(o.name, o.file)].duplicate
	return wasDuplicate || proto.Equal(o.assignment.Message, old.Message)
}

// withoutRivals keeps one of the versions of a cluster that were paired with an assignment. If chooseCluster finds none, the
// assignment is left without a cluster.
func (r *round) withoutRivals(resources []*eds.Resource) []*eds.Resource {
	type use struct {
		resource   *eds.Resource // unless it is paired by name
		assignment proto.Message
		cluster    string
	}
	useOf := func(res *eds.Resource) use {
		if res.NamedBy == nil || res.Followed {
			return use{resource: res}
		}
		return use{assignment: res.Assignment, cluster: res.ClusterName()}
	}

	return grouping.Map(grouping.By(resources, useOf), func(rivals []*eds.Resource) *eds.Resource {
		if len(rivals) == 1 {
			return rivals[0]
		}
		clusters := grouping.Map(rivals, func(res *eds.Resource) *eds.Cluster { return res.Cluster })
		if i := slices.Index(clusters, chooseCluster(clusters, r.source.good[rivals[0].Name].clusterFile)); i >= 0 {
			return rivals[i]
		}

		alone := new(*rivals[0])
		alone.Cluster, alone.NamedBy, alone.Bootstrap = nil, nil, nil
		return alone
	})
}
