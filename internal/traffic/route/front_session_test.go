package route

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/model/fieldclass"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

func TestUnknownFieldInTypedStructIsSkipped(t *testing.T) {
	t.Parallel()
	const filter = `{name: f, typed_config: {"@type": type.googleapis.com/xds.type.v3.TypedStruct, ` +
		`type_url: type.googleapis.com/envoy.extensions.filters.http.stateful_session.v3.StatefulSession, ` +
		`value: {session_state: {name: cookie}, strict: true, newer: 1}}}`

	chain := httpFilters(anyHost(toA) + ", http_filters: [" + filter + "]")
	if !FrontOf("a", diag.Envoy, &simulate.Options{Clusters: deploy("{" + chain + "}")}).PinsStrictly {
		t.Error("the session does not count as strict")
	}
}

func TestStrictSessionsFailOnDrainingHosts(t *testing.T) {
	t.Parallel()
	const (
		session = "stateful_session.v3.StatefulSession"
		lenient = "session_state: {name: cookie}"
		strict  = lenient + ", strict: true"
	)
	routeWith := func(fields string) string {
		return overriding(extensions + "filters.http." + session + "PerRoute, stateful_session: {" + fields + "}")
	}

	for name, c := range map[string]struct {
		filter, route string
		fails         bool
	}{
		"lenient":       {lenient, toA, false},
		"strict":        {strict, toA, true},
		"strict route":  {lenient, routeWith(strict), true},
		"lenient route": {strict, routeWith(lenient), false},
	} {
		chain := httpFilters(anyHost(c.route) + ", http_filters: [" + httpFilter("f", session, c.filter) + "]")
		notes := FrontOf("a", diag.Envoy, &simulate.Options{Clusters: deploy("{" + chain + "}")}).FilterNotes(fieldclass.Pins)
		if len(notes) != 1 || strings.Contains(notes[0].Text, "503") != c.fails {
			t.Errorf("%s: got %q", name, notes.Format(nil))
		}
	}
}
