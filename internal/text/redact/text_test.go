package redact

import (
	"bytes"
	"maps"
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/pkg/diag"
)

// textCases mark with «» what must be hidden. Everything else must stay.
func textCases() []string {
	return []string{
		"private_key: {inline_string: «s3cret»}",
		"private_key: {inline_strng: '«s3cret»', filename: /a.pem}",
		"private_key: {inline_string:«s3cret»}",
		"private_key: {«s3cret»}",
		"# DB_PASSWORD=\"«one»\ndb.password=\"«two»\nDB_PASSWORD  = \" «three»\ndb_password=«four»\ndb_password=\"«fi\\\"ve»",
		"PORT=80\nDB_PASSWORD=\"«hunter2»\nexport API_TOKEN='«un closed»\nDB_PASS=«abc»\nclient_secret=\"«closed»\"\nPASSWORD=${OTHER}\nHOST=\"db",
		"private_key: {filenam: }",
		"privat_key: {inlineBytes: \"«czNjcmV0»\"}",
		"private_key:\n  inline_string: |\n    «line one»\n    «liné two»\nsni: web",
		"session_ticket_keys: {keys: [{a: «one»}, «two»]}",
		"subset_selectors: [{keys: [version]}]",
		"{name: auth, match: {prefix: /auth}}",
		"anchors: [&k «s3cret», &o other]\npassword: *k\nb: *o",
		"header: {value: «s3cret», key: X-Api-Key}",
		"header: {key: authorization, valeu: «s3cret», append: true}",
		"header: {key: x-zone, value: a}",
		"header: {key: authorization, value: 'Bearer ${TOKEN}'}",
		"headers: [{name: cookie, string_match: {exact: «a=b»}}, {name: ':authority', exact_match: web}]",
		"{name: auth-service, type: STATIC, token_bucket: {max_tokens: 5}, hash_key: a}",
		"metadata: {api_token: «s3cret», cookie: {ttl: 5s}}",
		"metadata: {api_token: [«one», '«two»', [«three»]], x-auth-id: [«four»], zones: [a]}",
		"client_secret:\n- «one»\n- «two»\nsds_secret:\n- {ttl: 5s}",
		"metadata: {api_keys: [«one»], accessKeys: «two», tokens: [«three»], secrets: [«four»], db_passwords: [«five»]}",
		"metadata: {api_keys: {shop: «one»}, passwords: {a: {b: «two»}}, keys: {shop: a}}",
		"secrets: [{name: cert, tls_certificate: {certificate_chain: {filename: /a.pem}}}]",
		"{from_cookies: [session], host_env_keys: [HOME], max_output_tokens: 4096, input_tokens: 12}",
		"{db_passwords: {a: «one»}, auth_tokens: {a: «two»}, clientSecrets: {a: «three»}, signing-keys: {a: «four», name: a}}",
		"{secrets: {a: «one»}, cookies: {a: «two»}, db_credentials: {a: «three»}, max_tokens: {small: 4096}}",
		"{cookies: [{name: zone, string_match: {exact: a}}], channel_credentials: {ssl_credentials: {root_certs: {filenam: a}}}}",
		"{DB_PASS: «one», smtpPass: «two», pass: «3», standby-pass: «four», bypass: a, cache_by_pass: b, ByPass: c, compass: d}",
		"{a: 'app:«p@s:s»@tcp(db:3306)/shop', b: 'app@tcp(db:3306)/shop', c: 'app:${PW}@tcp(db)/shop'}",
		"a: Server=db;Password=«open sesame»;Database=shop\nb: Server=db;PWD=«one»\nc: Server=db;Password=${PW};",
		"a: [\ncookies:\n  a: «one»\ndb_pass: «two»\nbypass: a",
		"a: &list [«one»]\napi_token: *list",
		`{"private_key":{"inline_string":"«s3\"cret»"},"sni":"web"}`,
		"data:\n  envoy.yaml: |\n    sni: web\n    password: {inline_string: «s3cret»}\n",
		`data: {a.json: "{\"token\": «s3cret», \"sni\": 1}"}`,
		"kind: Secret\ndata: {envoy.yaml: «YWJj»}",
		"kind: ConfigMap\ndata: {token.txt: YWJj}",
		"a: 1 # Bearer «abc123def», a basic example",
		"path: /health?full=1&Access_Token=«s3cret»&hash_key=a",
		"path: '/a?api-key=«s3%20cret»'",
		`{"details": "bad x-api-key: «abc123def» and password: \"«s3cret»\"", "sni": "web"}`,
		"path: /a?secret=«s3cret»",
		"path: /a?password=«s3cret»",
		"path: /a?X-Amz-Signature=«s3cret»",
		"path: /a?token=${TOKEN}",
		"uri: https://user:«s3cret»@example.com:443/a",
		"a: |\n  -----BEGIN PRIVATE KEY-----\n  «MIIE+a/b=»\n  -----END PRIVATE KEY-----\n",
		"password: >\n  «line one»\n  «line two»\nsni: web",
		"password: «one»\nsni: web # Bearer «abc123def»\ntoken: «two»",
		"value: «s3cret»\nname: x-token",
		"details: ' password=«opensesame» was refused'",
		"a: |\n  b: |\n    c: |\n      token: «s3cret»\n      sni: web\n",

		// These have no tree.
		"a: [\nsecrets: «one»\napi_keys: «two»\nmax_tokens: 5",
		"a: [\nsecrets:\n  - name: cert\n    password: «one»\nsni: web",
		`{"secrets": [{"name": "cert"}] "sni": "web"}`,
		"name: \"a\"\nsecrets { name: \"cert\" }",
		"a: [\npassword: «open: sesame»\nsni: web",
		"a: [\npassword: «{token: b»}, sni: web",
		`a: ["{\"password\": \"«my token: b»\", \"sni\": \"web\"}"`,
		`{"token": "«s3cret»" "sni": "web"}`,
		`{"token" "«s3cret»", "sni": "web"}`,
		"token: \"«s3cret»\nsni: web",
		"a: [\ninline_string: «|»\n  «one»\n«two»\nsni: web",
		"a: [\npassword:\n  other: «s3cret»\nsni: web",
		"a: [\npassword: «{a: b»}\nsni: web",
		"a: [\n- value: «one»\n  key: authorization\n  value: «two»\n- key: x-zone\n  value: a",
		"a: [\nvalue: a\nb: c\nname: cookie\nd: e\nexact: «one»\nvalue: f",
		"name: \"a\"\nprivate_key { inline_string: \"«s3cret»\" }\nheader { key: \"authorization\" value: '«two»' }",
		`{"details": "tls {\n  private_key {\n    inline_string: \"«s3\\\"cret»\"\n  }\n}\n: Proto constraint validation failed (A.B: c)"}`,
		"data:\n  envoy.yaml: |\n    a: [\n    token: «s3cret»\nsni: web",
	}
}

