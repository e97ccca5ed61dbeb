package cli

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"
)

// serveTLSAs starts a server that answers 418 and has a self-signed certificate for one name or IP address.
func serveTLSAs(t *testing.T, name string) (address, caFile string) {
	t.Helper()
	public, key, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour)}
	if ip := net.ParseIP(name); ip != nil {
		template.IPAddresses = []net.IP{ip}
	} else {
		template.DNSNames = []string{name}
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, public, key)
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusTeapot) }))
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.TLS = &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}}}
	server.StartTLS()
	t.Cleanup(server.Close)
	return server.Listener.Addr().String(), saveAs(t, "ca.crt", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})))
}

func TestPresetCertificate(t *testing.T) {
	_, otherCA := serveTLSAs(t, "contour")
	const accepted, refused = "status 418", "x509"
	for _, c := range []struct{ name, flags, want string }{
		{"contour", "--as contour", accepted},
		{"127.0.0.1", "--as contour", accepted},
		{"envoy-gateway", "--as envoy-gateway", accepted},
		{"istiod.istio-system.svc", "--as istio-router", accepted},
		{"contour", "", refused},
		{"contour", "--as envoy-gateway", refused},
		{"contour", "--as contour --servername other", refused},
	} {
		address, ca := serveTLSAs(t, c.name)
		args := strings.Fields("fetch --transport rest --service eds --server " + address + " " + c.flags)
		expectRun(t, 3, c.want, append(args, "--cacert", ca)...)
		expectRun(t, 3, refused, append(args, "--cacert", otherCA)...)
	}
}
