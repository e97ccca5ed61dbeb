package capture_test

import (
	"bytes"
	"compress/gzip"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/text/capture"
)

const (
	dump  = "{\n \"configs\": [1234]\n}\n"
	hosts = "a::192.0.2.1:80::weight::3\na::192.0.2.2:80::weight::1\n"
	meter = "  % Total    % Received % Xferd  Average Speed   Time    Time     Time  Current\n" +
		"                                 Dload  Upload   Total   Spent    Left  Speed\n"
	firstRow = "\r  0     0    0     0    0     0      0      0 --:--:-- --:--:-- --:--:--     0"
	lastRow  = "\r100  812k    0  812k    0     0  39.6M      0 --:--:--  0:00:01 --:--:-- 39.6M\n"
)

func gzipped(text string) string {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	_, _ = w.Write([]byte(text))
	_ = w.Close()
	return b.String()
}

var cleanTests = []struct{ name, in, want, removed string }{
	{"gzip", gzipped(dump), dump, "gzip compression"},
	{"compressed protobuf", gzipped("\n\x01a"), "\n\x01a", "gzip compression"},
	{"UTF-16", "\xff\xfe{\x00}\x00", "{}", "a byte order mark or UTF-16 encoding"},
	{"byte order mark", "\ufeff{}", "{}", "a byte order mark or UTF-16 encoding"},
	{"colours", strings.ReplaceAll(hosts, "weight", "\x1b[01;31m\x1b[Kweight\x1b[m\x1b[K"), hosts, "colour codes"},
	{"grep -n", "7:a::x\n8-a::y\n--\n18:a::z\n", "a::x\na::y\n\na::z\n", "line numbers"},
	{"grep -Hn", "p/a.txt:7:a::x\np/b.txt:7:a::y\n", "a::x\na::y\n", "line numbers"},
	{"grep -n with colours", "\x1b[32m7\x1b[m\x1b[36m:\x1b[ma::x\n", "a::x\n", "colour codes, line numbers"},
	{"cat -n", "     1\ta:\n     2\t  b: c\n", "a:\n  b: c\n", "line numbers"},
	{"progress above", meter + firstRow + lastRow + dump, "\n\n\n" + dump, "curl's progress meter"},
	{"progress below", meter + firstRow + dump + lastRow, "\n\n" + dump, "curl's progress meter"},
	{"progress in a number", meter + firstRow + strings.Replace(dump, "12", "1"+firstRow+"2"+lastRow, 1), "\n\n" + dump, "curl's progress meter"},
	{"headers", "HTTP/1.1 200 OK\r\ncontent-type: text/plain\r\n\r\na: b\n", "\n\n\na: b\n", "HTTP headers"},
	{"curl -v", "*   Trying ::1\n> GET / HTTP/1.1\n>\n< HTTP/1.1 200 OK\n{ [9 bytes data]\n" + strings.Replace(dump, "12", "12* Closing connection 0\n", 1), "\n\n\n\n" + dump, "the messages of curl -v"},
	{"angle brackets of text protobuf", "a: <\nb: <\n>\n>\n* Closing connection 0\n", "a: <\nb: <\n>\n>\n", "the messages of curl -v"},
	{"wget", "Connecting to a:1 (192.0.2.1:1)\nwriting to stdout\n" + dump + "-    100% |****|  812  0:00:00 ETA\nwritten to stdout\n", "\n\n" + dump, "wget's messages"},
	{"kubectl", "Defaulted container \"a\" out of: a, b\n" + hosts + "pod \"x\" deleted\n", "\n" + hosts, "kubectl's messages"},
	{"prompts", "me@host:~/x$ curl \\\n  localhost\n" + dump + "me@host:~/x$ ", "\n\n" + dump, "a shell prompt"},
	{"prompt after the last brace", "/ # wget -O- x\n{\n}/ # ", "\n{\n}", "a shell prompt"},
	{"PowerShell", "PS C:\\Users\\me> curl.exe x\n" + dump, "\n" + dump, "a shell prompt"},
	{"zsh", "➜  shop git:(main) kubectl get cm\n" + dump, "\n" + dump, "a shell prompt"},
	{"root", "# curl x\n" + dump, "\n" + dump, "a shell prompt"},
	{"bare command", "curl -s x\n" + dump, "\n" + dump, "a shell prompt"},
	{"fences", "See:\n```console\n$ curl x\n" + dump + "```\nThanks\n", "\n\n\n" + dump, "Markdown fences, a shell prompt"},
	{"two blocks", "```\na: 1\n```\nand\n```\nb: 2\n```\n", "\na: 1\n\n\n---\nb: 2\n\n", "Markdown fences"},
	{"closing fence", "a: 1\n```\n", "a: 1", "Markdown fences"},
}

func TestClean(t *testing.T) {
	t.Parallel()
	for _, tt := range cleanTests {
		got, err := capture.Clean([]byte(tt.in), 1000)
		if removed := strings.Join(got.Removed, ", "); err != nil || string(got.Text) != tt.want || removed != tt.removed {
			t.Errorf("%s: got %q without %q, %v; want %q without %q", tt.name, got.Text, removed, err, tt.want, tt.removed)
		}
	}
}

func TestCleanKeeps(t *testing.T) {
	t.Parallel()
	for _, in := range []string{
		"", "\n\n", dump, hosts, "\n\n" + dump + "\n\n",
		"# kubectl apply -f x\na: b\n",
		"%YAML 1.2\n---\na: b\n",
		"a: |\n  ```\n  $ curl x\n  ```\n",
		"a: |\n  $ curl x\n",
		"- curl x\n",
		"cmd: a > cat b\n",
		"db:5432::192.0.2.1:80::weight::3\ndb:5433::192.0.2.1:80::weight::3\n",
		"1-a::x\n2-b::x\n",
		"7:a::x\n7:a::y\n",
		"\n\x07$ a\n```\x12\x00",
	} {
		if got, err := capture.Clean([]byte(in), 1000); err != nil || string(got.Text) != in || got.Removed != nil {
			t.Errorf("%q became %q without %q, %v", in, got.Text, got.Removed, err)
		}
	}
}

func TestBadGzip(t *testing.T) {
	t.Parallel()
	whole := []byte(gzipped(dump))
	if _, err := capture.Clean(whole, int64(len(dump))); err != nil {
		t.Errorf("at the limit: %v", err)
	}
	if _, err := capture.Clean(whole, int64(len(dump))-1); err == nil || !strings.Contains(err.Error(), "--max-bytes") {
		t.Errorf("over the limit: %v", err)
	}
	if _, err := capture.Clean(whole[:len(whole)-5], 1000); err == nil || !strings.Contains(err.Error(), "incomplete") {
		t.Errorf("cut: %v", err)
	}
}

func FuzzClean(f *testing.F) {
	for _, tt := range cleanTests {
		f.Add([]byte(tt.in))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		before := bytes.Clone(data)
		got, err := capture.Clean(data, 1<<16)
		if !bytes.Equal(data, before) {
			t.Fatal("the input was modified")
		}
		if err == nil && len(got.Removed) == 0 && !bytes.Equal(got.Text, data) {
			t.Fatalf("%q became %q without a reason", data, got.Text)
		}
	})
}
