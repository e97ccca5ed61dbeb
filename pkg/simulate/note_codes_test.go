package simulate

import (
	"slices"
	"testing"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Programs test the codes of notes, so the released ones must stay.
func TestReleasedNoteCodes(t *testing.T) {
	t.Parallel()
	const (
		first    = "{endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 80}}}, load_balancing_weight: 3}"
		second   = "{endpoint: {address: {socket_address: {address: 192.0.2.2, port_value: 80}}}}"
		hosts    = "endpoints: [{lb_endpoints: [" + first + ", " + second + "]}]"
		twoDrops = hosts + ", policy: {drop_overloads: [{category: a, drop_percentage: {numerator: 1}}, {category: b, drop_percentage: {numerator: 2}}]}"
		plain    = hosts + ", policy: {drop_overloads: [{category: a, drop_percentage: 60}]}"
	)
	failure, err := ParseFail("address=192.0.2.1")
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		settings, assignment string
		options              Options
		want                 []string
	}{
		"two drops":             {assignment: twoDrops, want: []string{"drop-categories"}},
		"two documented drops":  {assignment: twoDrops, options: Options{AsDocumented: true}, want: []string{"as-documented"}},
		"plain percentage":      {assignment: plain, want: []string{"plain-percentage"}},
		"documented percentage": {assignment: plain, options: Options{AsDocumented: true}, want: []string{"as-documented"}},
		"undetected failure":    {assignment: hosts, options: Options{Changes: []Change{failure}}, want: []string{"unmonitored"}},
		"used endpoint weights": {assignment: hosts},
	} {
		text := "static_resources: {clusters: [{name: a, " + c.settings + " load_assignment: {cluster_name: a, " + c.assignment + "}}]}"
		loaded := eds.NewLoader(eds.Options{}).Load("envoy.yaml", []byte(text), true)
		r, err := FromResource(loaded.Resources[0], diag.Envoy, &c.options)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, n := range r.Notes {
			if n.Code != "undecoded" {
				got = append(got, n.Code)
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got the codes %q, want %q", name, got, c.want)
		}
	}
}
