package envoylog

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/text/encoding/unicode"
)

const (
	warn       = "[2026-01-05 10:00:00.000][1][warning][config] [source/x.cc:1] "
	info       = "[2026-01-05 10:00:00.000][1][info][upstream] [source/x.cc:1] "
	clusterURL = "type.googleapis.com/envoy.config.cluster.v3.Cluster"
	rejectedAs = "gRPC config for " + clusterURL + " rejected: "
	constraint = "Proto constraint validation failed (ClusterValidationError.Name: too short)"

	requestStart = `[2026-01-05T10:00:00.000Z] "GET /a?token=x HTTP/1.1" 503 UF,URX 0 91 5 - "-" "curl \"8\"" `
	envoyRequest = requestStart + `"id" "shop" "192.0.2.1:80"`
	istioRequest = `[2026-01-05T10:00:00.000Z] "GET / HTTP/2" 503 UF upstream_reset - "TLS_error" 0 91 5 - "-" "curl" "id" "shop" "192.0.2.1:80" outbound|80||shop; - 192.0.2.8:80 192.0.2.9:1 - default`
)

func read(t *testing.T, text string) *Log {
	t.Helper()
	log, err := Read(strings.NewReader(text))
	if log == nil {
		t.Fatalf("%q is not read: %v", text, err)
	}
	return log
}

func quote(text string) string {
	quoted, _ := json.Marshal(text) // a string always can be
	return string(quoted)
}

func TestResources(t *testing.T) {
	t.Parallel()
	docker := func(line string) string { return `{"log":` + quote(line+"\n") + `,"stream":"stderr"}` + "\n" }
	for log, want := range map[string]Resource{
		warn + rejectedAs + "goo.gle/debugonly  \nname: \"a\"\n: " + constraint:                     {"Cluster", 1, "\nname: \"a\"\n"},
		warn + rejectedAs + "name: \"a\"\ntype: EDS\n: " + constraint:                               {"Cluster", 1, "name: \"a\"\ntype: EDS\n"},
		"e_1  | " + warn + rejectedAs + constraint + ": name: \"a\"\ne_1  | type: EDS\n\nmore text": {"Cluster", 1, "name: \"a\"\ntype: EDS"},
		"\n" + warn + rejectedAs + `name: \"a\"\ntype: EDS\n: ` + constraint:                        {"Cluster", 2, `name: "a" type: EDS `},
		docker(warn+rejectedAs+`name: "a"`) + docker("type: EDS") + docker(": "+constraint):         {"Cluster", 1, `name: "a" type: EDS `},
	} {
		if got := read(t, log).Resources; len(got) != 1 || got[0] != want {
			t.Errorf("%q: got %+v, want %+v", log, got, want)
		}
	}
}

func TestRequests(t *testing.T) {
	t.Parallel()
	plain := Outcome{Authority: "shop", Host: "192.0.2.1:80", Status: 503, Flags: "UF,URX"}
	for line, want := range map[string]Outcome{
		envoyRequest: plain,
		envoyRequest + ` "https://shop/?token=x"`:                 plain,
		envoyRequest + ` "192.0.2.9:1" "x"`:                       plain,
		envoyRequest + ` web`:                                     {Authority: "shop", Host: "192.0.2.1:80", Extra: "web", Status: 503, Flags: "UF,URX"},
		requestStart + `"id" "shop" "secret" "192.0.2.1:80"`:      {Host: "192.0.2.1:80", Status: 503, Flags: "UF,URX"},
		requestStart + `"id" "shop" "/reset?token=x"`:             {Status: 503, Flags: "UF,URX"},
		requestStart + `"id" "shop" "/run/web.sock"`:              {Authority: "shop", Host: "/run/web.sock", Status: 503, Flags: "UF,URX"},
		requestStart + `"id" "shop" "tcp://[2001:db8::1]:80"`:     {Authority: "shop", Host: "[2001:db8::1]:80", Status: 503, Flags: "UF,URX"},
		`[2026-01-05T10:00:00.000Z] "GET / HTTP/1.1" 503 UH 0 19`: {Status: 503, Flags: "UH"},
		istioRequest: {Authority: "shop", Cluster: "outbound|80||shop", Host: "192.0.2.1:80", Status: 503, Flags: "UF", Details: "upstream_reset", Failure: "TLS_error"},
		`[2026-01-05T10:00:00.000Z] "- - -" 0 - "-" "-" 1 2 3 - "-" "-" "-" "-" "192.0.2.1:80" db - - - - -`:            {Cluster: "db", Host: "192.0.2.1:80", TCP: true},
		`{"response_code":503,"response_flags":"UH","upstream_cluster":"db","upstream_host":null,"authority":"u:p@db"}`: {Authority: "db", Cluster: "db", Status: 503, NoHost: true, Flags: "UH"},
		`web-1 | {"responseCode":"502","upstreamHost":"192.0.2.1:80",":authority":"shop"} `:                             {Authority: "shop", Host: "192.0.2.1:80", Status: 502},
		`{"response_code":0,"response_flags":"DC","method":"GET"}`:                                                      {Flags: "DC"},
		`{"response_code":0,"response_flags":"-","method":null,"protocol":"-"}`:                                         {TCP: true},
	} {
		got := read(t, warn+"start\n"+line+"\n"+line).Requests
		if len(got) != 1 || got[0].Outcome != want || got[0].Count != 2 || got[0].First.Line != 2 {
			t.Errorf("%s: got %d outcomes, the first %+v", line, len(got), slices.Concat(got, []*Requests{nil})[0])
		}
	}
}

