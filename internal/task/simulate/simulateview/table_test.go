package simulateview

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/simulate"
)

func TestManyLocalitiesKeepTheFailedOne(t *testing.T) {
	r := &simulate.Result{Verdict: "accept"}
	for i := range 101 {
		e := simulate.Endpoint{Address: fmt.Sprintf("192.0.2.%d:80", i), Group: i, Health: "HEALTHY", Class: simulate.ClassHealthy, Share: 0.01}
		e.Locality.Zone = fmt.Sprint("rack", i)
		r.Endpoints = append(r.Endpoints, e)
	}
	r.Endpoints[70].Health = "UNHEALTHY"
	r.Endpoints[70].Class = simulate.ClassUnhealthy
	r.Endpoints[70].Share = 0
	var out strings.Builder
	if err := layout.WriteText(&out, layout.Options{}, shareTable{newColumn("envoy", r, keysOf(r))}.blocks(false)); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"rack70", "and 91 more, together", "91.00%", "--show-all"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("the table lacks %q:\n%s", want, &out)
		}
	}
}
