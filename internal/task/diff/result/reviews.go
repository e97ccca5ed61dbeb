package result

import (
	"cmp"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/traffic/diff"
)

// What to check for the reviews that the traffic shows. Each completes the words "check that".
const (
	CheckProxiesAccept = "your proxies accept this configuration; edsctl validate gives the details"
	CheckCapacity      = "the hosts that gain traffic can serve it"
	CheckFilter        = "a filter chooses another subset"
	CheckLabels        = "the placeholders get values with which the route selects a host"
)

// NeedsReview reports whether a change can harm requests in a way that is not computed.
func NeedsReview(c diff.Change) bool {
	return c.Effect == diff.NotComputed && c.Limit != diff.Raised && c.Limit != diff.SameLimit
}

// NotComputedReason returns the reason for a change, with the outer two fields of its path as the argument of --accept.
func (r *Result) NotComputedReason(change *diff.Change) Reason {
	field := cmp.Or(change.Field, string(change.Kind))
	if change.Kind == KindListener {
		field = strings.TrimPrefix(field, "filters.")
	}
	message := TheSubject + " has a change whose effect is not computed"
	if change.Limit == diff.Lowered {
		message = TheSubject + " gets a lower limit"
	}
	reason := NewReason(field, r.Name, *change, message).ForReview(r.checkFor(change))
	if names := strings.SplitN(field, ".", 3); len(names) == 3 && field == reason.Kind && change.Kind != KindFile {
		reason.Accept = names[0] + "." + names[1] + ":" + reason.Subject
	}
	if r.WholeEdit || r.changesDestination(change) {
		reason.Edit = r.Edit
	}
	reason.Change = change
	return reason
}

// changesDestination reports whether a change gives a route another cluster or another kind of action.
func (r *Result) changesDestination(c *diff.Change) bool {
	isActionField := slices.Contains([]string{"cluster", "route", "redirect", "direct_response"}, c.Field)
	return c.Kind == diff.Route && (isActionField || r.Settings[c.Field].Splits())
}

// checks says what a reviewer should check for a change of a field whose name contains one of the words. The first row that
// applies is used.
var checks = []struct{ words, check string }{
	{"file:template", "it renders what you intend, or compare that with --env-file or --render"},
	{"referenced-file", "the configuration works with the new content"},
	{"file:mount", "the proxy still starts from the intended files"},
	{"bootstrap:admin", "no probe or tool needs the old address, and that only trusted clients can reach the admin interface"},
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
	{ReasonRegex, "your Envoy's limit on the size of expressions allows it"},
	{"metadata", "no transport socket, filter or subset depends on the old value"},
}

// checkFor completes the words "check that" for a change whose effect is not computed.
func (r *Result) checkFor(c *diff.Change) string {
	if c.Limit == diff.Lifted {
		return "requests and connections cannot pile up while a peer does not answer"
	}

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
