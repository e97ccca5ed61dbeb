package redact

import (
	"fmt"
	"strings"
	"testing"
)

func TestSecretLabelIsHiddenWhole(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		value       any
		pairs, data string
	}{
		{"hunter2hunter2", `api_token=[redacted],zone=a b`, `map[api_token:[redacted] zone:a b]`},
		{"hunter2 hunter3", `api_token="[redacted]",zone=a b`, `map[api_token:[redacted] zone:a b]`},
		{"hunter2,hunter3", `api_token="[redacted]",zone=a b`, `map[api_token:[redacted] zone:a b]`},
		{[]any{"hunter2", "hunter3"}, `api_token=["[redacted]","[redacted]"],zone=a b`, `map[api_token:[[redacted] [redacted]] zone:a b]`},
	} {
		labels := map[string]any{"api_token": c.value, "zone": "a b"}
		if got := Prose(strings.Join(Pairs(labels), ",")); got != c.pairs {
			t.Errorf("pairs: got %s, want %s", got, c.pairs)
		}
		if got := fmt.Sprint(Report(labels)); got != c.data {
			t.Errorf("report: got %s, want %s", got, c.data)
		}
	}
}
