package deployment

import (
	"path"
	"slices"
	"strings"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/eds"
)

// This file decides which routes go with an assignment that only a name links to its cluster. A cluster can have one for each
// environment, and so can its routes.

// Fit says whether some routes are deployed together with an assignment.
type Fit int

// The fits, weakest first.
const (
	Never Fit = iota
	Perhaps
	Certainly
)

var (
	// copyWords in a path mark a fixture or an old copy.
	copyWords = []string{
		"test", "tests", "testdata", "fixture", "fixtures", "example", "examples", "sample", "samples", "doc", "docs",
		"old", "bak", "backup", "backups", "orig", "archive",
	}
	// environmentDirectories have a directory for each environment, whatever its name.
	environmentDirectories = []string{"overlays", "environments", "envs"}
)

// place is what the path of a file says beyond that of a cluster. overlays/eu/eds.yaml has the words "overlays" and "eu" if the
// cluster is in base/, and eds/prod.yaml has "prod".
type place struct {
	directories, label []string
}

func (s *Set) placeOf(file string, cluster *eds.Resource) place {
	at, home := s.locate(file), s.locate(cluster.File)
	directories, common := strings.Split(at.dir, "/"), strings.Split(home.dir, "/")
	for len(directories) > 0 && len(common) > 0 && directories[0] == common[0] {
		directories, common = directories[1:], common[1:]
	}

	known := words(strings.Join([]string{home.label, strings.ReplaceAll(cluster.Name, "/", "-"), cluster.ClusterName()}, "-"))
	return place{directories, slices.DeleteFunc(words(at.label), func(w string) bool { return slices.Contains(known, w) })}
}

func (p place) words() []string { return slices.Concat(p.directories, p.label) }

func (p place) environments() (names []string) {
	for i, name := range p.words() {
		if p.isListedEnvironment(i) || slices.ContainsFunc(words(name), isEnvironmentWord) {
			names = append(names, name)
		}
	}
	return names
}

func (p place) isListedEnvironment(i int) bool {
	return i > 0 && i <= len(p.directories) && slices.Contains(environmentDirectories, p.directories[i-1])
}

// seemsCopy reports whether a file is a fixture or an old copy. hasOriginal says that the cluster's folder has its resource too.
func (s *Set) seemsCopy(file string, cluster *eds.Resource, hasOriginal bool) bool {
	if s.inputs.Named[file] {
		return false
	}

	p := s.placeOf(file, cluster)
	for i, word := range p.words() {
		isAloneInFolder := i >= len(p.directories) && !hasOriginal // test.yaml is then all that there is
		if slices.Contains(copyWords, word) && !p.isListedEnvironment(i) && !isAloneInFolder {
			return true
		}
	}

	mayBeOverlay := len(p.environments()) > 0 || IsInCommonDirectory(cluster.File)
	return hasOriginal && len(p.directories) > 0 && !mayBeOverlay
}

// versions are the assignments that were paired with one cluster by name.
type versions struct {
	words    map[string][]string   // of each file's place
	byWord   map[string][][]string // the same, by each of them
	inFolder int                   // how many assignments the cluster's own folder has
}

func (s *Set) addVersion(cluster, assignment *eds.Resource) {
	if s.versions[cluster] == nil {
		s.versions[cluster] = &versions{words: map[string][]string{}, byWord: map[string][][]string{}}
	}

	v, p := s.versions[cluster], s.placeOf(assignment.File, cluster)
	v.words[assignment.File] = p.words()
	for _, word := range p.words() {
		v.byWord[word] = append(v.byWord[word], p.words())
	}
	if len(p.directories) == 0 {
		v.inFolder++
	}
}

// versionsOf returns nil if a reference or the user has chosen the cluster of an assignment. d may be nil.
func (d *Deployment) versionsOf(r *eds.Resource) *versions {
	if d == nil || d.set == nil || r.Cluster == nil {
		return nil
	}
	if r.Cluster.FromFlag && !d.set.inputs.Templates[r.Cluster.File] {
		return nil
	}

	if v := d.set.versions[r.NamedBy]; v.has(r.File) {
		return v
	}
	return nil
}

// has reports whether a file has one of the versions. v may be nil.
func (v *versions) has(file string) bool {
	if v == nil {
		return false
	}
	_, found := v.words[file]
	return found
}

// IsPairedByName reports whether only its name and its place link an assignment to its cluster. d may be nil.
func (d *Deployment) IsPairedByName(r *eds.Resource) bool { return d.versionsOf(r) != nil }

// MayBePatched reports whether an assignment seems to belong to an overlay, which can change the routes of its base. d may be nil.
func (d *Deployment) MayBePatched(r *eds.Resource) bool {
	if r.Cluster == nil || DirectoryOf(r.File) == DirectoryOf(r.Cluster.File) {
		return false
	}
	return IsInCommonDirectory(r.Cluster.File) || d.IsPairedByName(r) && !d.set.inputs.Named[r.File]
}

