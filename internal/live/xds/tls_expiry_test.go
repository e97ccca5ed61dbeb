package xds

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
)

func TestRefusedCertificateIsCheckedForItsDates(t *testing.T) {
	t.Parallel()
	inYear := func(year int) time.Time { return time.Date(year, time.January, 1, 0, 0, 0, 0, time.UTC) }
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	template := &x509.Certificate{NotBefore: inYear(2020), NotAfter: inYear(2022)}
	cert, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	keyData, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}

	files := map[string]*pem.Block{"cert": {Type: "CERTIFICATE", Bytes: cert}, "key": {Type: "PRIVATE KEY", Bytes: keyData}}
	d := Dial{Target: "127.0.0.1:1", Cert: "cert", Key: "key"}
	d.ReadFile = func(_ context.Context, name string) ([]byte, error) { return pem.EncodeToMemory(files[name]), nil }
	for _, text := range []string{"remote error: tls: expired certificate", "error reading server preface: EOF"} {
		for year, want := range map[int]string{2019: "until 2020-01-01", 2021: "issuer", 2023: "expired at 2022-01-01"} {
			o := Options{Dial: d, Now: func() time.Time { return inYear(year) }}
			if cause, _ := ExplainClose(&StreamError{Code: codes.Unavailable, Text: text}, o); !strings.Contains(cause, want) {
				t.Errorf("%q in %d: got %q, want %q", text, year, cause, want)
			}
		}
	}
}
