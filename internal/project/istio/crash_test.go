package istio

import (
	"bytes"
	"context"
	"strings"
	"testing"
)

func TestRuleOnWhichIstiodCrashes(t *testing.T) {
	r := &recorder{}
	crashing := func(ctx context.Context, command string, env []string, stdin []byte) ([]byte, error) {
		if bytes.Contains(stdin, []byte("fatal")) {
			return nil, errCrash
		}
		return r.run(ctx, command, env, stdin)
	}
	m := manifest(t, "a.yaml", cartService, virtualServiceYAML("fatal", "hosts: [a]"), virtualServiceYAML("sound", "hosts: [b]"), rule)
	translation, err := Translate(t.Context(), []*Manifest{m}, &Options{Companion: crashing, Workloads: inShop("")})
	if err != nil {
		t.Fatal(err)
	}
	expectProblems(t, translation.Invalid, "error istio-object-invalid kind: VirtualService shop/fatal is not valid")
	if got := r.sent("VirtualService"); !strings.Contains(got, "sound") {
		t.Errorf("the last request has the routes %s", got)
	}
}
