package plan

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"path"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edsctl/edsctl/internal/model/deployment"
)

func TestNearness(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		from  string
		among []string
		want  []string
	}{
		{"prod/eds.yaml", []string{"cds.yaml", "prod/cds.yaml"}, []string{"prod/cds.yaml"}},
		{"eds/prod.yaml", []string{"cds/prod.json", "cds/staging.yaml"}, []string{"cds/prod.json"}},
		{"a/prod.yaml", []string{"a/other.yaml", "b/prod.yaml"}, []string{"a/other.yaml"}},
		{"Prod_eu.yaml", []string{"prod-us.yaml", "eu.prod.yaml"}, []string{"eu.prod.yaml"}},
		{"eds.yaml", []string{"a.yaml", "b/c.json"}, []string{"a.yaml", "b/c.json"}},
	} {
		placeOf := func(name string) Place { return Place{Root: "/prod", Path: name} }
		if got := Nearest(placeOf(tt.from), tt.among, placeOf); !slices.Equal(got, tt.want) {
			t.Errorf("%s: got %q, want %q", tt.from, got, tt.want)
		}
	}
}

func randomItems(r *rand.Rand, k kind) (items []*item) {
	pick := func(choices ...string) string { return choices[r.IntN(len(choices))] }
	for i := range 1 + r.IntN(6) {
		name := fmt.Sprintf("%s-%s-%d%d.yaml", pick("a", "b", "c"), pick("c", "d", "e"), k, i)
		at := newPosition(Place{Root: "/r", Path: path.Join(pick(".", "a", "b"), pick(".", "c", "d"), name)})
		items = append(items, &item{kind: k, name: "web", at: at, root: at, order: i})
	}
	return items
}

// compareAll applies the rule by comparing every pair with every other.
func compareAll(askers, answers []*item) map[string]deployment.Origin {
	var all []pair
	for _, asker := range askers {
		for _, answer := range answers {
			all = append(all, pair{asker: asker, answer: answer})
		}
	}
	near := func(p pair) nearness { return nearnessOf(p.asker.at, p.answer.at) }
	slices.SortStableFunc(all, func(a, b pair) int { return near(b).compare(near(a)) })

	chosen, partnerAt := map[string]deployment.Origin{}, map[*item]nearness{}
	isFree := func(i *item, n nearness) bool { return partnerAt[i].compare(n) <= 0 }
	for _, p := range all {
		if n := near(p); isFree(p.asker, n) && isFree(p.answer, n) {
			chosen[describe(p)], partnerAt[p.asker], partnerAt[p.answer] = deployment.Nearest, n, n
		}
	}

	paired := maps.Clone(partnerAt)
	for _, p := range all {
		for _, end := range []*item{p.asker, p.answer} {
			if _, isPaired := paired[end]; !isPaired && isFree(end, near(p)) {
				chosen[describe(p)], partnerAt[end] = deployment.LastResort, near(p)
			}
		}
	}
	return chosen
}

func describe(p pair) string { return p.asker.at.Path + " " + p.answer.at.Path }

func TestMatchingFollowsTheRule(t *testing.T) {
	t.Parallel()
	for seed := range uint64(500) {
		r := rand.New(rand.NewPCG(seed, 0))
		m := matching{askers: randomItems(r, clusterKind), answers: randomItems(r, hostsKind)}

		got := map[string]deployment.Origin{}
		for _, p := range m.run(nil, false) {
			got[describe(p)] = p.origin
		}
		if diff := cmp.Diff(compareAll(m.askers, m.answers), got); diff != "" {
			t.Errorf("seed %d (-want +got):\n%s", seed, diff)
		}
	}
}
