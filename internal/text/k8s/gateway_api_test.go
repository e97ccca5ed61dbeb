package k8s

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/text/document"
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
		m := Scan([]byte("{apiVersion: v1, kind: HTTPRoute, spec: {rules: [{filters: ["+filter+"]}]}}"), document.Limits{})
		if _, got := m.Objects[0].IncompleteFilter(); !strings.HasSuffix(got, want) || want == "" && got != "" {
			t.Errorf("%s: got %q, want %q", filter, got, want)
		}
	}
}
