package lint_test

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/base/controlplane"
)

// FuzzObjectNames checks that the commands made from a name are safe to paste into a shell.
func FuzzObjectNames(f *testing.F) {
	for _, name := range []string{"httproute/shop/web/rule/0", "tcproute/a/b/rule/-1/backend/2", "httproute/shop/a;b/rule/0", "shop/web/http", "shop/a b"} {
		f.Add(name)
	}
	f.Fuzz(func(t *testing.T, name string) {
		check := func(o controlplane.Object, ok bool) {
			if command := o.Describe(); ok && (len(strings.Fields(command)) != 6 || strings.ContainsAny(command, ";|&$`'\"<>()")) {
				t.Errorf("%q gives the command %q", name, command)
			}
		}
		check(controlplane.ContourService(name))
		ref, ok := controlplane.ParseRuleCluster(name)
		check(ref.Route, ok)
	})
}
