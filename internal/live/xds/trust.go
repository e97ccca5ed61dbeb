package xds

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"strings"

	tlsv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/transport_sockets/tls/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/live/certname"
)

// loadTrust makes cfg verify the server at least as strictly as the bootstrap asks, or fails.
func (d *Dial) loadTrust(ctx context.Context, cfg *tls.Config) error {
	validation, err := d.validation(ctx)
	if err != nil {
		return err
	}
	for _, pin := range validation.GetMatchTypedSubjectAltNames() {
		if pin.GetSanType() == tlsv3.SubjectAltNameMatcher_DNS {
			cfg.ServerName = cmp.Or(cfg.ServerName, pin.GetMatcher().GetExact())
		}
	}
	if d.Insecure {
		return nil
	}

	if cfg.RootCAs, err = d.readRoots(ctx, validation); err != nil {
		return err
	}
	cfg.VerifyConnection = func(s tls.ConnectionState) error {
		if err := d.verifyServer(s.PeerCertificates, cfg.RootCAs, validation); err != nil {
			return &tls.CertificateVerificationError{UnverifiedCertificates: s.PeerCertificates, Err: err}
		}
		return nil
	}
	return nil
}

// validation returns the validation context together with that of its SDS file. CACert replaces whatever cannot be read or checked.
func (d *Dial) validation(ctx context.Context) (*tlsv3.CertificateValidationContext, error) {
	validation, ref := validationOf(d.TLS)
	secret, problems, err := d.readSecret(ctx, ref)
	proto.Merge(validation, secret.GetValidationContext())
	if len(d.Names) > 0 {
		validation.MatchTypedSubjectAltNames = certname.ForHosts(d.Names...)
	} else if len(certname.Pins(validation)) == 0 {
		validation.MatchTypedSubjectAltNames = certname.ForHosts(d.DefaultNames...)
	}

	switch {
	case d.Insecure, d.CACert != "":
		return validation, nil
	case err != nil:
		return nil, err
	case ref != nil && secret.GetValidationContext() == nil:
		return nil, cannotCheck(fmt.Sprintf("the SDS secret %q", ref.GetName()))
	}
	if setting := cmp.Or(d.Unchecked, lostSetting(problems, ".validation_context."), unsupportedSetting(validation)); setting != "" {
		return nil, cannotCheck(setting)
	}
	return validation, nil
}

// unsupportedSetting returns the first field with which Envoy may refuse a server that verifyServer accepts, or "".
func unsupportedSetting(validation *tlsv3.CertificateValidationContext) string {
	m := validation.ProtoReflect()
	fields := m.Descriptor().Fields()
	for i := range fields.Len() {
		switch field := fields.Get(i); field.Name() {
		case "trusted_ca", "system_root_certs", "verify_certificate_hash", "verify_certificate_spki",
			"match_typed_subject_alt_names", "match_subject_alt_names":
		case "allow_expired_certificate", "trust_chain_verification": // they only make Envoy accept more
		case "watched_directory", "only_verify_leaf_cert_crl", "suppress_client_ca_list": // alone, they change no verdict
		default:
			if m.Has(field) {
				return string(field.Name())
			}
		}
	}
	return ""
}

func cannotCheck(setting string) error {
	err := fmt.Errorf("the bootstrap verifies its server with %s, which edsctl cannot check", setting)
	return hint.With(err, "to trust a CA instead, give its certificate with --cacert")
}

// readRoots returns nil if no CA is configured.
func (d *Dial) readRoots(ctx context.Context, validation *tlsv3.CertificateValidationContext) (*x509.CertPool, error) {
	source := validation.GetTrustedCa()
	if d.CACert == "" && source == nil {
		return nil, nil
	}
	ca, err := d.readData(ctx, "the CA certificate", d.CACert, source)
	if err != nil {
		return nil, err
	}
	if d.CACert == "" && bytes.Contains(ca, []byte("-----BEGIN X509 CRL-----")) {
		return nil, cannotCheck("a CRL in trusted_ca")
	}

	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(ca) {
		return nil, fmt.Errorf("read the CA certificate: %q contains no PEM certificate", cmp.Or(d.CACert, source.GetFilename(), "trusted_ca"))
	}
	return roots, nil
}

// verifyServer verifies a server's certificate chain. As in Envoy, a pinned hash or key needs neither a CA nor a name, even
// beside system_root_certs. crypto/tls knows no pins, and can check only a single host name.
func (d *Dial) verifyServer(chain []*x509.Certificate, roots *x509.CertPool, validation *tlsv3.CertificateValidationContext) error {
	isPinned := certname.HasDigests(validation)
	if !isPinned || roots != nil {
		options := x509.VerifyOptions{Roots: roots, Intermediates: x509.NewCertPool()}
		for _, cert := range chain[1:] {
			options.Intermediates.AddCert(cert)
		}
		if _, err := chain[0].Verify(options); err != nil {
			return err
		}
	}

	if !isPinned || len(certname.Pins(validation)) > 0 {
		if err := certname.Check(chain[0], d.acceptedNames(validation)); err != nil {
			return err
		}
	}
	return certname.CheckDigests(chain[0], validation)
}

// acceptedNames returns the names of which the server's certificate must have one: the pinned names, or else the SNI, or else
// the server's address and its authority.
func (d *Dial) acceptedNames(validation *tlsv3.CertificateValidationContext) []*certname.Pin {
	if pins := certname.Pins(validation); len(pins) > 0 {
		return pins
	}
	if d.ServerName != "" {
		return certname.ForHosts(certname.Host(d.ServerName))
	}
	return certname.ForHosts(d.targetHost(), certname.Host(d.Authority))
}

func (d *Dial) targetHost() string {
	if d.Connect != nil || strings.HasPrefix(d.Target, "unix:") {
		return "localhost"
	}
	return cmp.Or(certname.TargetHost(d.Target), "localhost")
}
