package cli

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/dev/startupcases"
)

// The end-to-end tests confirm these cases with the real Envoy.
func TestLimitsAndGateFailTheOutagesOfValidate(t *testing.T) {
	t.Parallel()
	suite, err := startupcases.Load()
	if err != nil {
		t.Fatal(err)
	}

	vars := map[string]string{"ADMIN": "9901", "LISTENER": "10000", "BACKEND": "8080", "PIPE": "/run/web"}
	sound := saveIn(t, t.TempDir(), "envoy.yaml", suite.Bootstrap(startupcases.Case{}, vars))
	for _, c := range suite.Cases {
		t.Run(c.Name, func(t *testing.T) {
			t.Parallel()
			file := saveIn(t, t.TempDir(), "envoy.yaml", suite.Bootstrap(c, vars))
			isRouted := strings.HasPrefix(c.Rule, "port-zero") || c.Rule == "tls-inspector-missing" || c.Rule == "internal-address-needs-extension"
			switch {
			case c.Outage && isRouted:
				expectRun(t, 1, "100% of requests fail", "simulate", file, "--routes", "--max-failed=0")
			case isRouted && c.Set["SCRIPT"] == "": // a limit counts on no script
				expectRun(t, 0, "", "simulate", file, "--routes", "--max-failed=0")
			}
			if !c.Outage {
				return
			}

			expectRun(t, 1, "^FAIL", "diff", sound, file, "--gate=harm")
			for _, routes := range []string{"--routes=false", "--routes"} {
				if stdout, _, code := runMain(t, "simulate", file, routes, "--max-failed=0"); code == 0 {
					t.Errorf("simulate %s passes:\n%s", routes, stdout)
				}
			}
		})
	}
}
