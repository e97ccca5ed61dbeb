package source

import (
	"errors"
	"testing"
)

func FuzzParseNode(f *testing.F) {
	f.Add([]byte(`{"node": {"id": "edge-7", "metadata": {"team": "web"}, "of_a_later_release": 1}}`))
	f.Add([]byte(`{"node": {"metadata": "t0ken"}}`))
	f.Add([]byte(`{"state": "LIVE"}`))
	f.Fuzz(func(t *testing.T, page []byte) {
		node, err := ParseNode(page)
		if err != nil && (node != nil || !errors.Is(err, errInvalidNode)) {
			t.Errorf("got %v and %q, want only the error that quotes nothing", node, err)
		}
	})
}
