// Package shares derives further figures from a simulation, so that only the reports that show them pay for them: the shares by
// label, those under load, and their comparison with counted requests.
package shares

import (
	"maps"
	"slices"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/pkg/selector"
	"github.com/edsctl/edsctl/pkg/simulate"
)

const (
	// maxValues tells a key that divides endpoints into groups from one that names each of them.
	maxValues = 5
	// maxValuesInAll leaves room for an edit that replaces every value.
	maxValuesInAll = 2 * maxValues
)

// LabelKey is a label in which endpoints differ.
type LabelKey struct {
	Name   string
	Values []LabelValue // in order
}

// LabelValue is one value of a key.
type LabelValue struct {
	Text     string
	Selector string
	Members  [][]int // for each result, positions in its Endpoints

	example *corev3.Metadata // of the first member
}

// Lacking returns the positions of the endpoints without the key in one of the results, given how many endpoints it has.
func (k LabelKey) Lacking(side, endpoints int) (positions []int) {
	isLabelled := make([]bool, endpoints)
	for _, v := range k.Values {
		for _, position := range v.Members[side] {
			isLabelled[position] = true
		}
	}

	for position := range endpoints {
		if !isLabelled[position] {
			positions = append(positions, position)
		}
	}
	return positions
}

// ByLabel returns the Labels of a result.
func ByLabel(r *simulate.Result) (labels []simulate.Label) {
	for _, key := range LabelKeys(r) {
		for _, v := range key.Values {
			members := v.Members[0]
			labels = append(labels, simulate.Label{Key: key.Name, Value: v.Text, Endpoints: len(members), Share: shareOf(r, members)})
		}
	}
	return labels
}

// shareOf adds up by halves, which keeps the error within the tolerance of assertions however many members there are.
func shareOf(r *simulate.Result, members []int) float64 {
	if len(members) == 1 {
		return r.Endpoints[members[0]].Share
	}
	half := len(members) / 2
	return min(shareOf(r, members[:half])+shareOf(r, members[half:]), 1)
}

// LabelKeys returns, by name, the keys that have two to five values in one of the results or in all of them together. Lacking the
// label counts as a value.
func LabelKeys(results ...*simulate.Result) (keys []LabelKey) {
	tallies := tallyLabels(results)
	for _, name := range slices.Sorted(maps.Keys(tallies)) {
		t := tallies[name]
		if t.isRuledOut || !t.divides(results) {
			continue
		}
		if key, isPrintable := newKey(name, t.values); isPrintable {
			keys = append(keys, key)
		}
	}
	return keys
}

// newKey fails if a value is secret or has no selector.
func newKey(name string, values []LabelValue) (_ LabelKey, isPrintable bool) {
	for i, v := range values {
		label := selector.Label{Key: name, Value: v.Text}
		selector, ok := label.Selector()
		if !ok || label.IsSecret(v.example) {
			return LabelKey{}, false
		}
		values[i].Selector = selector
	}

	slices.SortFunc(values, func(a, b LabelValue) int { return strings.Compare(a.Text, b.Text) })
	return LabelKey{name, values}, true
}

// tally has the values that were seen for one key.
type tally struct {
	values     []LabelValue
	isRuledOut bool
}

// labelsByMetadata has the labels of the first messages that it is asked about. Endpoints with equal metadata usually share one.
type labelsByMetadata map[*corev3.Metadata][]selector.Label

func (known labelsByMetadata) of(m *corev3.Metadata) []selector.Label {
	const limit = 1000 // beyond which each endpoint is likely to have its own
	labels, isKnown := known[m]
	if isKnown {
		return labels
	}

	labels = slices.Collect(selector.Labels(m))
	if len(known) < limit {
		known[m] = labels
	}
	return labels
}

func tallyLabels(results []*simulate.Result) map[string]*tally {
	tallies := map[string]*tally{"hash_key": {isRuledOut: true}}
	known := labelsByMetadata{}
	for side, r := range results {
		for position := range r.Endpoints {
			_, e := r.Definition(&r.Endpoints[position])
			for _, label := range known.of(e.GetMetadata()) {
				t := tallies[label.Key]
				if t == nil {
					t = &tally{}
					tallies[label.Key] = t
				}
				if v := t.valueOf(label, e.GetMetadata(), len(results)); v != nil {
					v.Members[side] = append(v.Members[side], position)
				}
			}
		}
	}
	return tallies
}

// valueOf finds or adds the value of a label. It returns nil once the key is ruled out.
func (t *tally) valueOf(label selector.Label, m *corev3.Metadata, sides int) *LabelValue {
	if t.isRuledOut || label.IsCompound {
		t.isRuledOut = true
		return nil
	}
	if i := slices.IndexFunc(t.values, func(v LabelValue) bool { return v.Text == label.Value }); i >= 0 {
		return &t.values[i]
	}
	if len(t.values) == maxValuesInAll {
		t.isRuledOut = true
		return nil
	}

	t.values = append(t.values, LabelValue{Text: label.Value, Members: make([][]int, sides), example: m})
	return &t.values[len(t.values)-1]
}

// divides reports whether the key has few values, but more than one, in any of the results or in all together.
func (t *tally) divides(results []*simulate.Result) bool {
	isFew := func(values int) bool { return values >= 2 && values <= maxValues }

	inAll := len(t.values)
	for side, r := range results {
		values, labelled := 0, 0
		for _, v := range t.values {
			if n := len(v.Members[side]); n > 0 {
				values++
				labelled += n
			}
		}
		if labelled < len(r.Endpoints) {
			values++
			inAll = len(t.values) + 1
		}
		if isFew(values) {
			return true
		}
	}
	return isFew(inAll)
}
