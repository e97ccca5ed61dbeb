package cli

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/editing"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
)

// The tests in this file walk the command tree, so a new command or flag fails them until it is covered.

func allCommands() []*cobra.Command {
	commands := NewRoot(&console.Env{Getenv: func(string) string { return "" }}).Commands()
	return slices.DeleteFunc(commands, func(cmd *cobra.Command) bool { return !cmd.Runnable() })
}

// oneAssignment serves liveAssignment as an Envoy, a REST control plane, a gRPC client and files.
type oneAssignment struct {
	admin, server, csds string // addresses
	dir, dump           string // paths

	mu     sync.Mutex
	tokens map[string][]string // of every request, by address
}

func serveOneAssignment(t *testing.T) *oneAssignment {
	t.Helper()
	const cluster = `{"@type": "type.googleapis.com/envoy.config.cluster.v3.Cluster", "name": "a", "type": "EDS",
		"eds_cluster_config": {"eds_config": {"ads": {}}}}`
	pages := map[string]string{
		"/v3/discovery:clusters":  `{"resources": [` + cluster + `]}`,
		"/v3/discovery:endpoints": `{"resources": [` + liveAssignment + `]}`,
		"/clusters": `{"cluster_statuses": [{"name": "a", "host_statuses": [
			{"address": {"socket_address": {"address": "192.0.2.1", "port_value": 80}}, "locality": {"zone": "z"}}]}]}`,
		"/config_dump": `{"configs": [
			{"@type": "type.googleapis.com/envoy.admin.v3.ClustersConfigDump", "dynamic_active_clusters": [{"cluster": ` + cluster + `}]},
			{"@type": "type.googleapis.com/envoy.admin.v3.EndpointsConfigDump",
				"dynamic_endpoint_configs": [{"endpoint_config": ` + liveAssignment + `}]}]}`,
	}
	s := &oneAssignment{dir: t.TempDir(), tokens: map[string][]string{}}
	answer := func(w http.ResponseWriter, r *http.Request) {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.tokens[r.Host] = append(s.tokens[r.Host], r.Header.Get("X-Token")+r.Header.Get("Authorization"))
		_, _ = fmt.Fprint(w, pages[r.URL.Path])
	}
	s.admin = serveHandler(t, answer)
	s.server = serveHandler(t, answer)
	s.csds = serveClientStatus(t, `{"name": "a", "client_status": "ACKED", "xds_config": `+cluster+`},
		{"name": "a", "client_status": "ACKED", "xds_config": `+liveAssignment+`}`)
	s.dump = s.write(t, "dump.json", pages["/config_dump"])
	return s
}

