package certname

import (
	"crypto/sha256"
	"crypto/x509"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	tlsv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/transport_sockets/tls/v3"

	"github.com/edsctl/edsctl/internal/base/connfail"
)

// HasDigests reports whether a validation context pins the hash of a certificate or of its public key.
func HasDigests(validation *tlsv3.CertificateValidationContext) bool {
	return len(validation.GetVerifyCertificateHash())+len(validation.GetVerifyCertificateSpki()) > 0
}

// CheckDigests returns an error if there are such pins, and the certificate matches none in either list.
func CheckDigests(cert *x509.Certificate, validation *tlsv3.CertificateValidationContext) error {
	ofCert, ofKey := sha256.Sum256(cert.Raw), sha256.Sum256(cert.RawSubjectPublicKeyInfo)
	hash, spki := hex.EncodeToString(ofCert[:]), base64.StdEncoding.EncodeToString(ofKey[:])
	isHash := func(pin string) bool { return strings.EqualFold(strings.ReplaceAll(pin, ":", ""), hash) }

	isMatch := slices.ContainsFunc(validation.GetVerifyCertificateHash(), isHash) || slices.Contains(validation.GetVerifyCertificateSpki(), spki)
	if isMatch || !HasDigests(validation) {
		return nil
	}
	return fmt.Errorf("x509: %s: its hash is %s, and its SPKI is %s", connfail.NotPinned, hash, spki)
}
