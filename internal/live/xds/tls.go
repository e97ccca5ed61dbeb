package xds

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"os"
	"time"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	tlsv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/transport_sockets/tls/v3"
	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/live/certname"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// tlsConfig builds the client's TLS configuration. Files are read again for every connection, since they may be rotated.
func (d *Dial) tlsConfig(ctx context.Context) (*tls.Config, error) {
	cfg := &tls.Config{MinVersion: tls.VersionTLS12, ServerName: d.ServerName, InsecureSkipVerify: true} //nolint:gosec // loadTrust sets VerifyConnection
	if err := d.loadTrust(ctx, cfg); err != nil {
		return nil, err
	}
	if err := d.loadCertificate(ctx, cfg); err != nil {
		return nil, err
	}
	return cfg, nil
}

func (d *Dial) loadCertificate(ctx context.Context, cfg *tls.Config) error {
	pair := firstOf(d.TLS.GetTlsCertificates())
	if pair == nil && d.Cert == "" {
		secret, _, err := d.readSecret(ctx, firstOf(d.TLS.GetTlsCertificateSdsSecretConfigs()))
		if err != nil {
			return err
		}
		pair = secret.GetTlsCertificate()
	}
	switch hasCert, hasKey := d.Cert != "" || pair.GetCertificateChain() != nil, d.Key != "" || pair.GetPrivateKey() != nil; {
	case hasCert != hasKey:
		return errors.New("a client certificate needs both a certificate and a key")
	case !hasCert:
		return nil
	}
	cert, err := d.readData(ctx, "the client certificate", d.Cert, pair.GetCertificateChain())
	if err != nil {
		return err
	}
	key, err := d.readData(ctx, "the key of the client certificate", d.Key, pair.GetPrivateKey())
	if err != nil {
		return err
	}
	parsed, err := tls.X509KeyPair(cert, key)
	if err != nil {
		return fmt.Errorf("read the client certificate: %w", err)
	}
	cfg.Certificates = []tls.Certificate{parsed}
	return nil
}

// hasCertificate reports whether a client certificate is configured.
func (d *Dial) hasCertificate() bool {
	return d.Cert != "" || firstOf(d.TLS.GetTlsCertificates()).GetCertificateChain() != nil ||
		sdsPath(firstOf(d.TLS.GetTlsCertificateSdsSecretConfigs())) != ""
}

// whyCertificateIsRefused looks at the client certificate itself, because many servers close the connection without a reason.
func (d *Dial) whyCertificateIsRefused(now time.Time) string {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second) // the file may be a pipe
	defer cancel()

	var cfg tls.Config
	_ = d.loadCertificate(ctx, &cfg) // without it, the general cause remains
	for _, pair := range cfg.Certificates {
		switch leaf := pair.Leaf; {
		case leaf == nil:
		case now.After(leaf.NotAfter):
			return "the client certificate expired at " + leaf.NotAfter.Format(time.RFC3339)
		case now.Before(leaf.NotBefore):
			return "the client certificate is not valid until " + leaf.NotBefore.Format(time.RFC3339)
		}
	}
	return "the server does not accept the client certificate: it may not trust the issuer"
}

// readData returns the content of file, or of source if file is empty.
func (d *Dial) readData(ctx context.Context, what, file string, source *corev3.DataSource) ([]byte, error) {
	switch file = cmp.Or(file, source.GetFilename()); {
	case file != "":
		return d.read(ctx, what, file)
	case source.GetEnvironmentVariable() != "":
		value, ok := os.LookupEnv(source.GetEnvironmentVariable())
		if !ok {
			return nil, fmt.Errorf("read %s: the environment variable %q is not set", what, source.GetEnvironmentVariable())
		}
		return []byte(value), nil
	case source.GetInlineString() != "":
		return []byte(source.GetInlineString()), nil
	}
	return source.GetInlineBytes(), nil
}

// readSecret reads a secret from its SDS file, with the problems of that file. It returns nil if ref does not name a file.
func (d *Dial) readSecret(ctx context.Context, ref *tlsv3.SdsSecretConfig) (*tlsv3.Secret, []diag.Problem, error) {
	path := sdsPath(ref)
	if path == "" {
		return nil, nil, nil
	}
	data, err := d.read(ctx, "the SDS file", path)
	if err != nil {
		return nil, nil, err
	}
	response := &discoveryv3.DiscoveryResponse{}
	problems, err := eds.NewLoader(eds.Options{}).UnmarshalStrictly(data, response)
	if err != nil {
		return nil, nil, fmt.Errorf("read the SDS file: %s: invalid YAML or JSON", path) // err may quote a key
	}
	for _, resource := range response.GetResources() {
		secret := &tlsv3.Secret{}
		if resource.UnmarshalTo(secret) == nil && secret.GetName() == ref.GetName() {
			return secret, problems, nil
		}
	}
	return nil, nil, fmt.Errorf("read the SDS file: %s: no secret named %q", path, ref.GetName())
}

func sdsPath(ref *tlsv3.SdsSecretConfig) string {
	return envoyapi.SourceFile(ref.GetSdsConfig())
}

// validationOf returns a copy of the inline validation context, never nil, and the secret that adds to it, if any.
func validationOf(c *tlsv3.CommonTlsContext) (*tlsv3.CertificateValidationContext, *tlsv3.SdsSecretConfig) {
	combined := c.GetCombinedValidationContext()
	inline := certname.InlineValidation(c)
	return proto.CloneOf(inline), cmp.Or(c.GetValidationContextSdsSecretConfig(), combined.GetValidationContextSdsSecretConfig())
}
