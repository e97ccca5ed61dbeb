package impact

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diff"
)

// checks says what a reviewer should check for a change of a field whose name contains one of the words. The first row that
// applies is used.
var checks = []struct{ words, check string }{
	{"file:template", "it renders what you intend, or compare that with --env-file or --render"},
	{"referenced-file", "the configuration works with the new content"},
	{"file:mount", "the proxy still starts from the intended files"},
	{"health_check", "every host passes the new health check"},
	{"outlier_detection", "ordinary errors do not eject too many hosts"},
	{"timeout duration", "no request or connection needs more time than the new setting allows"},
	{"circuit_breakers", "the limits are above the peak load"},
	{"transport_socket require_tls Secret", "both ends of the connection agree on TLS and trust the certificates"},
	{"protocol_options codec_type", "both ends of the connection speak this protocol"},
	{"retry hedge", "the requests are safe to repeat, and that the hosts can take the retries"},
	{"rewrite", "the hosts serve the rewritten paths and names"},
	{"headers_to_", "no client or host depends on the old headers"},
	{"redirect direct_response", "the clients can handle the new response"},
	{"filter cors rate_limits", "the filters still admit the requests that they should, and no others"},
	{"hash_policy", "sessions can move to another host"},
	{"lb_ load_balancing", "the hosts can serve their new shares"},
	{"domains rerouted", "the new routes serve all of these requests"},
	{"address listener_added", "the clients reach the intended listener at its address"},
	{reasonRegex, "your Envoy's limit on the size of expressions allows it"},
	{"metadata", "no transport socket, filter or subset depends on the old value"},
}

// checkFor completes the words "check that" for a change whose effect is not computed.
func (r *Result) checkFor(c *diff.Change) string {
	name := string(c.Kind) + ":" + c.Field
	for _, row := range checks {
		if slices.ContainsFunc(strings.Fields(row.words), func(w string) bool { return strings.Contains(name, w) }) {
			return row.check
		}
	}
	if r.changesDestination(c) || c.Address != "" {
		return "the new destination exists and can serve the requests"
	}
	return "the clients and hosts work with this change"
}
