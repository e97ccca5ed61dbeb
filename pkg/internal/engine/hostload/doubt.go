package hostload

import (
	"cmp"
	"fmt"

	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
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
)

// Doubt is a change of hosts that may do harm which the shares do not show.
type Doubt struct {
	Kind   DoubtKind
	Change diff.Change

	was      []string // the values that now is compared with; an empty one is unset
	now      string
	priority uint32 // the only one left, for NoStandby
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
}

// Describe says what changes. cluster is how the sentence refers to the cluster.
func (d Doubt) Describe(cluster string) string {
	spell := func(value string) string { return cmp.Or(value, "(unset)") }
	values := phrase.List(grouping.Map(d.was, spell), phrase.Many) + " -> " + spell(d.now)

	switch trait := doubtWords[d.Kind].trait; d.Kind {
	case NewDNSName:
		return fmt.Sprintf("a %s of %s changes: %s", trait, cluster, values)
	case MovedSocket:
		return fmt.Sprintf("the moved host %s of %s gets another %s: %s", d.Change.Address, cluster, trait, values)
	case NoStandby:
		return fmt.Sprintf("%s no longer has a %s: only priority %d has hosts that can serve", cluster, trait, d.priority)
	default:
		return fmt.Sprintf("the new host %s of %s has another %s than the old ones: %s", d.Change.Address, cluster, trait, values)
	}
}

// Check completes the words "check that".
func (d Doubt) Check() string { return doubtWords[d.Kind].check }
