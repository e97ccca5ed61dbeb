package main

import (
	"slices"
	"testing"

	"github.com/edsctl/edsctl/pkg/simulate"
)

func TestUnlikelyCountsAreSampledAgain(t *testing.T) {
	type counts = map[string]int
	expected := &simulate.Result{Endpoints: []simulate.Endpoint{
		{Address: "main", Share: 0.9991}, {Address: "canary", Share: 0.0009}, {Address: "drained"},
	}}

	for name, tt := range map[string]struct {
		samples []counts
		sent    []int
		agrees  bool
	}{
		"likely":       {[]counts{{"main": 999, "canary": 1}}, []int{1000}, true},
		"chance":       {[]counts{{"main": 994, "canary": 6}, {"main": 19980, "canary": 20}}, []int{1000, 20000}, true},
		"wrong share":  {[]counts{{"main": 994, "canary": 6}, {"main": 19880, "canary": 120}}, []int{1000, 20000}, false},
		"drained host": {[]counts{{"main": 993, "canary": 6, "drained": 1}}, []int{1000}, false},
		"unknown host": {[]counts{{"main": 993, "canary": 6, "other": 1}}, []int{1000}, false},
	} {
		t.Run(name, func(t *testing.T) {
			out := outcome{scenario: &scenario{}, expected: expected, counts: counts{}, requests: 1000}
			var sent []int
			err := out.sample(func() error {
				for host, n := range tt.samples[len(sent)] {
					out.counts[host] += n
				}
				sent = append(sent, out.requests)
				return nil
			})
			if err != nil {
				t.Fatal(err)
			}

			if verdict, agrees := out.judge(); agrees != tt.agrees || !slices.Equal(sent, tt.sent) {
				t.Errorf("agrees is %t after %v requests, want %t after %v: %s", agrees, sent, tt.agrees, tt.sent, verdict)
			}
		})
	}
}
