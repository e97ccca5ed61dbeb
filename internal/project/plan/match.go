package plan

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/deployment"
)

// pair is an item that asks for a name, and one that has it.
type pair struct {
	asker, answer *item
	origin        deployment.Origin
}

// matching is the choice of partners for one name.
type matching struct {
	askers, answers []*item
	// allows, if set, says what the contents of two items permit, wherever they lie.
	allows func(asker, answer *item) bool
	// isSettled is true for an item that a reference has given a partner. It seeks no other, but may be chosen.
	isSettled map[*item]bool
}

// identity is equal for the askers that are versions of each other. The routes of all bootstraps count as one.
type identity struct {
	kind kind
	name string
}

func identityOf(i *item) identity {
	if i.home != nil && i.kind != clusterKind {
		return identity{}
	}
	return identity{i.kind, i.name}
}

// run pairs the nearest first and ties together, and skips a pair if either end has a nearer partner of the same identity. An item
// that is left without a partner takes the nearest. If asked, it adds the skipped pairs that are the nearest for one of their ends.
func (m matching) run(lost losses, withDoubts bool) []pair {
	if len(m.askers) == 0 || len(m.answers) == 0 {
		return nil
	}

	c := &chosen{matching: m, lost: lost, has: map[[2]*item]bool{}, isPaired: map[*item]bool{}}
	if len(m.askers) == 1 && len(m.answers) == 1 { // as for most names
		c.addOnlyPair()
		return c.pairs
	}

	answers, versions := newFinder(m.answers), grouping.By(m.askers, identityOf)
	for _, rivals := range versions {
		c.addNearestFirst(rivals, answers)
	}

	isAlone := func(i *item) bool { return !c.isPaired[i] && !m.isSettled[i] }
	lonelyAskers, lonelyAnswers := grouping.Where(m.askers, isAlone), grouping.Where(m.answers, isAlone)
	c.addNearestAnswers(lonelyAskers, answers, deployment.LastResort)
	c.addNearestAskers(lonelyAnswers, m.askers, deployment.LastResort)

	if withDoubts {
		c.addNearestAnswers(grouping.Where(m.askers, func(i *item) bool { return !m.isSettled[i] }), answers, deployment.Doubtful)
		for _, rivals := range versions {
			c.addNearestAskers(m.answers, rivals, deployment.Doubtful)
		}
	}

	slices.SortFunc(c.pairs, func(a, b pair) int {
		return cmp.Or(cmp.Compare(a.asker.order, b.asker.order), cmp.Compare(a.answer.order, b.answer.order))
	})
	return c.pairs
}

// chosen has the pairs of a matching so far.
type chosen struct {
	matching
	lost     losses
	pairs    []pair
	has      map[[2]*item]bool
	isPaired map[*item]bool
	seekers  finder // of the askers that are not settled; nil until it is needed
}

func (c *chosen) add(p pair) {
	if ends := [2]*item{p.asker, p.answer}; !c.has[ends] {
		c.has[ends], c.isPaired[p.asker], c.isPaired[p.answer] = true, true, true
		c.pairs = append(c.pairs, p)
	}
}

func (c *chosen) permits(asker, answer *item) bool {
	if !canPair(asker, answer) || c.lost.areHiddenBy(asker, answer) {
		return false
	}
	return c.allows == nil || c.allows(asker, answer)
}

func (c *chosen) addOnlyPair() {
	asker, answer := c.askers[0], c.answers[0]
	switch {
	case !c.permits(asker, answer):
	case !c.isSettled[asker]:
		c.add(pair{asker, answer, deployment.Nearest})
	case !c.isSettled[answer]:
		c.add(pair{asker, answer, deployment.LastResort})
	}
}

// addNearestFirst pairs the askers of one identity. Each round takes the nearest pairs among the items that have no partner yet.
func (c *chosen) addNearestFirst(rivals []*item, answers finder) {
	free := grouping.Where(rivals, func(i *item) bool { return !c.isSettled[i] })
	isTaken := map[*item]bool{}
	for {
		var best nearness
		var round []pair
		for _, asker := range free {
			near, found := answers.nearest(asker, func(answer *item) bool { return !isTaken[answer] && c.permits(asker, answer) })
			if near.compare(best) > 0 {
				best, round = near, nil
			}
			if near == best {
				found = c.withoutVariants(found, near)
				round = append(round, grouping.Map(found, func(answer *item) pair { return pair{asker, answer, deployment.Nearest} })...)
			}
		}
		if len(round) == 0 {
			return
		}

		for _, p := range round {
			c.add(p)
			isTaken[p.asker], isTaken[p.answer] = true, true
		}
		free = slices.DeleteFunc(free, func(asker *item) bool { return isTaken[asker] })
	}
}

// withoutVariants breaks a tie such as that of prod.yaml and prod-eu.yaml: an answer whose path only adds words to that of another
// is left to a nearer asker, if it has one.
func (c *chosen) withoutVariants(tied []*item, near nearness) []*item {
	if len(tied) < 2 {
		return tied
	}

	plainest := slices.MinFunc(tied, func(a, b *item) int { return cmp.Compare(len(a.at.words), len(b.at.words)) })
	return grouping.Where(tied, func(answer *item) bool {
		return !answer.at.addsWordsTo(plainest.at) || !c.hasNearerAsker(answer, near)
	})
}

func (c *chosen) hasNearerAsker(answer *item, than nearness) bool {
	if c.seekers == nil {
		c.seekers = newFinder(grouping.Where(c.askers, func(i *item) bool { return !c.isSettled[i] }))
	}
	near, _ := c.seekers.nearest(answer, func(asker *item) bool { return c.permits(asker, answer) })
	return near.compare(than) > 0
}

func (c *chosen) addNearestAnswers(askers []*item, answers finder, origin deployment.Origin) {
	for _, asker := range askers {
		_, found := answers.nearest(asker, func(answer *item) bool { return c.permits(asker, answer) })
		for _, answer := range found {
			c.add(pair{asker, answer, origin})
		}
	}
}

func (c *chosen) addNearestAskers(answers, askers []*item, origin deployment.Origin) {
	if len(answers) == 0 {
		return
	}
	among := newFinder(askers)
	for _, answer := range answers {
		_, found := among.nearest(answer, func(asker *item) bool { return c.permits(asker, answer) })
		for _, asker := range found {
			c.add(pair{asker, answer, origin})
		}
	}
}
