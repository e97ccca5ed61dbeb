package diagnose

import (
	"maps"
	"slices"
	"time"

	tlsv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/transport_sockets/tls/v3"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/lazy"
)

// expiredCertificate is a certificate of a listener that had expired when the proxy was read.
type expiredCertificate struct {
	reason   *reason
	evidence Evidence
	undated  bool // the pages do not show when they were saved, so it may have expired only since
}

// expiredCertificate returns the first expired certificate that a listener presents, or nil.
func (a *accounts) expiredCertificate(listener string) *expiredCertificate {
	own, _ := a.expiredCertificates(listener)
	if len(own) == 0 {
		return nil
	}
	r := &reason{
		code: certificateExpired, text: "the listener's certificate expired on " + expiryOf(own[0]).Format(time.DateTime) + " UTC",
		fix: "renew the certificate; Envoy loads a new file only through SDS, or when the listener changes or the proxy restarts",
	}
	return &expiredCertificate{r, Evidence{File: a.proxy.fileOf("/stats"), Name: own[0].Name, Value: own[0].Value}, a.readAt().IsZero()}
}

func expiryOf(stat admindump.Stat) time.Time { return time.Unix(valueOf(stat), 0).UTC() }

// expiredCertificates returns the statistics of those that a listener presents, and of the CAs that it trusts.
func (a *accounts) expiredCertificates(listener string) (own, authorities []admindump.Stat) {
	certificates := a.to.stats[admindump.CertificateScope][listener]
	for _, name := range slices.Sorted(maps.Keys(certificates)) {
		stat := certificates[name]
		if stat.Count() == 0 || expiryOf(stat).After(time.Now()) || a.to.serverStat(daysUntilExpiry).Count() > 0 {
			continue
		}
		switch read := a.readAt(); {
		case !read.IsZero() && expiryOf(stat).After(read):
		case a.isTrustBundle(name):
			authorities = append(authorities, stat)
		default:
			own = append(own, stat)
		}
	}
	return own, authorities
}

// trustBundleName matches Envoy's name for a trusted_ca, and the usual names of such secrets.
var trustBundleName = lazy.Regexp(`(?i)(^|[_/-])(ca|cacert|rootca|trust|trusted|validation)($|[_/-])`)

// isTrustBundle reports whether the statistic of a certificate is that of a validation context. It is named after the
// secret, so only the configuration tells for certain.
func (a *accounts) isTrustBundle(name string) bool {
	isNamed := func(secret *tlsv3.SdsSecretConfig) bool {
		return secret != nil && a.to.stats.ScopeName(admindump.SecretScope, secret.GetName()) == name
	}
	for _, chain := range a.proxy.chains {
		for _, tls := range envoyapi.Within[*tlsv3.CommonTlsContext](chain.Filters.GetTransportSocket()) {
			if slices.ContainsFunc(tls.GetTlsCertificateSdsSecretConfigs(), isNamed) {
				return false
			}
			if isNamed(tls.GetValidationContextSdsSecretConfig()) || isNamed(tls.GetCombinedValidationContext().GetValidationContextSdsSecretConfig()) {
				return true
			}
		}
	}
	return trustBundleName().MatchString(name)
}

// readAt returns when the counters were read, or the zero time.
func (a *accounts) readAt() time.Time {
	running := a.to.serverStat(uptime)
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
	if a.kind == history {
		return
	}
	if _, authorities := a.expiredCertificates(l.subject); len(authorities) > 0 {
		a.note("ca-expired", "a CA that %s trusts expired on %s, which affects only the clients whose certificates it issued",
			l.target, expiryOf(authorities[0]).Format(time.DateOnly))
	}
	if l.expired == nil {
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
