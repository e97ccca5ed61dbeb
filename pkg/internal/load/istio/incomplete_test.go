package istio

import (
	"bytes"
	"context"
	"strings"
	"testing"
)

func TestIncompleteFilters(t *testing.T) {
	for filter, want := range map[string]string{
		"{type: URLRewrite, urlRewrite: {path: {type: ReplacePrefixMatch}}}":                            "needs the field replacePrefixMatch",
		"{type: RequestRedirect, requestRedirect: {path: {type: ReplaceFullPath, replaceFullPath: ~}}}": "needs the field replaceFullPath",
		"{type: URLRewrite}": "needs the field urlRewrite",
		"{type: CORS}":       "needs the field cors",
		"{type: URLRewrite, urlRewrite: {path: {type: ReplacePrefixMatch, replacePrefixMatch: ''}}}": "",
		"{type: URLRewrite, urlRewrite: {hostname: a}}":                                              "",
	} {
		m := manifest(t, "a.yaml", replacedOnce(t, httpRoute, "backendRefs:", "filters: ["+filter+"], backendRefs:"))
		if _, got := m.Objects[0].incompletePart(); !strings.HasSuffix(got, want) || want == "" && got != "" {
			t.Errorf("%s: got %q, want %q", filter, got, want)
		}
	}
}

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
