package selector

import (
	"strings"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/lazy"
)

const amountAdvice = "only --fail takes an amount; list the addresses of the hosts, " +
	"or set their share of requests with 'edit FILE shift SELECTOR PERCENT'"

var amount = lazy.Regexp(`^(\d+|[\d.]+%)$`)

// cutAmount returns the term that comes before "=2" or "=50%" in a text, if there is one.
func cutAmount(text string) (_ term, ok bool) {
	at := strings.LastIndexByte(text, '=')
	if at < 0 || !amount().MatchString(text[at+1:]) {
		return term{}, false
	}
	t, err := parseTerm(text[:at])
	return t, err == nil
}

// hasAmount reports whether a term that matches nothing is written like a value of --fail. load=50% may also be a label, so
// it counts only if "load" selects endpoints.
func (t term) hasAmount(cla *endpointv3.ClusterLoadAssignment) bool {
	before, ok := cutAmount(t.text)
	if !ok {
		return amount().MatchString(t.text) && strings.HasSuffix(t.text, "%")
	}
	return before.locality == nil || matchesAny(before.match, cla)
}
