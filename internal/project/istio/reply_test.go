package istio

import (
	"context"
	"fmt"
	"slices"
	"testing"
)

// translateWithReply translates for two sidecars in one zone, with a companion whose reply has the given JSON fields.
func translateWithReply(t *testing.T, fields string, objects ...string) (*Translation, error) {
	t.Helper()
	companion := func(context.Context, string, []string, []byte) ([]byte, error) {
		return fmt.Appendf(nil, `{"protocol": %d, "istio": "1.31", %s}`, protocol, fields), nil
	}
	o := Options{Companion: companion, Workloads: inShop(""), Localities: zones("east/a", "east/a")}
	return Translate(t.Context(), []*Manifest{manifest(t, "a.yaml", objects...)}, &o)
}

func TestIndexesInAReply(t *testing.T) {
	for fields, valid := range map[string]bool{
		`"sidecars": [{}, {}], "refused": [{"index": 0}]`:  true,
		`"sidecars": [{}, {}], "refused": [{"index": 1}]`:  false,
		`"sidecars": [{}, {}], "refused": [{"index": -1}]`: false,
		`"sidecars": [{}, {"sameAs": 0}]`:                  true,
		`"sidecars": [{}, {"sameAs": 1}]`:                  false,
	} {
		if _, err := translateWithReply(t, fields, rule); (err == nil) != valid {
			t.Errorf("%s: got the error %v", fields, err)
		}
	}
}

func TestSidecarsInOneZoneAreNumbered(t *testing.T) {
	translation, err := translateWithReply(t, `"sidecars": [{}, {}]`, rule)
	if err != nil {
		t.Fatal(err)
	}
	got := []string{translation.Sidecars[0].Name, translation.Sidecars[1].Name}
	if want := []string{"Istio 1.31 sidecar of shop in east/a", "Istio 1.31 sidecar of shop in east/a (2)"}; !slices.Equal(got, want) {
		t.Errorf("got the names %q, want %q", got, want)
	}
}

const meshWithTimeout = `{apiVersion: v1, kind: ConfigMap, metadata: {name: istio, namespace: istio-system}, data: {mesh: "connectTimeout: 1s"}}`

func TestMeshSettingsThatIstiodRefuses(t *testing.T) {
	for message, want := range map[string]int{"": 0, "bad timeout": 1} {
		translation, err := translateWithReply(t, fmt.Sprintf(`"sidecars": [{}, {}], "meshError": %q`, message), rule, meshWithTimeout)
		if err != nil {
			t.Fatal(err)
		}
		if len(translation.Invalid) != want {
			t.Errorf("with the error %q, got the problems %+v, want %d", message, translation.Invalid, want)
		}
	}
}
