package plan

import (
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// This file completes the environments that Kustomize builds are. A build is paired with the rest of the project only for the
// names that it lacks, and never with another build or with what a bootstrap outside has.

// Build is the keys of one proxy.
type Build struct {
	Files  []*eds.File
	Locate func(file string) Place // see InBuild
}

// InBuild returns the place of a key in the build of a kustomization. A key from elsewhere, such as a base, lies in its directory,
// and keeps the words of its own path.
func InBuild(kustomization, key Place) Place {
	place, dir := kustomization, path.Dir(kustomization.Path)
	place.IsArgument = true
	if dir != "." && !strings.HasPrefix(key.Path, dir+"/") {
		place.Path = dir + "/" + key.Path
		return place
	}

	place.Path = key.Path
	if len(place.Listings) == 0 {
		place.Listings = key.Listings
	}
	return place
}

// Served is what one build gets from outside.
type Served struct {
	Files   []string // sorted
	Foreign []Spot   // the assignments in them that only other builds get
}

// Spot is the place of an assignment.
type Spot struct {
	File  string
	Start diag.Position
}

// Serving is the result of Serve.
type Serving struct {
	Builds []Served
	// LacksHosts has the numbers of the builds in which a cluster gets no assignment, or only a last resort.
	LacksHosts map[int]bool
	// IsExclusive has each served file, and those that it loads. It is true for those that have no use outside the builds.
	IsExclusive map[string]bool
	Record      *Record
}

// Serve finds those of some files that are deployed with each build.
func Serve(builds []Build, outside []*eds.File, s Settings) *Serving {
	x := newIndex(outside, s.Locate, builds...)
	x.unreadable = s.Unreadable
	all := x.pairAll(s.Earlier.follow(x), false)
	taken, isShared := all.takenByBuilds(len(builds))

	byRoot := byName(grouping.Where(x.items, func(i *item) bool { return i.build == nil }), nameOfRoot)
	isTaken := map[*item]bool{}
	for _, items := range taken {
		maps.Copy(isTaken, items)
	}

	serving := &Serving{Builds: make([]Served, len(builds)), LacksHosts: all.buildsWithoutHosts(), IsExclusive: map[string]bool{}, Record: &Record{x.items, all}}
	for n, own := range taken {
		served := &serving.Builds[n]
		for _, root := range slices.Sorted(maps.Keys(byName(slices.Collect(maps.Keys(own)), nameOfRoot))) {
			if len(ofKind(byRoot[root], proxyKind)) > 0 {
				continue
			}

			served.Files = append(served.Files, root)
			for _, i := range byRoot[root] {
				serving.IsExclusive[i.file] = !isShared[root]
				if i.kind == hostsKind && isTaken[i] && !own[i] {
					served.Foreign = append(served.Foreign, Spot{i.file, i.resource.Start()})
				}
			}
		}
	}
	return serving
}

func (all pairs) buildsWithoutHosts() map[int]bool {
	isOwn := func(u use) bool { return u.hosts != nil && u.Origin < deployment.LastResort }
	numbers := map[int]bool{}
	for _, uses := range grouping.By(all.uses, func(u use) *item { return u.cluster }) {
		if c := uses[0].cluster; c.build != nil && c.service != "" && !slices.ContainsFunc(uses, isOwn) {
			numbers[c.build.number] = true
		}
	}
	return numbers
}

func nameOfRoot(i *item) []string { return []string{i.rootName} }

// takenByBuilds returns the items outside that each build is paired with, and the files that have a pair without any build.
func (all pairs) takenByBuilds(builds int) (taken []map[*item]bool, isShared map[string]bool) {
	taken, isShared = make([]map[*item]bool, builds), map[string]bool{}
	for n := range taken {
		taken[n] = map[*item]bool{}
	}
	add := func(owners []*build, ends ...*item) {
		for _, end := range grouping.Where(ends, func(end *item) bool { return end != nil && end.build == nil }) {
			for _, b := range owners {
				if b == nil {
					isShared[end.rootName] = true
				} else {
					taken[b.number][end] = true
				}
			}
		}
	}

	requesters := map[*item][]*build{}
	for _, r := range all.requests {
		add([]*build{r.listener.build}, r.listener, r.routes)
		requesters[r.routes] = append(requesters[r.routes], r.listener.build)
	}

	isRouted := map[[2]*item]bool{}
	for _, l := range all.links {
		owners := []*build{l.routes.build}
		switch {
		case l.cluster.build != nil:
			owners = []*build{l.cluster.build}
		case l.routes.build == nil && len(requesters[l.routes]) > 0:
			owners = requesters[l.routes]
		}
		add(owners, l.routes, l.cluster, l.hosts)
		isRouted[[2]*item{l.cluster, l.hosts}] = true
	}

	for _, u := range all.uses {
		if u.hosts != nil && !isRouted[[2]*item{u.cluster, u.hosts}] && (u.cluster.build != nil || u.Origin != deployment.Reference) {
			add([]*build{u.cluster.build}, u.cluster, u.hosts)
		}
	}
	return taken, isShared
}

// build is a Build in an index.
type build struct {
	number int
	has    map[identity]bool
}

func (x *index) addBuild(number int, from Build) {
	own := &index{items: x.items, locate: from.Locate, positions: map[string]*position{}, proxies: map[*eds.Bootstrap]*item{}}
	for _, f := range from.Files {
		own.addFile(f)
	}

	b := &build{number, map[identity]bool{}}
	for _, i := range own.items[len(x.items):] {
		i.build = b
		b.has[identity{i.kind, i.name}] = true
	}
	x.items = own.items
}

// admits reports whether an item of a build, which may be nil, can be paired with another.
func (b *build) admits(other *item) bool {
	switch {
	case b == nil || other.build != nil:
		return b == nil || other.build == b
	case other.home != nil:
		return false
	}
	return !b.has[identity{other.kind, other.name}] || other.isListed()
}
