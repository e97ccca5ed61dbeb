package monitor

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/live/xds"
)

// A server is in a loop if it sends loopLength responses in a row that change nothing, each within loopGap of the answer
// to the previous one. A periodic refresh is slower. Many servers have one version for all resources, so a new version may be
// due to one that is not watched. Unless such responses follow within echoGap, it takes stormLength of them.
const (
	loopLength  = 5
	stormLength = 30
	loopGap     = 500 * time.Millisecond
	echoGap     = 20 * time.Millisecond
)

// remembered is how many nonces of a type, and versions of a resource, are kept to detect their reuse.
const remembered = 8

type digest = [sha256.Size]byte

type exchangeKey struct {
	typeURL string
	stream  int // 0 for polls
}

// exchange is the history of one resource type on one stream.
type exchange struct {
	versions map[string][]labelled // by resource, oldest first; shared by all streams
	nonces   []string              // on the current stream
	stream   int

	answer     xds.Ack // of the last request, if no response has followed it
	answeredAt time.Time
	version    string // of the last response
	repeats    int    // responses in a row that changed nothing
	echoes     int    // those at their end that nothing but the answer accounts for
	loopBegan  time.Time
}

// labelled is the content that a resource had under one version.
type labelled struct {
	version string
	content digest
	encoded digest // the bytes on the wire
}

func (w *Watcher) exchange(ev *xds.Event) *exchange {
	r := w.current()
	key := exchangeKey{typeURL: ev.TypeURL}
	if r.streaming {
		key.stream = ev.Stream
	}
	if r.versions[ev.TypeURL] == nil {
		r.versions[ev.TypeURL] = map[string][]labelled{}
	}
	if x := r.exchanges[key]; x == nil || x.stream != ev.Stream {
		r.exchanges[key] = &exchange{versions: r.versions[ev.TypeURL], stream: ev.Stream}
	}
	return r.exchanges[key]
}

// checkHabits warns about what a server does wrong from one response to the next.
func (w *Watcher) checkHabits(ev *xds.Event) {
	x, service := w.exchange(ev), "EDS"
	if ev.IsCDS() {
		service = "CDS"
	}
	changed, reused := x.record(ev)
	// istiod keeps its version for pushes that change only endpoints, and never relies on a client's version.
	if reused != nil && w.current().tracker.Kind("") != xds.Istiod {
		w.warnOnce(ev, CodeVersionReused, service, "", fmt.Sprintf("the server changed %q but reused the %s version %q; "+
			"a client that reconnects with that version may never get the change", reused.Name, service, reused.Version))
	}
	if changed && ev.Nonce != "" && slices.Contains(x.nonces, ev.Nonce) {
		w.warnOnce(ev, CodeNonceReused, service, "", fmt.Sprintf("the server reused the %s nonce %q for new content, "+
			"so it cannot tell which response an ACK or NACK refers to", service, ev.Nonce))
	}
	x.nonces = appendBounded(x.nonces, ev.Nonce)

	w.current().latest[ev.TypeURL] = x
	w.checkLoop(ev, x, service, changed)
}

// isRepeating reports whether the last responses of some type have changed nothing, as in a loop.
func (w *Watcher) isRepeating() bool {
	for _, x := range w.current().latest {
		if x.repeats >= loopLength {
			return true
		}
	}
	return false
}

// checkLoop warns about responses that keep coming although nothing changes.
func (w *Watcher) checkLoop(ev *xds.Event, x *exchange, service string, changed bool) {
	answer, gap, isNewVersion := x.answer, ev.Time.Sub(x.answeredAt), ev.Version != x.version
	x.answer = xds.NoAck
	x.version = ev.Version
	if changed { // it accounts for the responses of other types too
		for _, other := range w.current().exchanges {
			other.restart(ev.Time)
		}
		return
	}

	onlyHeartbeats := len(ev.Resources) > 0 && !slices.ContainsFunc(ev.Resources, func(r xds.Resource) bool { return !r.Heartbeat })
	if onlyHeartbeats || answer == xds.NoAck || gap > loopGap {
		x.restart(ev.Time)
		return
	}

	x.repeats++
	x.echoes++
	if isNewVersion && gap > echoGap {
		x.echoes = 0
	}

	word := strings.ToUpper(string(answer))
	elapsed := ev.Time.Sub(x.loopBegan).Round(time.Millisecond)
	switch {
	case x.echoes == loopLength:
		w.warnOnce(ev, CodeResendLoop, service+word, "", fmt.Sprintf("the server answers every %s of %s by sending the same content again (%d times in %s); "+
			"a client processes and answers each one, without end", word, service, x.repeats, elapsed))
	case x.repeats == stormLength && len(w.Names) == 0: // otherwise other assignments may have changed
		w.warnOnce(ev, CodeResendLoop, service+word, "", fmt.Sprintf("the server keeps sending new versions of %s with the same content (%d in %s); "+
			"a client processes each one, so change the version only when the content changes", service, x.repeats, elapsed))
	}
}

func (x *exchange) restart(now time.Time) {
	x.repeats = 0
	x.echoes = 0
	x.loopBegan = now
}

// record takes a response. It reports whether anything changed, and a resource whose version had other content before.
func (x *exchange) record(ev *xds.Event) (changed bool, reused *xds.Resource) {
	present := map[string]bool{}
	for i := range ev.Resources {
		r := &ev.Resources[i]
		present[r.Name] = true
		if r.Passed || r.Any == nil {
			continue
		}

		var last labelled
		history := x.versions[r.Name]
		if len(history) > 0 {
			last = history[len(history)-1]
		}
		now := labelled{r.Version, last.content, sha256.Sum256(r.Any.GetValue())}
		if now.encoded != last.encoded {
			now.content = contentOf(ev, i)
		}
		if now == last {
			continue
		}

		changed = changed || now.content != last.content
		conflicts := func(old labelled) bool { return old.version == now.version && old.content != now.content }
		if reused == nil && now.version != "" && slices.ContainsFunc(history, conflicts) {
			reused = r
		}
		x.versions[r.Name] = appendBounded(history, now)
	}

	before := len(x.versions)
	for _, name := range ev.Removed {
		delete(x.versions, name)
	}
	if ev.IsCDS() && !ev.IsDelta() { // only then does a response list everything
		for name := range x.versions {
			if !present[name] {
				delete(x.versions, name)
			}
		}
	}
	return changed || len(x.versions) != before, reused
}

// contentOf encodes a resource again where it can, because a server need not encode maps in the same order twice.
func contentOf(ev *xds.Event, i int) digest {
	var m proto.Message
	switch r := ev.Resources[i]; {
	case r.Assignment != nil:
		m = r.Assignment.Original
	case len(ev.Clusters) == len(ev.Resources) && ev.Clusters[i].Message != nil:
		m = envoyapi.WithSortedExtensions(ev.Clusters[i].Message)
	default:
		return sha256.Sum256(r.Any.GetValue())
	}
	data, _ := proto.MarshalOptions{Deterministic: true}.Marshal(m) // decoded messages always encode
	return sha256.Sum256(data)
}

func appendBounded[T any](list []T, item T) []T {
	return append(list[max(0, len(list)-remembered+1):], item)
}
