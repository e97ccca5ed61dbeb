package simulateview

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// largeService has 2,000 hosts of several weights in nine zones. The hosts of the first zones are down.
func largeService(failedZones int) *simulate.Result {
	r := &simulate.Result{Name: "web", File: "web.yaml", Client: "envoy", Verdict: "accept", Policy: "round_robin"}
	total := 0.0
	for i := range 2000 {
		e := simulate.Endpoint{
			Address: fmt.Sprintf("10.0.%d.%d:8080", i/250, i%250), Index: i, Health: "HEALTHY", Class: simulate.ClassHealthy, Weight: uint32(1 + i%7),
			Locality: simulate.LocalityID{Region: "ap-southeast-2", Zone: fmt.Sprintf("ap-southeast-2%c", 'a'+i%9)},
		}
		if i%9 < failedZones {
			e.Health, e.Class = "UNHEALTHY", simulate.ClassUnhealthy
		} else {
			e.Share = float64(e.Weight)
		}
		total += e.Share
		r.Endpoints = append(r.Endpoints, e)
	}
	for i := range r.Endpoints {
		r.Endpoints[i].Share /= total
	}
	return r
}

func TestLargeServiceFitsOneScreen(t *testing.T) {
	t.Parallel()
	for _, before := range [][]*simulate.Result{nil, {largeService(0)}} {
		var out strings.Builder
		s := Simulation{Results: []*simulate.Result{largeService(1)}, Before: before}
		if err := s.Write(&out, "table", layout.Options{Width: 100}); err != nil {
			t.Fatal(err)
		}
		text := out.String()
		lines := strings.Split(text, "\n")
		for _, line := range lines {
			if len(line) > 100 {
				t.Errorf("a line has %d columns: %s", len(line), line)
			}
		}
		hasEachZone := strings.Count(text, " 0 of 223 ") == 1 && strings.Count(text, " 222 of 222 ") == 7
		if len(lines) > layout.ScreenLines || !hasEachZone || strings.Count(text, "% to ") != 8 {
			t.Errorf("want one row for each zone, with its hosts and their range:\n%s", text)
		}
	}
}
