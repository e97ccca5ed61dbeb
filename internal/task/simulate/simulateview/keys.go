package simulateview

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/simulate/scenario"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// This file says where hash keys go.

// answerKey makes the endpoint of the only hash key the claim, if all its requests get there, whatever the client and the weighting.
func (s subject) answerKey() {
	keys := s[0].Keys
	if len(keys) != 1 || keys[0].Address == "" {
		return
	}

	agrees := func(r *simulate.Result) bool { return len(r.Keys) == 1 && r.Keys[0].Address == keys[0].Address }
	hasMoreToSay := func(a *answer) bool {
		isDiverted := a.Dropped+a.Untraced+a.LocalReply > 0 || a.claim.kind == sharesDoNotApply
		isUnused := slices.ContainsFunc(a.Notes, func(n diag.Note) bool { return n.Code == "hash-ineffective" })
		differs := !agrees(a.Result) || !agrees(cmp.Or(a.LocalityWeighted, a.Result))
		return a.refusal != nil || a.claim.kind < keyGoesTo || isDiverted || isUnused || differs
	}
	if !slices.ContainsFunc(s, hasMoreToSay) {
		for _, a := range s {
			a.claim = claim{kind: keyGoesTo, name: keys[0].Key}
		}
	}
}

func (a *answer) keyStatement() string {
	statement := "hash key " + strconv.Quote(a.claim.name) + " " + a.inflect(verb{"goes", "would go"}) + " to " + a.Keys[0].Address
	if earlier := earlierEndpoint(a.Result, a.before, 0); earlier != "" {
		return statement + " (was " + earlier + ")"
	}
	return statement
}

// keyGrid lists the keys. client follows its title.
func keyGrid(r, before *simulate.Result, client string) layout.Grid {
	keys := layout.Grid{
		Title: "Hash keys" + client, Header: []string{"key", "hash", "endpoint"},
		Indent: "  ", HideHeader: true, MinWidths: []int{23, 20}, Overflow: layout.WrapLastColumn,
	}
	for i, k := range r.Keys {
		way := layout.JoinNonEmpty(" ", cmp.Or(k.Address, "no endpoint"), layout.Labelled("in", k.Cluster))
		way = layout.JoinNonEmpty(" -> ", earlierEndpoint(r, before, i), way)
		hash := layout.NumberCell(strconv.FormatUint(k.Hash, 10), float64(k.Hash))
		keys.Rows = append(keys.Rows, []layout.Cell{layout.TextCell(k.Key), hash, layout.TextCell(way)})
	}
	return keys
}

// earlierEndpoint returns that of a key before the what-ifs, or "" if it is the same or not known.
func earlierEndpoint(r, before *simulate.Result, i int) string {
	hashedBefore := before != nil && (before.HasPick() || len(before.Clusters) > 0 || scenario.DependsOnHashes(before))
	if !hashedBefore || len(before.Keys) != len(r.Keys) || before.Keys[i].Address == r.Keys[i].Address {
		return ""
	}
	return cmp.Or(before.Keys[i].Address, "no endpoint")
}
