package redact

import (
	"encoding/json"
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

// proseCases mark with «» what must be hidden. Everything else must stay.
func proseCases() []string {
	return []string{
		"Incorrect configuration: Bearer «EXAMPLE0TOKEN%zz9876». Couldn't find valid command at position 20",
		"Bearer «opensesame» and bearer «abc123def», (Basic «dXNlcjpwYXNz») or basic «dTpw»",
		"Incorrect configuration: «k3yAbcd9%zz». Couldn't find valid command at position 8",
		"Incorrect configuration: Token «k3yAbcd9%zz». Couldn't find valid command at position 14",
		`bad {"secrets":{"a":"«one»"},"auth_tokens":{"a":"«two»"},"pass":"«three»","bypass":"a"}`,
		`PASS: "web" is unchanged, and these checks pass: web-01`,
		`acme.pass: "«one»" -> "«two»", DB_PASS=«opensesame»`,
		"dial app:«one»@unix(/run/db)/shop or mysql://app:«two»@tcp(db)/shop",
		`"Password=«a b»; User Id=app" and "Uid=app;Pwd={«a;b»};" and "Uid=app;Password=\"«a;b»\"" and "Uid=app;Pwd=«a»"`,
		"password=«opensesame» was refused; try again",
		"Bearer Bearer «abc123def»",
		`bad {"api_token": ["«one»", "«two»"], "zones": ["a"]}`,
		`{"message":"bad {\"api_token\":[\"«one»\",\"«two»\"],\"sni\":\"web\"}"}`,
		`bad {"api_keys": ["«one»"], "keys": ["version"], "secrets": [{"name": "cert"}]}`,
		`api_token: ['«one»'] -> ['«two»']`,
		"Incorrect configuration: Basic «dXNlcjpwYXNz%zz». Couldn't",
		"invalid URI 'https://user:«p@ss»@example.com:443/a' and redis://:«s3cret»@cache",
		"https://«ghp_0123456789abcdefghij»@example.com/a",
		"malformed https://user:«s3cr»...",
		"GET /a?full=1&access_token=«s3%20cret»&hash_key=a&sig=«abc». Next",
		`"/a?x=1\u0026api_key=«s3cret»"`,
		"jwt «eyJhbGciOiJub25lIn0.eyJzdWIiOiJhIn0.c2ln» has expired",
		"bad key -----BEGIN PRIVATE KEY-----«\nMIIE+a/b=\n»-----END PRIVATE KEY-----",
		`header { key: "x-api-key" value: "«s3\"cret»" } header { key: "x-zone" value: "a" }`,
		"header {\n  key: \"cookie\"\n  value: \"«a=b»\"\n}\nsni: \"web\"",
		`header:{key:"x-auth" value:"«s3cret»"} name:"web"`,
		`{"headers":[{"exact_match":"«one»","name":"x-token"},{"name":"x-zone","exact_match":"a"}]}`,
		`headers { name: "x-token" string_match { exact: "«one»" } } prefix: "/a"`,
		`fields { key: "api_token" value { string_value: "«one»" } }`,
		`private_key { inline_string: "«one»" } password { filename: "/a" } sni: "web"`,
		`call_credentials { service_account_jwt_access { json_key: "«one»" } } target_uri: "xds"`,
		`{"message":"bad {\"client_secret\":\"«s3\\\"cret»\",\"sni\":\"web\"}"}`,
		`{"message":"tls {\ninline_string: \"«cut off»","level":"warning"}`,
		"password: '«cut off»\nsni: web",
		"'x-api-key', '«opensesame»'\n':path', '/'",
		"sent x-api-key: «abc123def», authorization: Token «abc123def» and cookie: «a=b; c=d» to it",
		"host=db password=«opensesame» sslmode=require",
		"Bearer «abc123» is long enough, Bearer abc12 is not",
		"x-api-key: «abc123» is long enough, x-api-key: abc12 is not",
		"Incorrect configuration: «production-k3yAbcd9%zz». Couldn't find valid command at position 19",
		`password: "«one»" was sent with Bearer «abc123def» and password: "«two»"`,
		`password: "«Bearer abc123def and more»" sni: "web"`,
		`password: '«say "friend" twice»' sni: 'web'`,
		`sni: "web" password: "«cut off»`,
		`{"log":"{\"message\":\"password: \\\"«cut off»\",\"level\":\"warning\"}"}`,

		"a basic example, Basic authentication, Bearer tokens, the bearer expired, cluster basic 10.0.0.1:8080",
		`Bearer realm="shop", Basic realm=shop, Bearer TOKEN, Bearer $TOKEN, Bearer %REQ(x-token)%, Bearer ***`,
		`{"uri":"http://example.com:80","owner":"a@example.com"} https://example.com:8443... ssh://git@example.com`,
		"/a?token=${TOKEN}&page=2 https://user:${PASSWORD}@example.com",
		`Unknown static secret: tls-2024; secret "tls-2024" is missing; password: must not be empty; token: /run/token1`,
		`name: "auth-service" match { prefix: "/auth" } token_bucket { max_tokens: 5 } hash_key: "a"`,
		"Incorrect configuration: 100% sure. Couldn't find valid command at position 3",
		"Incorrect configuration: release2026 %REQ(x-id) a. Couldn't find valid command at position 12",
		"TlsCertificateValidationError.PrivateKey: embedded message failed validation",
		`header { key: "authorization" value: "[redacted]" } password: "****" sds.api_token: 12345678`,
	}
}

func TestProse(t *testing.T) {
	for _, text := range proseCases() {
		want := marked.ReplaceAllString(text, Placeholder)
		if got := Prose(unmarked(text)); got != want {
			t.Errorf("got\n%s\nwant\n%s", got, want)
		}
		if again := Prose(want); again != want {
			t.Errorf("a second pass changed\n%s\nto\n%s", want, again)
		}
		if json.Valid([]byte(unmarked(text))) && !json.Valid([]byte(want)) {
			t.Errorf("%s is no longer JSON", want)
		}
	}
}

func TestWriter(t *testing.T) {
	const message = "refused Bearer abc123\n"
	var out strings.Builder
	n, err := Writer{Raw: &out}.Write([]byte(message))
	if n != len(message) || err != nil || out.String() != "refused Bearer [redacted]\n" {
		t.Errorf("wrote %q and returned %d, %v", out.String(), n, err)
	}

	_, closed := io.Pipe()
	if err := closed.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := (Writer{Raw: closed}).Write([]byte(message)); !errors.Is(err, io.ErrClosedPipe) {
		t.Errorf("a write to a closed pipe returned %v", err)
	}
}

func FuzzProse(f *testing.F) {
	for _, text := range proseCases() {
		f.Add(unmarked(text))
	}
	f.Fuzz(func(t *testing.T, text string) {
		if got := Prose(text + " Bearer CANARY0123"); strings.HasSuffix(got, "CANARY0123") {
			t.Errorf("%q became %q", text, got)
		}
	})
}

func TestReport(t *testing.T) {
	type label string
	type embedded struct{ Hint label }
	type report struct {
		embedded
		Notes    []string
		Clients  [1]string
		Evidence map[string]any
		Cause    *report
		Data     *wrapperspb.StringValue
		Count    int
	}
	data := wrapperspb.String("Bearer abc123def")
	build := func(text string) *report {
		return &report{
			embedded: embedded{label(text)}, Notes: []string{"plain", text}, Clients: [1]string{text},
			Evidence: map[string]any{"a": text, "b": 1, "c": nil}, Cause: &report{Notes: []string{text}}, Data: data, Count: 2,
		}
	}
	options := cmp.Options{cmp.AllowUnexported(report{}), cmp.Comparer(func(a, b *wrapperspb.StringValue) bool { return a == b })}
	original := build("Bearer abc123def")
	if diff := cmp.Diff(build("Bearer [redacted]"), Report(original), options); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if diff := cmp.Diff(build("Bearer abc123def"), original, options); diff != "" {
		t.Errorf("the argument changed:\n%s", diff)
	}
	cycle := build("plain")
	cycle.Cause = cycle
	if Report(cycle) != cycle {
		t.Error("a report without secrets was copied")
	}
}
