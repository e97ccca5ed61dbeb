package plan

import (
	"cmp"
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
	Files    []*eds.File
	IsListed bool // an environment has its kustomization
	// These are like those of Settings. See InBuild.
	Locate, LocateAsEarlier func(file string) Place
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
	Files   []string
	Foreign []Spot // the assignments in them that it does not get
}

// Spot is the place of an assignment.
type Spot struct {
	File, Name string
	Start      diag.Position
}

// Serving is the result of Serve.
type Serving struct {
	Builds []Served
	// LacksHosts has the numbers of the builds in which a cluster gets no assignment, or only a last resort.
	LacksHosts map[int]bool
	// IsExclusive has each served file, and those that it loads. It is true for those that builds use wholly, and nothing else does.
	IsExclusive map[string]bool
	// OnlyForBuilds has the assignments that builds get, and nothing else.
	OnlyForBuilds []Spot
	Record        *Record
}

// Serve finds those of some files that are deployed with each build. With Settings.LocateAsEarlier, a build gets the files of both
// plans, so that Link can tell its doubtful pairs.
func Serve(builds []Build, outside []*eds.File, s Settings) *Serving {
	x := s.index(outside, s.Locate, builds...)
	all := x.pairAll(s.Earlier.follow(x), false)
	users := make(users, len(x.items))
	users.add(all)

	if s.LocateAsEarlier != nil {
		asEarlier := grouping.Map(builds, func(b Build) Build { return Build{Files: b.Files, IsListed: b.IsListed, Locate: b.LocateAsEarlier} })
		users.add(s.index(outside, s.LocateAsEarlier, asEarlier...).pairAll(&history{}, false))
	}

	serving := &Serving{Builds: make([]Served, len(builds)), LacksHosts: all.buildsWithoutHosts(), IsExclusive: map[string]bool{}, Record: x.record(all)}
	for _, items := range grouping.By(grouping.Where(x.items, func(i *item) bool { return i.build == nil }), func(i *item) string { return i.rootName }) {
		if len(ofKind(items, proxyKind)) == 0 {
			serving.addFile(items, users)
		}
	}
	return serving
}

// addFile gives the file with some items to the builds that use any of them.
func (s *Serving) addFile(items []*item, users users) {
	ofFile := map[int]bool{}
	for _, i := range items {
		maps.Copy(ofFile, users[i.order])
	}
	hosts := ofKind(items, hostsKind)
	isShared := ofFile[noBuild] || slices.ContainsFunc(hosts, func(i *item) bool { return len(users[i.order]) == 0 })
	if delete(ofFile, noBuild); len(ofFile) == 0 {
		return
	}

	for n := range ofFile {
		s.Builds[n].Files = append(s.Builds[n].Files, items[0].rootName)
	}
	for _, i := range items {
		s.IsExclusive[i.file] = !isShared
	}

	for _, i := range hosts {
		spot, own := Spot{i.file, i.name, i.resource.Start()}, users[i.order]
		if len(own) > 0 && !own[noBuild] {
			s.OnlyForBuilds = append(s.OnlyForBuilds, spot)
		}
		for n := range ofFile {
			if !own[n] {
				s.Builds[n].Foreign = append(s.Builds[n].Foreign, spot)
			}
		}
	}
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

// users has, for the order of each item, the numbers of the builds that it is paired with.
type users []map[int]bool

// noBuild is the number for a pair outside the builds.
const noBuild = -1

func (users users) add(all pairs) {
	requesters := map[*item][]*build{}
	for _, r := range all.requests {
		users.addPair(r.listener.build, r.listener, r.routes)
		requesters[r.routes] = append(requesters[r.routes], r.listener.build)
	}

	isRouted := map[[2]*item]bool{}
	for _, l := range all.links {
		owners := []*build{cmp.Or(l.cluster.build, l.routes.build)}
		if owners[0] == nil && len(requesters[l.routes]) > 0 {
			owners = requesters[l.routes]
		}
		for _, b := range owners {
			users.addPair(b, l.routes, l.cluster, l.end())
		}
		isRouted[[2]*item{l.cluster, l.hosts}] = true
	}

	for _, u := range all.uses {
		isInOneFile := u.cluster.build == nil && u.Origin == deployment.Reference
		if u.hosts != nil && !isInOneFile && !isRouted[[2]*item{u.cluster, u.hosts}] {
			users.addPair(u.cluster.build, u.cluster, u.hosts)
		}
	}
}

// addPair records a pair of a build, which may be nil.
func (users users) addPair(b *build, ends ...*item) {
	number := noBuild
	if b != nil {
		number = b.number
	}
	for _, end := range ends {
		if users[end.order] == nil {
			users[end.order] = map[int]bool{}
		}
		users[end.order][number] = true
	}
}

// build is a Build in an index.
type build struct {
	number   int
	has      map[identity]bool
	isListed bool // by an environment, which then has all that it gets
}

func (x *index) addBuild(number int, from Build) {
	own := &index{items: x.items, locate: from.Locate, positions: map[string]*position{}, proxies: map[*eds.Bootstrap]*item{}}
	for _, f := range from.Files {
		own.addFile(f)
	}

	b := &build{number, map[identity]bool{}, from.IsListed}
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
	case other.home != nil, b.isListed && !other.isListed():
		return false
	}
	return !b.has[identity{other.kind, other.name}] || other.isListed()
}
