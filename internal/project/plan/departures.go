package plan

import (
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Departure is a served resource that is still asked for, and that has left its file for no place that is clearly deployed alike.
// Among namesakes, the pairs cannot show whether some proxy is now without it.
type Departure struct {
	Message  proto.Message // of the earlier version
	Resource *eds.Resource // likewise; nil for routes
	Name     string
	// MovedTo is the new file with its name, or "". Declared names it as the settings would, after the files that are
	// taken to get the resource from there.
	MovedTo  string
	Declared []string
	Kept     string // if it has not moved, a file with a namesake that one of its askers gets, or ""
}

// departures compares the pairs of the earlier version with the present ones.
func (past *history) departures(now pairs, spell func(file string) string) (all []Departure) {
	if past.earlier == nil {
		return nil
	}

	var hasLeft []*item
	for _, old := range past.stillAskedFor() {
		if successor := past.successors[old]; successor == nil || successor.at.Path != old.at.Path {
			hasLeft = append(hasLeft, old)
		}
	}
	if len(hasLeft) == 0 {
		return nil
	}

	places, askers, gets := past.newPlaces(), map[*item][]string{}, map[want]*item{}
	for _, p := range now.edges() {
		askers[p.answer], gets[wantOf(p.asker, p.answer)] = append(askers[p.answer], p.asker.rootName), p.answer
	}

	for _, old := range hasLeft {
		d := old.departure()
		switch successor := past.successors[old]; {
		case successor == nil:
			for _, user := range places.linkedWith[old] {
				if namesake := gets[wantOf(past.successors[user], old)]; namesake != nil {
					d.Kept = namesake.file
				}
			}
		case places.leavesItsOwn(old, successor), places.joinsOneUser(old, successor):
			d.MovedTo, d.Declared = successor.file, grouping.Distinct(grouping.Map(append(askers[successor], successor.rootName), spell))
		default:
			continue
		}
		all = append(all, d)
	}
	return all
}

func (i *item) departure() Departure {
	return Departure{Message: i.message, Resource: i.resource, Name: i.name}
}

// Outsourced returns a departure, without Declared, for each served key of a build that a file outside the build now supplies.
func Outsourced(before, after []*eds.File, isOutside func(file string) bool) (all []Departure) {
	locate := func(file string) Place { return Place{Path: file} }
	present := byIdentity(newIndex(after, locate).items)
	isKey := func(i *item) bool { return !isOutside(i.file) }
	for _, old := range ofKind(newIndex(before, locate).items, routesKind, clusterKind, hostsKind) {
		if successors := present[identity{old.kind, old.name}]; len(successors) > 0 && !slices.ContainsFunc(successors, isKey) {
			d := old.departure()
			d.MovedTo = successors[0].file
			all = append(all, d)
		}
	}
	return all
}

// stillAskedFor returns the served items of the earlier version whose askers remain, and ask for the same name. Hosts count only
// if routes lead to them.
func (past *history) stillAskedFor() (answers []*item) {
	asks := func(old *item, names func(*item) []string, name string) bool {
		return past.successors[old] != nil && slices.Contains(names(past.successors[old]), name)
	}
	service := func(cluster *item) []string { return []string{cluster.service} }

	for _, r := range past.earlier.requests {
		if asks(r.listener, (*item).requests, r.routes.name) {
			answers = append(answers, r.routes)
		}
	}
	for _, l := range past.earlier.links {
		if !asks(l.routes, (*item).clusters, l.cluster.name) {
			continue
		}
		answers = append(answers, l.cluster)
		if l.hosts != nil && asks(l.cluster, service, l.hosts.name) {
			answers = append(answers, l.hosts)
		}
	}
	return grouping.Where(grouping.Distinct(answers), (*item).isServed)
}

// places tells the moves that keep an item in its environment from those that may not, by the words of the paths.
type places struct {
	*history
	was, now     map[identity][]*item
	presentWords map[string]bool
	linkedWith   map[*item][]*item // in the earlier version
}

func (past *history) newPlaces() places {
	p := places{past, byIdentity(past.earlier.items), byIdentity(past.present), map[string]bool{}, map[*item][]*item{}}
	for _, i := range past.present {
		maps.Copy(p.presentWords, grouping.Set(i.at.words, func(word string) string { return word }))
	}

	link := func(ends ...*item) {
		ends = slices.DeleteFunc(ends, func(i *item) bool { return i == nil })
		for _, i := range ends {
			p.linkedWith[i] = append(p.linkedWith[i], ends...)
		}
	}
	for _, r := range past.earlier.requests {
		link(r.listener, r.routes)
	}
	for _, l := range past.earlier.links {
		link(l.routes, l.cluster, l.hosts)
	}
	return p
}

// leavesItsOwn reports whether a moved item has lost all the words that set its path apart from those of its namesakes, although
// other files keep one of them. That is so if prod/eds.yaml becomes attic/eds.yaml, beside staging/eds.yaml and prod/cds.yaml. The
// words that its users gain count too, as when shared/ is divided into prod/ and staging/, and prod's routes go to attic/.
func (p places) leavesItsOwn(old, successor *item) bool {
	name := identity{old.kind, old.name}
	rivals := grouping.Where(p.now[name], func(i *item) bool { return i != successor && !i.at.IsExcluded })
	remains := func(word string) bool { return p.presentWords[word] }
	lacks := func(words []string) bool {
		return !slices.ContainsFunc(words, successor.hasWord) && slices.ContainsFunc(words, remains)
	}
	return len(rivals) > 0 && (lacks(ownWords(old, slices.Concat(rivals, p.was[name]))) || lacks(p.gainedByUsers(old)))
}

// gainedByUsers returns the words that set apart the successors of an item's users, where one user has become several.
func (p places) gainedByUsers(old *item) (words []string) {
	for _, user := range grouping.Distinct(p.linkedWith[old]) {
		name, moved := identity{user.kind, user.name}, p.successors[user]
		if isDivided := len(p.was[name]) == 1 && len(p.now[name]) > 1; isDivided && moved != nil && user.kind < old.kind {
			words = append(words, slices.DeleteFunc(ownWords(moved, p.now[name]), user.hasWord)...)
		}
	}
	return words
}

// joinsOneUser reports whether an item that namesakes shared has gained a word that sets one of them apart. That is so if
// base/rds.yaml, which led to prod/eds.yaml and staging/eds.yaml, becomes staging/rds.yaml.
func (p places) joinsOneUser(old, successor *item) bool {
	isGained := func(word string) bool { return successor.hasWord(word) && !old.hasWord(word) }
	for _, namesakes := range byIdentity(grouping.Distinct(p.linkedWith[old])) {
		isJoined := func(user *item) bool { return slices.ContainsFunc(ownWords(user, namesakes), isGained) }
		if len(namesakes) > 1 && slices.ContainsFunc(namesakes, isJoined) {
			return len(p.now[identity{old.kind, old.name}]) < len(p.was[identity{old.kind, old.name}])+len(namesakes)-1 // unless each gets a copy
		}
	}
	return false
}

// ownWords returns the words of an item's path that no other of some items has.
func ownWords(i *item, others []*item) []string {
	return grouping.Where(i.at.words, func(word string) bool {
		return !slices.ContainsFunc(others, func(other *item) bool { return other != i && other.hasWord(word) })
	})
}

func (i *item) hasWord(word string) bool { return slices.Contains(i.at.words, word) }

func byIdentity(items []*item) map[identity][]*item {
	groups := map[identity][]*item{}
	for _, i := range items {
		groups[identity{i.kind, i.name}] = append(groups[identity{i.kind, i.name}], i)
	}
	return groups
}
