package hostload

import (
	"cmp"
	"fmt"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/traffic/diff"
)

// DoubtKind says what makes a change of hosts doubtful.
type DoubtKind int

// The kinds of doubts. Those named Odd are about a new host that differs from the old ones.
const (
	OddPort DoubtKind = iota
	OddNetwork
	OddCheckPort
	OddSocket
	NewDNSName
	MovedSocket
	NoStandby
	LostSessions
	NotReady
)

// Doubt is a change of hosts that may do harm which the shares do not show.
type Doubt struct {
	Kind   DoubtKind
	Change diff.Change

	was      []string // the values that now is compared with; an empty one is unset
	now      string
	hosts    []string // all to which a doubt about a trait or about sessions applies
	priority uint32   // the only one left, for NoStandby
	minimum  int      // the percentage that is missed, for NotReady
}

const socketCheck = "the transport socket that it now gets, with or without TLS, suits it"

var doubtWords = [...]struct{ trait, check string }{
	OddPort:      {"port", "it listens on that port"},
	OddNetwork:   {"kind of address", "every proxy reaches the service at that address"},
	OddCheckPort: {"health-check port", "it answers health checks on that port"},
	OddSocket:    {"transport label", socketCheck},
	NewDNSName:   {"DNS name", "the proxies resolve it to the intended service"},
	MovedSocket:  {"transport label", socketCheck},
	NoStandby:    {"standby", "the cluster can do without failover"},
	LostSessions: {"strict session", "those sessions have ended, or that their clients start new ones"},
	NotReady:     {"cluster_min_healthy_percentages", "no load balancer or readiness probe takes the proxies out of service for that"},
}

// Describe says what changes. name refers to the cluster, and is empty if the reader knows which is meant.
func (d Doubt) Describe(name string) string {
	spell := func(value string) string { return cmp.Or(value, "(unset)") }
	values := phrase.List(grouping.Map(d.was, spell), phrase.Many) + " -> " + spell(d.now)

	cluster, host := "the cluster", d.Change.Address
	if name != "" {
		cluster, host = name, host+" of "+name
	}
	var others string
	if len(d.hosts) > 1 {
		others = " (also " + phrase.List(d.hosts[1:], phrase.Few) + ")"
	}

	switch trait := doubtWords[d.Kind].trait; d.Kind {
	case NewDNSName:
		return fmt.Sprintf("a %s of %s changes: %s", trait, cluster, values)
	case MovedSocket:
		return fmt.Sprintf("the moved host %s gets another %s: %s%s", host, trait, values, others)
	case NoStandby:
		return fmt.Sprintf("%s no longer has a %s: only priority %d has hosts that can serve", cluster, trait, d.priority)
	case LostSessions:
		return fmt.Sprintf("requests that a %s pins to %s%s will fail, by default with 503", trait, host, others)
	case NotReady:
		return fmt.Sprintf("the proxy will fail its own health check, because less than %d%% of the hosts of %s can serve (%s)", d.minimum, cluster, trait)
	default:
		return fmt.Sprintf("the new host %s has another %s than the old ones: %s%s", host, trait, values, others)
	}
}

// Check completes the words "check that".
func (d Doubt) Check() string { return doubtWords[d.Kind].check }