// IsCopy reports whether an assignment seems to be a fixture or an old copy, which no route meets. d may be nil.
func (d *Deployment) IsCopy(r *eds.Resource) bool {
	v := d.versionsOf(r)
	if v == nil {
		return false
	}

	hasOriginal := d.HasRivals(r)
	if isElsewhere := len(d.set.placeOf(r.File, r.NamedBy).directories) > 0; isElsewhere {
		hasOriginal = v.inFolder > 0
	}
	return d.set.seemsCopy(r.File, r.NamedBy, hasOriginal)
}

// FitOf returns how well the listener and the route configuration of a chain go with an assignment. d may be nil.
func (d *Deployment) FitOf(parts []Part, r *eds.Resource) Fit {
	switch {
	case !d.IsPairedByName(r):
		return Certainly
	case d.IsCopy(r):
		return Never
	}

	fit := Certainly
	for _, part := range parts {
		fit = min(fit, d.fitAmongNamesakes(part, r))
	}
	return fit
}

// fitAmongNamesakes lets a listener or route configuration that is nearer to an assignment replace one of the same name.
func (d *Deployment) fitAmongNamesakes(part Part, r *eds.Resource) Fit {
	build := d.set.buildOf(r.File)
	if build.file(part.File).IsReplaced {
		return Never
	}
	if d.IsAddedByOverlay(part.File, r) {
		return Certainly
	}
	if old := build.predecessorOf(part.File); old != "" {
		fit, _ := d.fitByPlace(old, r)
		return fit
	}

	namesakes := d.set.namesakes()[nameOf(part)]
	hasOriginal := slices.ContainsFunc(namesakes, func(file string) bool {
		return file != part.File && len(d.set.placeOf(file, r.NamedBy).directories) == 0
	})
	if d.set.seemsCopy(part.File, r.NamedBy, hasOriginal) {
		return Never
	}

	fit, own := d.fitByPlace(part.File, r)
	if fit == Never {
		return Never
	}
	for _, file := range namesakes {
		if file == part.File || d.set.seemsCopy(file, r.NamedBy, false) {
			continue
		}

		otherFit, other := d.fitByPlace(file, r)
		switch isSamePlace := hasAll(own, other) && hasAll(other, own); {
		case otherFit == Never:
		case !isSamePlace && hasAll(other, own) && hasAll(d.versionsOf(r).words[r.File], other):
			return Never
		case d.HasRivals(r) && (isSamePlace || otherFit == Perhaps):
			fit = Perhaps
		}
	}
	return fit
}

// fitByPlace gives the routes in a file to the hosts at and below their place, or else to the nearest ones above it. It also
// returns the words of that place.
func (d *Deployment) fitByPlace(file string, r *eds.Resource) (Fit, []string) {
	v, routes, hosts := d.versionsOf(r), d.set.placeOf(file, r.NamedBy), d.set.placeOf(r.File, r.NamedBy)

	// A label such as that of routes/main.yaml may only say what the file holds.
	label := slices.DeleteFunc(slices.Clone(routes.label), func(w string) bool { return v.byWord[w] == nil && !isEnvironmentWord(w) })
	wanted := slices.Concat(routes.directories, label)
	mayNameOthers := len(label) < len(routes.label) && (&FileLabel{d.set.locate(file), routes.label}).MayNameDeployment()

	isNearer := func(other []string) bool {
		return hasAll(other, wanted) || len(other) > len(hosts.words()) && hasAll(wanted, other)
	}
	hasNearerHosts := func(word string) bool { return slices.ContainsFunc(v.byWord[word], isNearer) }
	isChosen := !d.HasRivals(r) && (d.set.inputs.Named[file] || d.set.inputs.Named[r.File])
	isOfOtherEnvironment := len(hosts.environments()) > 0 && !hasAll(hosts.words(), routes.environments())

	switch {
	case isChosen:
	case hasAll(hosts.words(), wanted):
	case isOfOtherEnvironment, slices.ContainsFunc(wanted, hasNearerHosts):
		return Never, wanted
	case !hasAll(wanted, hosts.words()):
		mayNameOthers = true
	}
	if mayNameOthers && d.HasRivals(r) {
		return Perhaps, wanted
	}
	return Certainly, wanted
}

func hasAll(words, wanted []string) bool {
	return !slices.ContainsFunc(wanted, func(w string) bool { return !slices.Contains(words, w) })
}

// nameOf returns a text that is equal for the parts of which a proxy can have only one.
func nameOf(p Part) string {
	switch m := p.Message.(type) {
	case *listenerv3.Listener:
		return path.Join("listener", (&Chain{Listener: m}).ListenerName())
	case *routev3.RouteConfiguration:
		return path.Join("routes", m.GetName())
	}
	return ""
}

// findNamesakes returns the files of the listeners and route configurations that belong to no bootstrap, by nameOf.
func (s *Set) findNamesakes() map[string][]string {
	files := map[string][]string{}
	add := func(p Part, b *eds.Bootstrap) {
		if b == nil {
			files[nameOf(p)] = append(files[nameOf(p)], p.File)
		}
	}
	for _, d := range s.Deployments {
		for _, l := range d.listeners {
			add(Part{l.File, l.Message}, l.Bootstrap)
		}
		for _, rc := range d.routes {
			add(Part{rc.File, rc.Message}, rc.Bootstrap)
		}
	}

	for name := range files {
		files[name] = grouping.Distinct(files[name])
	}
	return files
}