func (s *oneAssignment) write(t *testing.T, name, text string) string {
	t.Helper()
	path := filepath.Join(s.dir, name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// takeTokens returns the credentials of the requests to an address since the last call.
func (s *oneAssignment) takeTokens(address string) []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	defer delete(s.tokens, address)
	return s.tokens[address]
}

// reading returns the command line with which a command reads a source and ends.
func (s *oneAssignment) reading(cmd *cobra.Command, source string) []string {
	args := []string{cmd.Name(), source}
	switch cmd.Name() {
	case "diff":
		args = append(args, s.dump)
	case "watch":
		args = append(args, "--max-updates=1")
	case "edit":
		args = append(args, "drain", "all")
	case "status":
		if strings.HasPrefix(source, "xds://") {
			args = []string{"status", "admin://" + s.admin, "--against", source}
		}
	}
	if strings.HasPrefix(source, "xds://") && readsLiveSources(cmd) {
		args = append(args, "--plaintext", "--transport=rest")
	}
	return args
}

func readsLiveSources(cmd *cobra.Command) bool { return cmd.Flags().Lookup("bootstrap") != nil }

func TestSourcesAreAlike(t *testing.T) {
	t.Parallel()
	s := serveOneAssignment(t)
	for _, cmd := range allCommands() {
		if !readsLiveSources(cmd) {
			if strings.Contains(cmd.Use, "PATH") || strings.Contains(cmd.Use, "FILE") {
				for _, source := range []string{"admin://" + s.admin, s.admin} {
					_, stderr, code := runMain(t, s.reading(cmd, source)...)
					if code != exit.Failure || !strings.Contains(stderr, "reads only files") || !strings.Contains(stderr, "admin://"+s.admin) {
						t.Errorf("%s %s: exit code %d: %s", cmd.Name(), source, code, stderr)
					}
				}
			}
			continue
		}
		for _, source := range []string{"xds://" + s.server, "xds://" + s.server + "/a", "admin://" + s.admin, "admin://" + s.admin + "/a",
			"http://" + s.admin, "csds://" + s.csds} {
			args := append(s.reading(cmd, source), "-o", "json")
			if stdout, stderr, code := runMain(t, args...); code > exit.Findings || stdout == "" {
				t.Errorf("%q: exit code %d:\n%s%s", args, code, stdout, stderr)
			}
		}
		s.takeTokens(s.admin)
		_, stderr, code := runMain(t, s.reading(cmd, s.admin)...)
		asked := len(s.takeTokens(s.admin)) > 0
		hinted := strings.Contains(stderr, "admin://"+s.admin) && strings.Contains(stderr, "xds://"+s.admin)
		if asked == hinted || asked != (code <= exit.Findings) {
			t.Errorf("%s with a bare address neither works nor gives a hint: exit code %d: %s", cmd.Name(), code, stderr)
		}
	}
}

func TestCredentialsBesideAControlPlane(t *testing.T) {
	t.Parallel()
	s := serveOneAssignment(t)
	credentials := []string{"-H", "x-token: one", "--bearer-token-file", s.write(t, "token", "two")}
	check := func(args []string, address, want string) {
		t.Helper()
		if got := slices.Compact(s.takeTokens(address)); !slices.Equal(got, []string{want}) {
			t.Errorf("%q sent %q to %s, want %q", args, got, address, want)
		}
	}
	for _, cmd := range slices.DeleteFunc(allCommands(), func(cmd *cobra.Command) bool { return !readsLiveSources(cmd) }) {
		for _, proxy := range []string{"admin://" + s.admin, "http://" + s.admin} {
			args := slices.Concat(s.reading(cmd, proxy), credentials)
			runMain(t, args...)
			check(args, s.admin, "oneBearer two")

			args = []string{cmd.Name(), proxy, "xds://" + s.server}
			switch cmd.Name() {
			case "fetch", "watch":
				continue // they take one source
			case "status":
				args = slices.Insert(args, 2, "--against")
			}
			runMain(t, slices.Concat(args, credentials, []string{"--plaintext", "--transport=rest"})...)
			check(args, s.admin, "")
			check(args, s.server, "oneBearer two")
		}
	}
}

func TestWhyDoesNotContactEndpoints(t *testing.T) {
	t.Parallel()
	s := serveOneAssignment(t)
	host, port, _ := strings.Cut(s.admin, ":")
	address := fmt.Sprintf("{socket_address: {address: %s, port_value: %s}}", host, port)
	assignment := "{cluster_name: stats, endpoints: [{lb_endpoints: [{endpoint: {address: " + address + "}}]}]}"
	file := s.write(t, "stats.yaml", assignment)
	proxy := serveHandler(t, func(w http.ResponseWriter, r *http.Request) {
		endpoints := strings.NewReplacer("192.0.2.1", host, ": 80", ": "+port).Replace(liveAssignment)
		_, _ = fmt.Fprint(w, map[string]string{"/clusters": `{"cluster_statuses": []}`, "/config_dump": `{"configs": [{
			"@type": "type.googleapis.com/envoy.admin.v3.EndpointsConfigDump",
			"dynamic_endpoint_configs": [{"endpoint_config": ` + endpoints + `}]}]}`}[r.URL.Path])
	})
	for _, args := range [][]string{{file, s.admin}, {s.admin, file}, {"admin://" + proxy, s.admin}, {proxy, s.admin}} {
		stdout, stderr, code := runMain(t, append([]string{"why"}, args...)...)
		if code != exit.Usage || stdout != "" || !strings.Contains(stderr, "--endpoint "+s.admin) || len(s.takeTokens(s.admin)) > 0 {
			t.Errorf("why %q: exit code %d: %s", args, code, stderr)
		}
	}
	bootstrap := s.write(t, "envoy.yaml",
		"{admin: {address: "+address+"}, static_resources: {clusters: [{name: stats, load_assignment: "+assignment+"}]}}")
	for _, args := range [][]string{{file, "admin://" + s.admin}, {bootstrap, s.admin}, {s.dump, s.admin}} {
		_, stderr, code := runMain(t, append([]string{"why"}, args...)...)
		if code > exit.Findings || len(s.takeTokens(s.admin)) == 0 {
			t.Errorf("why %q did not read the proxy: exit code %d: %s", args, code, stderr)
		}
	}
}

// selectorUse is a command line up to a selector, and what must follow it.
type selectorUse struct {
	before []string
	suffix string
	after  []string
}

// selectorUses returns a use of each flag and verb whose help mentions a selector.
func selectorUses(t *testing.T, file string) []selectorUse {
	values := map[string]string{
		"STATUS": "DEGRADED", "WEIGHT": "7", "DURATION": "1s", "FACTOR": "3", "PERCENT": "20%", "PLACE": "priority=1",
		"FIELD=VALUE": "weight=7",
	}
	value := func(form string) string {
		word, _, _ := strings.Cut(strings.TrimSuffix(form, "..."), "|")
		if values[word] == "" {
			t.Errorf("no example of %s", word)
		}
		return values[word]
	}
	var uses []selectorUse
	for _, cmd := range allCommands() {
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			form, usage := pflag.UnquoteUsage(f)
			if !strings.Contains(form+usage, selectorWord) {
				return
			}
			use := selectorUse{before: []string{cmd.Name(), file, "--" + f.Name}}
			switch cmd.Name() {
			case "diff":
				use.before = slices.Insert(use.before, 1, file)
			case "edit":
				use.after = []string{"set-weight", "all", "2", "--dry-run"}
			}
			if rest, ok := strings.CutPrefix(form, selectorWord+"="); ok {
				use.suffix = "=" + value(rest)
			}
			uses = append(uses, use)
		})
	}
	for _, v := range editing.Verbs() {
		if words := strings.Fields(v.Args); strings.TrimSuffix(words[0], "...") == selectorWord {
			use := selectorUse{before: []string{"edit", file, v.Name}, after: []string{"--dry-run"}}
			for _, word := range words[1:] {
				use.after = append(use.after, value(word))
			}
			uses = append(uses, use)
		}
	}
	return uses
}

