package diagnose

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/edsctl/edsctl/pkg/internal/read/admindump"
)

// expiredCertificate is a certificate of a listener that had expired when the proxy was read.
type expiredCertificate struct {
	reason   *reason
	evidence Evidence
	undated  bool // the pages do not show when they were saved, so it may have expired only since
}

// expiredCertificate returns the first expired certificate of a listener, or nil.
func (a *accounts) expiredCertificate(listener string) *expiredCertificate {
	certificates := a.to.stats[admindump.CertificateScope][listener]
	for _, name := range slices.Sorted(maps.Keys(certificates)) {
		stat := certificates[name]
		expiry := time.Unix(valueOf(stat), 0).UTC()
		if stat.Count() == 0 || expiry.After(time.Now()) {
			continue
		}
		read := a.readAt()
		if !read.IsZero() && expiry.After(read) || a.serverStat(daysUntilExpiry).Count() > 0 {
			continue
		}
		r := &reason{
			code: certificateExpired, text: "the listener's certificate expired on " + expiry.Format(time.DateTime) + " UTC",
			fix: "renew the certificate; Envoy loads a new file only through SDS, or when the listener changes or the proxy restarts",
		}
		return &expiredCertificate{r, Evidence{File: a.proxy.fileOf("/stats"), Name: stat.Name, Value: stat.Value}, read.IsZero()}
	}
	return nil
}

// serverStat returns a statistic of the whole process. In the Prometheus format, it looks like that of a filter without a prefix.
func (a *accounts) serverStat(name string) admindump.Stat {
	return cmp.Or(a.to.stats.Of(admindump.GlobalScope)[name], a.to.stats.Of(ofFilter)[name])
}

// readAt returns when the counters were read, or the zero time.
func (a *accounts) readAt() time.Time {
	running := a.serverStat(uptime)
	if !a.to.taken.IsZero() || a.proxy.Pages == nil || running.Name == "" {
		return a.to.taken
	}
	dump, err := admindump.Split(a.proxy.Pages.Dump.Data)
	if err != nil { // there is none
		return time.Time{}
	}
	started, err := time.Parse(time.RFC3339, dump.Started)
	if err != nil {
		return time.Time{}
	}
	return time.Unix(started.Unix()+valueOf(running), 0)
}

// recordExpired blames the certificate of a listener for the handshakes that did not end. Envoy counts no error if the client
// just closes the connection.
func (a *accounts) recordExpired(l *ledger, own counts) {
	failed := own.of(connectionCount) - own.of(handshakes) - l.failed()
	if own.of(handshakes, answered) > 0 { // the other connections may be those of chains without TLS
		failed = own.of(clientHandshake.stats...)
	}
	l.record(l.expired.reason, failed, append([]Evidence{l.expired.evidence}, a.evidence(own, connectionCount, handshakes)...)...)
}

// addExpired adds the expired certificate of a listener, also if no connection has failed for it in the period.
func (a *auditor) addExpired(l *ledger) {
	if l.expired == nil || a.kind == history {
		return
	}
	effect, remark := Possible, ", so clients that verify it cannot connect"
	switch {
	case l.expired.undated:
		effect, remark = Warning, ", which may be after the statistics were saved"
	case a.kind == window && a.scope(ofListener, l.subject).of(handshakes) > 0:
		effect, remark = Warning, ", although some clients still connect"
	}
	for _, e := range l.entries {
		if e.reason == l.expired.reason && e.cause != nil {
			e.cause.raise(effect)
			return
		}
	}
	a.add(Cause{
		Code: certificateExpired, Effect: effect, Subject: l.subject, stage: atRoute, proxy: a.proxy.Name,
		Message: "on " + l.target + ", " + l.expired.reason.text + remark, Fix: l.expired.reason.fix, Evidence: []Evidence{l.expired.evidence},
	})
}
