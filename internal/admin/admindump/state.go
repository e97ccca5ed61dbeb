package admindump

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/lazy"
)

// The rules about the state of a running proxy and about the limits of its pages. They are also the codes of notes.
const (
	AssignmentNotHeld        = "assignment-not-held"
	ClusterNotHeld           = "cluster-not-held"
	ControlPlaneDisconnected = "control-plane-disconnected"
	ClusterWarming           = "cluster-warming"
	DumpWithoutEndpoints     = "dump-without-endpoints"
	ListenerWarming          = "listener-warming"
	PagesDisagree            = "pages-disagree"
	RejectionsCounted        = "rejections-counted"
	ResourceNotReceived      = "resource-not-received"
	UpdateRejected           = "update-rejected"
	UpdateWarming            = "update-warming"
)

// The codes of notes about a proxy's state that are not rules, because validation has nothing to say about them.
const (
	DropsMayDiffer  = "drop-maybe-pending"
	DropRateShown   = "drop-rate-unconfirmed"
	FaultBesideName = "other-fault"
	ListenersAbsent = "listeners-absent"
	SomeDrained     = "listeners-stopped"
	RuntimeChanged  = "runtime-changed"
	SecretMissing   = "secret-missing"
)

// IsStateRule reports whether a rule or code is one of those above.
func IsStateRule(rule string) bool {
	return slices.Contains([]string{
		AssignmentNotHeld, ClusterWarming, DumpWithoutEndpoints, ListenerWarming, PagesDisagree, RejectionsCounted, ResourceNotReceived,
		ClusterNotHeld, ControlPlaneDisconnected, UpdateRejected, UpdateWarming, ListenersAbsent, SomeDrained, RuntimeChanged, SecretMissing,
		DropsMayDiffer, DropRateShown,
	}, rule)
}

// StatsUnread is the code of the note that a running Envoy did not supply its statistics.
const StatsUnread = "stats-unread"

const (
	constraintFailed = "Proto constraint validation failed ("
	maxReason        = 600
)

// quotedMessage matches the start of a message that Envoy prints as text protobuf or JSON.
var quotedMessage = lazy.Regexp(`\n|goo\.gle/debug|\[type\.googleapis\.com/|[\w:] \{|\w:\{|\w+: "`)

// Reason returns the details of an error_state as one line, without the configuration that Envoy quotes in them. Envoy does
// not redact that, so it can hold private keys.
func Reason(details string) string {
	if i := strings.LastIndex(details, constraintFailed); i >= 0 {
		constraint, _, cut := strings.Cut(details[i:], "): ") // older versions print the message afterwards
		details, _, _ = strings.Cut(constraint, "\n")
		if cut {
			details += ")"
		}
	} else if m := quotedMessage().FindStringIndex(details); m != nil && strings.TrimSpace(details[m[0]:]) != "" {
		details = details[:strings.LastIndexAny(details[:m[0]+1], " \n")+1] + "..."
	}
	return shortLine(details)
}

func shortLine(details string) string {
	details = strings.Join(strings.Fields(details), " ")
	if len(details) > maxReason {
		details = strings.ToValidUTF8(details[:maxReason], "") + "..."
	}
	if details == "" {
		return "no reason is given"
	}
	return details
}