func TestSelectorsAreAlike(t *testing.T) {
	t.Parallel()
	file := (&oneAssignment{dir: t.TempDir()}).write(t, "web.yaml", `cluster_name: web
endpoints:
- locality: {region: eu, zone: a}
  load_balancing_weight: 1
  lb_endpoints:
  - endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 80}}}
- locality: {region: eu, zone: b}
  load_balancing_weight: 1
  lb_endpoints:
  - endpoint: {address: {socket_address: {address: 192.0.2.2, port_value: 80}}}
`)
	uses := selectorUses(t, file)
	if len(uses) < 15 {
		t.Fatalf("found only %d flags and verbs", len(uses))
	}
	// Output may repeat the selector, and pads or wraps its lines to fit it.
	spellings := regexp.MustCompile(`(address=)?192\.0\.2\.1:80|(locality=)?eu/a|zone=a|[\s-]+`)
	// Only a selector that names a locality gets this advice.
	localityAdvice := regexp.MustCompile(`.*this changes the weight of each host.*\n.*to change the locality's own weight.*\n`)
	for _, use := range uses {
		run := func(selector string) (string, int) {
			stdout, stderr, code := runMain(t, slices.Concat(use.before, []string{selector + use.suffix}, use.after)...)
			stderr = localityAdvice.ReplaceAllString(stderr, "")
			return spellings.ReplaceAllString(stdout+stderr, ""), code
		}
		want, wantCode := run("zone=a")
		if wantCode > exit.Findings {
			t.Errorf("%q: exit code %d: %s", use.before, wantCode, want)
		}
		for _, selector := range []string{"192.0.2.1:80", "address=192.0.2.1:80", "eu/a", "locality=eu/a"} {
			if got, code := run(selector); got != want || code != wantCode {
				t.Errorf("%q %s: exit code %d:\n%s\nwant %d:\n%s", use.before, selector, code, got, wantCode, want)
			}
		}
		if got, code := run("eu/c"); !strings.Contains(got, `"eu/b"`) {
			t.Errorf("%q with a locality that is not there: exit code %d: %s", use.before, code, got)
		}
		for prefix, want := range map[string]string{
			"zo":                 "zone=\n",
			"zone=":              "zone=a\nzone=b\n",
			"eu/":                "eu/a\neu/b\n",
			"zone=a,192.0.2.1":   "zone=a,192.0.2.1:80\n",
			"cluster=":           "cluster=web\n",
			"locality=elsewhere": "",
		} {
			stdout, _, _ := runMain(t, slices.Concat([]string{cobra.ShellCompRequestCmd}, use.before, []string{prefix})...)
			if got := stdout[:strings.LastIndex(stdout, ":")]; got != want {
				t.Errorf("%q completes %q to %q, want %q", use.before, prefix, got, want)
			}
		}
	}
}

