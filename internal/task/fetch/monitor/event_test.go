package monitor

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

func TestUpdateRulesAreOnlyEnvoys(t *testing.T) {
	t.Parallel()
	const before = `
cluster_name: web
endpoints:
- locality: {zone: a}
  load_balancing_weight: 1
  lb_endpoints: [{endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 80}}}}]
`
	const after = before + "policy: {drop_overloads: [{category: a, drop_percentage: {numerator: 50}}]}"

	for client, want := range map[diag.Client]string{diag.Envoy: "drop-overload-alone-not-propagated", diag.GRPC: ""} {
		c := &Checker{Client: client, Options: validate.Options{Clients: []diag.Client{client}}}
		load := func(text string) *version {
			return c.simulate(eds.NewLoader(eds.Options{}).Load("eds.yaml", []byte(text), true).Resources[0])
		}

		change := compare(load(before), load(after), c.Options)
		rules := grouping.Map(change.Problems, func(p diag.Problem) string { return p.Rule })
		if strings.Join(rules, " ") != want || change.Dropped != 0.5 {
			t.Errorf("%s: got the rules %q and a drop of %v", client, rules, change.Dropped)
		}
	}
}