func TestLatestRequests(t *testing.T) {
	t.Parallel()
	request := func(start string, milliseconds int) string {
		return fmt.Sprintf(`{"start_time":"2026-01-05T%s.000Z","duration":%d,"response_flags":"-"}`, start, milliseconds)
	}
	lines := []string{
		request("09:54:59", 0), request("09:55:00", 0), request("09:59:59", 0), request("09:00:00", 3599_000), request("10:00:00", 0),
	}
	for range 2 {
		got := read(t, strings.Join(lines, "\n")).Requests[0]
		if diff := cmp.Diff([]Second{{300, 1}, {1, 2}, {0, 1}}, got.Latest); diff != "" {
			t.Errorf("(-want +got):\n%s", diff)
		}
		if got.Last.Time.Sub(got.First.Time) != 301*time.Second {
			t.Errorf("got the period %v", got.Period)
		}
		slices.Reverse(lines)
	}
}

func wrappedLogs(line string) map[string]string {
	text := quote(line)
	colours := strings.ReplaceAll(fmt.Sprint([]byte("\x1b[1m"+line)), " ", ",")
	return map[string]string{
		"Docker":               "\n" + `{"log":` + quote(line+"\n") + `,"stream":"stdout","time":"2026-01-05T10:00:00.000000000Z"}`,
		"journald":             "\n" + `{"__REALTIME_TIMESTAMP":"1767607200000000","PRIORITY":"6","MESSAGE":` + text + `}`,
		"journald, colours":    "\n" + `{"__REALTIME_TIMESTAMP":"1767607200000000","MESSAGE":` + colours + `}`,
		"journald, indented":   "\n{\n" + `"__REALTIME_TIMESTAMP" : "1767607200000000", "MESSAGE" : ` + text + "\n}\n",
		"logcli":               "\n" + `{"labels":{"app":"a"},"line":` + text + `,"timestamp":"2026-01-05T11:00:00+01:00"}`,
		"Loki's API":           `{"status":"success","data":{"resultType":"streams","result":[{"stream":{},"values":[` + "\n" + `["1767607200000000000",` + text + `]]}]}}`,
		"Grafana":              "[\n" + `{"line":` + text + `,"timestamp":"1767607200000000000"}]`,
		"CloudWatch":           `{"events": [` + "\n{\n" + `"timestamp":1767607200000,"message":` + text + `}], "searchedLogStreams": []}`,
		"Docker in CloudWatch": "\n" + `{"timestamp":1767607200000,"message":` + quote(`{"log":`+text+`}`) + `}`,
	}
}

func TestCollectors(t *testing.T) {
	t.Parallel()
	want := time.Date(2026, 1, 5, 10, 0, 0, 0, time.UTC)
	for _, line := range []string{envoyRequest, `{"response_code":503,"response_flags":"UF"}`, "[warning][config] " + rejectedAs + "bad"} {
		for name, text := range wrappedLogs(line) {
			log := read(t, text)
			var places []Place
			for _, e := range log.Events {
				places = append(places, e.Last)
			}
			for _, r := range log.Requests {
				places = append(places, r.Last)
			}
			if len(places) != 1 || places[0].Line != 2 || places[0].Time.Sub(want).Abs() > time.Second || log.Unread.Count > 0 {
				t.Errorf("%s of %s: got %v, and %v unread", name, line, places, log.Unread)
			}
			if !Detect([]byte(text)) {
				t.Errorf("%s of %s is not detected", name, line)
			}
		}
	}
}

func TestLineThatDockerSplits(t *testing.T) {
	t.Parallel()
	line := `{"path":"` + strings.Repeat("a", 20_000) + `","response_flags":"UH"}` + "\n"
	log := read(t, fmt.Sprintf(`{"log":%s,"stream":"stdout"}`+"\n"+`{"log":%s,"stream":"stdout"}`, quote(line[:16384]), quote(line[16384:])))
	if len(log.Requests) != 1 || log.Unread.Count > 0 {
		t.Errorf("got %+v", log)
	}
}