func TestOutputsAreAlike(t *testing.T) {
	t.Parallel()
	s := serveOneAssignment(t)
	recording := filepath.Join(s.dir, "a.rec")
	runMain(t, "fetch", "xds://"+s.server, "--plaintext", "--transport=rest", "--record", recording)
	extensions := map[string]string{
		"text": ".txt", "table": ".txt", "json": ".json", "ndjson": ".ndjson", "yaml": ".yaml", "csv": ".csv", "markdown": ".md",
		"html": ".html", "sarif": ".sarif", "junit": ".xml", "pb": ".pb", "textpb": ".txtpb", "github": "", "gitlab": "",
	}
	times := regexp.MustCompile(`\d\d:\d\d:\d\d(\.\d+)?`)
	for _, cmd := range allCommands() {
		f := cmd.Flags().ShorthandLookup("o")
		if f == nil || f.Name == "output-file" { // that of a command that writes configuration
			continue
		}
		for _, format := range append([]string{"json"}, f.Annotations[flagset.ValuesAnnotation]...) {
			extension, ok := extensions[format]
			if !ok {
				t.Errorf("%s: no extension is listed for %s", cmd.Name(), format)
			}
			var args []string
			switch cmd.Name() {
			case "rules", "version":
				args = []string{cmd.Name()}
			case "replay":
				args = []string{"replay", recording}
			case "why": // it prints how long it watched, which varies on a busy machine
				args = []string{"why", "admin://" + s.admin, "--observe=0"}
			case "serve": // it does not end, and writes its file with the code of watch
				fresh := findSub(NewRoot(&console.Env{}), "serve")
				if err := fresh.Flags().Set(f.Name, "log"+extension); err != nil {
					t.Errorf("serve -o log%s: %v", extension, err)
				}
				continue
			default:
				args = s.reading(cmd, "admin://"+s.admin)
			}
			want, stderr, wantCode := runMain(t, append(args, "-o", format)...)
			if wantCode > exit.Findings {
				t.Errorf("%q -o %s: exit code %d: %s", args, format, wantCode, stderr)
			}
			file := filepath.Join(t.TempDir(), "out")
			spellings := map[string]string{format + "=" + file: file}
			if extension != "" {
				spellings[file+extension] = file + extension
			}
			for value, file := range spellings {
				for range 2 { // the second run replaces the file
					stdout, stderr, code := runMain(t, append(args, "-o", value)...)
					got, err := os.ReadFile(file)
					if err != nil || code != wantCode || stdout != "" || times.ReplaceAllString(string(got), "") != times.ReplaceAllString(want, "") {
						t.Errorf("%q -o %s: exit code %d, %v: %s%s\nwrote:\n%s\nwant:\n%s", args, value, code, err, stdout, stderr, got, want)
					}
				}
			}
		}
	}
}

func TestLikelyGuesses(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"init":                         "'edsctl create'",
		"explain web.yaml":             "'edsctl why'",
		"drain web.yaml --name web":    "'edsctl edit FILE drain SELECTOR...'",
		"validate --json":              "'-o json'",
		"watch --json":                 "'-o json'",
		"convert --json":               "'--to-format json'",
		"validate --strict":            "'--fail-on warning'",
		"validate --ignore port-zero":  "'--rule ID=off'",
		"diff --ignore x":              "'--accept'",
		"convert --to json":            "'--to-format' or '--to-shape'",
		"serve --port 18000":           "'--listen HOST:PORT'",
		"fetch --port 18000":           "'HOST:PORT'",
		"simulate --down zone=a":       "'--fail SELECTOR'",
		"simulate --unreachabel all":   "'--unreachable'",
		"simulate --overprovision 100": "'--overprovisioning-factor'",
	} {
		if _, stderr, code := runMain(t, strings.Fields(line)...); code != exit.Usage || !strings.Contains(stderr, want) {
			t.Errorf("%s: exit code %d, want %s in: %s", line, code, want, stderr)
		}
	}
	for _, cmd := range allCommands() {
		if _, stderr, _ := runMain(t, cmd.Name(), "--port"); strings.Contains(stderr, "--cert") {
			t.Errorf("%s --port: %s", cmd.Name(), stderr)
		}
	}
}
