package simulate_test

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/pkg/selector"
)

func TestOnlyFailTakesAnAmount(t *testing.T) {
	for text, want := range map[string]bool{
		"zone=a=50%": true, "zone=a=2": true, "50%": true, "eu/a/1=2": true, "10.0.0.0/8=12.5%": true, "version=v1=50%": true,
		"all=50%": true, "priority=0=2": true,
		"load=50%": false, "version=3": false, "zone=7": false, "8080": false, "priority=50%": false,
	} {
		s, err := selector.Parse(text)
		if err == nil {
			_, err = s.Select(assignment(t))
		}
		if err == nil || strings.Contains(err.Error(), "only --fail takes an amount; list the addresses of the hosts") != want {
			t.Errorf("%s: got %v, want the advice: %v", text, err, want)
		}
	}
}
