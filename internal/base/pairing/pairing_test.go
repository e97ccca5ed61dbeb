package pairing

import (
	"fmt"
	"slices"
	"testing"
)

func TestMatch(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		before, after []*Key
		want          []string // index on the old side, index on the new side
	}{
		"one item each":     {[]*Key{{Name: "a"}}, []*Key{{Name: "b"}}, []string{"0 0"}},
		"added and removed": {[]*Key{{Name: "a"}, {Name: "b"}}, []*Key{{Name: "c"}, {Name: "b"}}, []string{"-1 0", "1 1", "0 -1"}},
		"by path": {
			[]*Key{{"a", "", "old/dev/eds.yaml"}, {"a", "", "old/prod/eds.yaml"}},
			[]*Key{{"a", "", "new/prod/eds.yaml"}, {"a", "", "new/dev/eds.yaml"}}, []string{"1 0", "0 1"},
		},
		"renamed within a directory": {
			[]*Key{{"a", "x", "old/dev/a.yaml"}, {"a", "y", "old/prod/b.yaml"}},
			[]*Key{{"a", "x", "new/prod/eds.yaml"}, {"a", "z", "new/dev/eds.yaml"}}, []string{"1 0", "0 1"},
		},
		"by owner": {[]*Key{{"a", "x", "f"}, {"a", "y", "f"}}, []*Key{{"a", "y", "f"}, {"a", "z", "f"}}, []string{"1 0", "0 1"}},
	} {
		var got []string
		for _, p := range Match(tt.before, tt.after, func(k *Key) Key { return *k }) {
			got = append(got, fmt.Sprint(slices.Index(tt.before, p.Old), slices.Index(tt.after, p.New)))
		}
		if !slices.Equal(got, tt.want) {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}
