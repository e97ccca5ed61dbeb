package redact

import (
	"encoding/base64"
	"math/rand/v2"
	"testing"
)

func TestGeneratedKeepsNames(t *testing.T) {
	for _, name := range []string{
		"http2MaxRequests", "consecutive5xxErrors", "h2UpgradePolicy", "Http2ProtocolOptions", "networking.istio.io/v1alpha3",
		"k8s-v1beta1-us-east-1a", "a1b2c3d4e5f6a7b8-1234.eu-west-1.elb.amazonaws.com", "maxRequestsPerConnection",
		"ECDHE-ECDSA-AES128-GCM-SHA256", "/shop.v1.CartService/GetItemsByUserId", "2026-01-31T10:00:00Z",
	} {
		if got := Generated(name); got != name {
			t.Errorf("%s became %s", name, got)
		}
	}
}

func TestGeneratedHidesWholeKeys(t *testing.T) {
	keys := []string{"8b21d6f4-07ac-49e3-b5d8-613390012247", "live_q7Zk29fLw83XbT41", "q7Zk/29fLw+83XbT/41mNc6A"}
	random := rand.NewChaCha8([32]byte{})
	for _, size := range []int{16, 24, 32} {
		for range 100 {
			key := make([]byte, size)
			if _, err := random.Read(key); err != nil {
				t.Fatal(err)
			}
			keys = append(keys, base64.StdEncoding.EncodeToString(key), base64.URLEncoding.EncodeToString(key))
		}
	}
	for _, key := range keys {
		if got := Generated("id = '" + key + "'"); got != "id = '[redacted]'" {
			t.Errorf("%s: got %s", key, got)
		}
	}
}

func TestScriptHidesTablesOfKeys(t *testing.T) {
	got := Script("local api_keys = {\n  'open sesame',\n}\nlog('done')")
	if want := "local api_keys = {\n  [redacted],\n}\nlog('done')"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
