// Package certname checks the names and digests of a server's certificate, as Envoy's validation context does.
package certname

import (
	"cmp"
	"crypto/x509"
	"fmt"
	"net"
	"path"
	"slices"
	"strings"

	tlsv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/transport_sockets/tls/v3"
	matcherv3 "github.com/envoyproxy/go-control-plane/envoy/type/matcher/v3"

	"github.com/edsctl/edsctl/internal/base/connfail"
	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/phrase"
)

// Pin describes a subject alternative name that is accepted.
type Pin = tlsv3.SubjectAltNameMatcher

const (
	dns   = tlsv3.SubjectAltNameMatcher_DNS
	ip    = tlsv3.SubjectAltNameMatcher_IP_ADDRESS
	uri   = tlsv3.SubjectAltNameMatcher_URI
	email = tlsv3.SubjectAltNameMatcher_EMAIL
	other = tlsv3.SubjectAltNameMatcher_OTHER_NAME
)

type kind = tlsv3.SubjectAltNameMatcher_SanType

// Pins returns the names that a validation context requires one of.
func Pins(validation *tlsv3.CertificateValidationContext) (pins []*Pin) {
	if typed := validation.GetMatchTypedSubjectAltNames(); len(typed) > 0 {
		return typed
	}
	for _, matcher := range validation.GetMatchSubjectAltNames() { //nolint:staticcheck // Envoy still honours it
		for _, k := range []kind{dns, ip, uri, email} {
			pins = append(pins, &Pin{SanType: k, Matcher: matcher})
		}
	}
	return pins
}

// ForHosts returns the pins for host names and IP addresses. It skips empty ones.
func ForHosts(hosts ...string) (pins []*Pin) {
	for _, host := range hosts {
		k := dns
		if address := net.ParseIP(host); address != nil {
			k, host = ip, address.String()
		}
		if host != "" {
			pins = append(pins, &Pin{SanType: k, Matcher: &matcherv3.StringMatcher{MatchPattern: &matcherv3.StringMatcher_Exact{Exact: host}}})
		}
	}
	return pins
}

// Host returns an address without its port and its final dot, which certificates lack.
func Host(address string) string {
	if host, _, err := net.SplitHostPort(address); err == nil {
		address = host
	}
	return strings.TrimSuffix(strings.Trim(address, "[]"), ".")
}

// TargetHost returns the host of a gRPC target, whose scheme need not be followed by slashes.
func TargetHost(target string) string {
	scheme, rest, _ := strings.Cut(target, ":")
	isPort := strings.Trim(rest, "0123456789") == ""
	if (scheme == "dns" || scheme == "passthrough") && !isPort {
		target = rest
	}
	return Host(path.Base(target))
}

// Check returns an error unless the certificate matches one of the pins.
func Check(cert *x509.Certificate, pins []*Pin) error {
	names := namesOf(cert)
	var wanted []string
	for _, pin := range pins {
		exact := pin.GetMatcher().GetExact()
		isHostName := pin.GetSanType() == dns && exact != "" && net.ParseIP(exact) == nil
		if isHostName && slices.ContainsFunc(cert.DNSNames, func(name string) bool { return covers(name, exact) }) {
			return nil
		}
		if pin.GetSanType() == other {
			names[other] = otherNames(cert, pin.GetOid())
		}
		for _, name := range names[pin.GetSanType()] {
			if isMatch, _ := envoyapi.MatchString(pin.GetMatcher(), name); isMatch {
				return nil
			}
		}
		wanted = append(wanted, cmp.Or(exact, "the bootstrap's pattern"))
	}

	hosts := slices.Concat(names[dns], names[ip])
	all := slices.Concat(hosts, names[uri], names[email], names[other])
	mismatch := fmt.Sprintf("is valid for %s, not %s", phrase.List(all, phrase.Many), strings.Join(slices.Compact(wanted), " or "))
	switch {
	case len(all) == 0:
		return fmt.Errorf("x509: %s, %s", connfail.OnlyCommonName, cert.Subject.CommonName)
	case len(hosts) == 0:
		return fmt.Errorf("x509: %s, and %s", connfail.NoHostName, mismatch)
	}
	return fmt.Errorf("x509: certificate %s", mismatch)
}

// covers reports whether a DNS name of a certificate is valid for a host. Unlike in crypto/x509, a final dot counts, and the
// wildcard may stand for a part of the first label, as in xds-*.example.com.
func covers(name, host string) bool {
	name, host = strings.ToLower(name), strings.ToLower(host)
	pattern, domain, _ := strings.Cut(name, ".")
	prefix, suffix, isWildcard := strings.Cut(pattern, "*")
	if !isWildcard || domain == "" || strings.HasPrefix(pattern, "xn--") {
		return name == host
	}

	label, hostDomain, _ := strings.Cut(host, ".")
	rest, hasPrefix := strings.CutPrefix(label, prefix)
	return hostDomain == domain && hasPrefix && strings.HasSuffix(rest, suffix)
}

func namesOf(cert *x509.Certificate) map[kind][]string {
	names := map[kind][]string{dns: cert.DNSNames, email: cert.EmailAddresses}
	for _, address := range cert.IPAddresses {
		names[ip] = append(names[ip], address.String())
	}
	for _, u := range cert.URIs {
		names[uri] = append(names[uri], u.String())
	}
	return names
}