func compress(t *testing.T, text string) string {
	t.Helper()
	var out bytes.Buffer
	w := gzip.NewWriter(&out)
	if _, err := w.Write([]byte(text)); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func TestEncodings(t *testing.T) {
	t.Parallel()
	two := envoyRequest + "\n" + envoyRequest + "\n"
	wide, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(two)
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{
		"gzip": compress(t, two), "UTF-16": wide, "BOM": "\ufeff" + two, "CR": strings.ReplaceAll(two, "\n", "\r"),
		"CRLF": strings.ReplaceAll(two, "\n", "\r\n"), "truncated by rotation": strings.Repeat("\x00", 2*maxLine) + two,
	} {
		if log := read(t, text); len(log.Requests) != 1 || log.Requests[0].Count != 2 || log.Unread.Count > 0 {
			t.Errorf("%s: got %+v", name, log)
		}
	}
	export := wrappedLogs(envoyRequest)["CloudWatch"]
	for _, damaged := range []string{compress(t, two)[:100], export[:len(export)-10]} {
		if _, err := Read(strings.NewReader(damaged)); err == nil || !strings.Contains(err.Error(), "damaged") {
			t.Errorf("%q: got the error %v", damaged, err)
		}
	}
}

func TestLinesLeftOut(t *testing.T) {
	t.Parallel()
	log := read(t, strings.Join([]string{
		info + "request headers complete:", "':path', '/'", "", `{"code":503}`, "GET / 503", warn + "odd", warn + rejectedAs + "bad", "second line",
		"2026-01-05 10:00:00 GET / 503", warn + "Deprecated field",
	}, "\n"))
	if log.Unread != (Lines{4, 3}) || log.Unknown != (Lines{6, 1}) || log.Events[0].Detail != "bad ..." {
		t.Errorf("got %+v and %+v", log, log.Events[0])
	}
}

func TestTooManyOutcomes(t *testing.T) {
	t.Parallel()
	var text strings.Builder
	for i := range maxDistinct + 3 {
		fmt.Fprintf(&text, `{"response_flags":"NR","authority":"%d"}`+"\n", i)
	}
	log := read(t, text.String())
	if last := log.Requests[len(log.Requests)-1]; last.Count != 3 || last.Flags != "NR" || log.Merged != (Lines{maxDistinct + 1, 3}) {
		t.Errorf("got %+v and %+v", last, log.Merged)
	}
}

func TestNotALog(t *testing.T) {
	t.Parallel()
	for _, text := range []string{"", "name: a\n", `{"name": "a", "message": "b"}`, "# " + warn + rejectedAs + "bad\nname: [", `[{"name": "a"}]`} {
		if log, _ := Read(strings.NewReader(text)); log != nil || Detect([]byte(text)) {
			t.Errorf("%q is taken for a log: %+v", text, log)
		}
	}
	if Detect([]byte("2026-01-05T10:00:00.000000Z\twarn\tof istioctl\n{\n \"configs\": [\n ]\n}\n")) {
		t.Error("a dump after a warning is taken for a log")
	}
}

func FuzzRead(f *testing.F) {
	for _, seed := range []string{
		envoyRequest, istioRequest, warn + rejectedAs + "goo.gle/debugonly\nname: \"a\"\n: " + constraint, warn + rejectedAs + constraint + ": a {\n}",
		fmt.Sprintf(`{"level":"warn","msg":%q}`, rejectedAs+"a: \"b\"\n: "+constraint), warn + "gRPC config stream closed: 14, x",
		checkFailed, ejection, goRejection, javaRejection, "==> a <==\n[pod/b/c] " + envoyRequest + "\nd | " + goRejection,
	} {
		f.Add([]byte(seed))
	}
	for _, seed := range wrappedLogs(envoyRequest) {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		detected := Detect(data)
		log, err := Read(bytes.NewReader(data))
		if log == nil {
			if detected && err == nil {
				t.Error("it is detected, but not read")
			}
			return
		}
		lines := bytes.Count(data, []byte("\n")) + bytes.Count(data, []byte("\r")) + 1
		for _, e := range log.Events {
			if e.Last.Line < 1 || e.Last.Line > lines || e.Count < 1 {
				t.Errorf("%+v in %d lines", e, lines)
			}
		}
		for _, r := range log.Resources {
			if r.Line < 1 || r.Line+strings.Count(r.Text, "\n") > lines {
				t.Errorf("%+v in %d lines", r, lines)
			}
		}
	})
}
