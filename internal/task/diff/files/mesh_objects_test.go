package files

import (
	"strings"
	"testing"
)

func TestHarmlessFields(t *testing.T) {
	const rule = "{apiVersion: networking.istio.io/v1, kind: DestinationRule, metadata: {name: a}, spec: {host: a}}"
	for _, tt := range []struct {
		kind, old, replacement string
		want                   bool
	}{
		{"DestinationRule", "name: a", "name: a, labels: {team: a}", true},
		{"DestinationRule", "/v1", "/v1beta1", true},
		{"DestinationRule", "name: a", "name: a, labels: {istio.io/rev: a}", false},
		{"DestinationRule", "name: a", "name: a, annotations: {team: a}", false},
		{"DestinationRule", "host: a", "host: b", false},
		{"ServiceEntry", "name: a", "name: a, labels: {team: a}", false},
	} {
		text := strings.Replace(rule, "DestinationRule", tt.kind, 1)
		before, _ := readMesh("a.yaml", []byte(text))
		after, _ := readMesh("a.yaml", []byte(strings.Replace(text, tt.old, tt.replacement, 1)))
		if got := meshChanges(before.objects, after.objects)[0].isHarmless(); got != tt.want {
			t.Errorf("%+v: got %t", tt, got)
		}
	}
}