var marked = regexp.MustCompile(`«[^»]*»`)

func unmarked(text string) string { return strings.NewReplacer("«", "", "»", "").Replace(text) }

func TestText(t *testing.T) {
	for _, text := range textCases() {
		want := marked.ReplaceAllStringFunc(text, func(secret string) string {
			return regexp.MustCompile(`\S`).ReplaceAllString(unmarked(secret), "*")
		})
		if got := string(Text([]byte(unmarked(text)))); got != want {
			t.Errorf("got\n%s\nwant\n%s", got, want)
		}
	}
}

// TestTextCoversAnnotations fails when Envoy marks a field as sensitive whose name the search of text does not know.
func TestTextCoversAnnotations(t *testing.T) {
	// These names are too common on their own, so the field that holds their message counts.
	holders := map[protoreflect.Name]string{"PrivateKeyProvider": "private_key_provider", "GenericSecret": "generic_secret", "TlsSessionTicketKeys": "session_ticket_keys"}
	count := 0
	for message := range protoregistry.GlobalTypes.RangeMessages {
		fields := message.Descriptor().Fields()
		for i := range fields.Len() {
			fd := fields.Get(i)
			if !isMarked(fd) {
				continue
			}
			count++
			name := fold(string(fd.Name()))
			if !holdsSecrets(name) && !holdsSecrets(fold(holders[fd.Parent().Name()])) && (fd.Message() != nil || !isSecret(name)) {
				t.Errorf("%s is not hidden", fd.FullName())
			}
		}
	}
	if count < 20 {
		t.Errorf("found only %d sensitive fields", count)
	}
}

func TestHide(t *testing.T) {
	secrets := InText([]byte(`{a: {token: "Bearer abcdefg1\tabcdef2 lowercase\n"}, password: four, pwd: fives}`), []byte("token: fives-and-more"))
	for text, want := range map[string]string{
		`"Bearer abcdefg1\tabcdef2 lowercase\n"`: `"[redacted]"`,
		`abcdefg1\011abcdef2 lowercase`:          `[redacted]\011abcdef2 lowercase`,
		"four fives fives-and-more":              "four [redacted] [redacted]",
	} {
		if got := secrets.Hide(text); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	p := diag.Problem{Rule: "unknown-field", Path: diag.Path{{Name: "fives"}}, Message: "fives", Hint: "fives"}
	p.Envoy.Message, p.GRPC.Message = "fives", "fives"
	secrets.HideProblem(&p)
	if got := p.Path[0].Name + p.Message + p.Hint + p.Envoy.Message + p.GRPC.Message; got != strings.Repeat(Placeholder, 5) {
		t.Errorf("got %s", got)
	}
}

func FuzzText(f *testing.F) {
	for _, text := range textCases() {
		f.Add([]byte(unmarked(text)))
	}
	f.Fuzz(func(t *testing.T, src []byte) {
		got, want := Text(src), document.ToUTF8(src)
		if utf8.RuneCount(got) != utf8.RuneCount(want) || bytes.Count(got, []byte("\n")) != bytes.Count(want, []byte("\n")) {
			t.Errorf("%q became %q", want, got)
		}
	})
}

// TestPluralsOfEnvoy fails when Envoy adds a setting whose name would be taken for a table of credentials.
func TestPluralsOfEnvoy(t *testing.T) {
	hidden := map[string]bool{}
	for message := range protoregistry.GlobalTypes.RangeMessages {
		if !strings.HasPrefix(string(message.Descriptor().FullName()), "envoy.") {
			continue
		}
		fields := message.Descriptor().Fields()
		for i := range fields.Len() {
			if name := fold(string(fields.Get(i).Name())); namesTable(name) && holdsSecrets(name) {
				hidden[name] = true
			}
		}
	}

	want := map[string]bool{"callcredentials": true, "credentials": true, "downstreamauthpasswords": true}
	if !maps.Equal(hidden, want) {
		t.Errorf("got %v, want %v", hidden, want)
	}
}
