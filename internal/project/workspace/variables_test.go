package workspace

import (
	"encoding/base64"
	"strings"
	"testing"
)

func TestVariablesApplyToReferencedFiles(t *testing.T) {
	t.Parallel()
	dir := writeTree(t, append(fileBased(), "xds/web.yaml", strings.Replace(assignmentsNamed("web"), "192.0.2.1", `"${HOST}"`, 1))...)
	got, err := openWith(t, Config{Variables: map[string]string{"HOST": "192.0.2.7"}}).Assignments(t.Context(), []string{dir + "/envoy.yaml"})
	if err != nil || len(got) != 1 || !strings.Contains(got[0].Assignment.String(), "192.0.2.7") {
		t.Errorf("got %+v, %v", got, err)
	}
}

func TestOnlyTextIsFilledIn(t *testing.T) {
	t.Parallel()
	ws := openWith(t, Config{Variables: map[string]string{"A": "1"}})
	for _, tt := range []struct{ name, text, want string }{
		{"a.yaml", "a:\t${A}\r\n", "a:\t1\r\n"},
		{"a.yaml", "\x01${A}", "\x01${A}"},
		{"a.pb", "${A}", "${A}"},
	} {
		if got := string(ws.prepare(tt.name, []byte(tt.text))); got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}

// The source line of a Secret shows only base64, so the message has the place.
func TestPlaceInASecret(t *testing.T) {
	t.Parallel()
	text := proxyWith("name: a", "db", "80")
	secret := "apiVersion: v1\nkind: Secret\ndata: {envoy.yaml: " + base64.StdEncoding.EncodeToString([]byte(text)) + "}\n"
	filled := proxyWith("name: a", "$H", "80")
	for text, wantPlace := range map[string]bool{secret: true, filled: false} {
		v, err := openWith(t, Config{Variables: map[string]string{"H": "db"}}).Validate(t.Context(), []string{writeTree(t, "a.yaml", text)})
		if err != nil || !strings.HasPrefix(errorsOf(v), "a.yaml endpoint-not-ip") {
			t.Fatalf("got %q, %v", errorsOf(v), err)
		}
		for _, f := range v.Findings {
			if f.Rule == "endpoint-not-ip" && strings.Contains(f.Message, " (at ") != wantPlace {
				t.Errorf("got the message %q", f.Message)
			}
		}
		if start := v.Resources[0].Start; wantPlace && start.Line != 3 {
			t.Errorf("the resource starts at %v, want line 3", start)
		}
	}
}
