package cli

import (
	"encoding/json"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"
	"google.golang.org/protobuf/encoding/protojson"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/dev/testcache"
)

// plantedFacts are the reasons for what was done to the Envoys (1.40.2) whose pages are in testdata/proxies.
var plantedFacts = map[string][]string{
	"healthy":      nil,
	"drained":      {"listeners_stopped:"},
	"expired":      {"expired:web", "cluster_missing:db"},
	"initializing": {"disconnected:first", "initializing:", "not_received:first", "not_received:CDS", "not_received:LDS", "warming:first"},
	"rejected":     {"rejected:web", "rejected:bad"},
	"unparsable":   {"file_unparsable:web"},
	"usedonly":     {"disconnected:web", "not_received:web"},
	"warming":      {"disconnected:fresh", "disconnected:late", "not_received:late", "warming:fresh", "warming:waiting"},
}

// reported is a code in the output of a command, with a text that names its subject.
type reported struct{ code, about string }

// TestCommandsAgreeOnFacts gives every saved proxy in testdata to validate, status and why. It also has fetch and watch read
// the proxies with planted facts, and all five commands read a gRPC client.
func TestCommandsAgreeOnFacts(t *testing.T) {
	t.Parallel()
	proxies := savedProxies(t)
	for name := range plantedFacts {
		if proxies["proxies/"+name+".clusters.txt"] == nil {
			t.Errorf("the proxy %s was not found", name)
		}
	}
	t.Run("fetch and watch", checkLiveEnvoys)
	t.Run("gRPC", checkGRPCClients)
	t.Run("with a name", checkNamedReadings)
	t.Run("UNKNOWN listener", checkUnknownListener)

	var refused atomic.Int64
	t.Cleanup(func() {
		if n := int(refused.Load()); n > len(proxies)/4 {
			t.Errorf("only %d of %d proxies were checked", len(proxies)-n, len(proxies))
		}
	})
	for name, pages := range proxies {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			reasons := statusReasons(t, pages)
			if base, ok := strings.CutPrefix(name, "proxies/"); ok {
				checkPlanted(t, reasons, plantedFacts[strings.TrimSuffix(base, ".clusters.txt")])
			}
			if slices.ContainsFunc(reasons, func(r reported) bool { return r.code == "unreachable" }) {
				refused.Add(1)
				t.Skip("status refuses pages that show no endpoints")
			}
			checkAgreement(t, reasons, "validate", validateRules(t, pages), func(n admindump.Names) string { return n.Rule })
			checkAgreement(t, reasons, "why", whyCauses(t, pages), func(n admindump.Names) string { return n.Cause })
		})
	}
}

func TestLiveAndSavedPagesShowTheSameFacts(t *testing.T) {
	t.Parallel()
	for name := range plantedFacts {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			base := filepath.Join(testcache.Copy(t, "../../testdata/proxies"), name)
			saved := []string{base + ".dump.json", base + ".clusters.txt", base + ".stats.txt"}
			live := []string{"admin://" + servePages(t, saved[0], saved[1], saved[2])}
			for command, run := range map[string]func(*testing.T, []string) []reported{
				"status": statusReasons, "validate": validateRules, "why": whyCauses,
			} {
				got := run(t, live)
				want := run(t, saved)
				for _, r := range slices.Concat(got, want) {
					if slices.Contains(got, r) != slices.Contains(want, r) {
						t.Errorf("%s reports %v for only one of them; live: %v", command, r, slices.Contains(got, r))
					}
				}
			}
		})
	}
}

// servePages answers like an admin interface, and returns its address.
func servePages(t *testing.T, dump, hosts, stats string) string {
	t.Helper()
	pages := map[string][]byte{}
	for page, path := range map[string]string{"/config_dump": dump, "/clusters": hosts, "/stats": stats} {
		data, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		pages[page] = data
	}
	report, err := admindump.Clusters(pages["/clusters"])
	if err != nil {
		t.Fatal(err)
	}
	pages["/clusters"] = []byte(protojson.MarshalOptions{UseProtoNames: true}.Format(report.Clusters))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = w.Write(pages[r.URL.Path])
	}))
	t.Cleanup(server.Close)
	return server.Listener.Addr().String()
}

func checkPlanted(t *testing.T, reasons []reported, want []string) {
	t.Helper()
	var got []string
	for _, r := range reasons {
		if r.code != "not_compared" {
			got = append(got, r.code+":"+r.about)
		}
	}
	if !slices.Equal(slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(want))) {
		t.Errorf("status reports %q, want %q", got, want)
	}
}

// checkAgreement compares the reasons of status with the output of another command, in both directions.
func checkAgreement(t *testing.T, reasons []reported, command string, output []reported, nameOf func(admindump.Names) string) {
	t.Helper()
	codesFor := map[string][]string{}
	for code := admindump.Code(0); code.Names().Reason != ""; code++ {
		if name := nameOf(code.Names()); name != "" {
			codesFor[code.Names().Reason] = append(codesFor[code.Names().Reason], name)
		}
	}
	// A rejection stands for the resource that it kept from arriving.
	covers := map[string]string{"rejected": "not_received", "file_unparsable": "not_received"}
	for _, r := range reasons {
		same := func(o reported) bool {
			return slices.Contains(codesFor[r.code], o.code) && strings.Contains(o.about, r.about)
		}
		if len(codesFor[r.code]) > 0 && !slices.ContainsFunc(output, same) {
			t.Errorf("%s misses %v, which status reports; it has %v", command, r, output)
		}
	}
	for _, o := range output {
		isFact := false
		for _, codes := range codesFor {
			isFact = isFact || slices.Contains(codes, o.code)
		}
		same := func(r reported) bool {
			return slices.Contains(slices.Concat(codesFor[r.code], codesFor[covers[r.code]]), o.code) && strings.Contains(o.about, r.about)
		}
		if isFact && !slices.ContainsFunc(reasons, same) {
			t.Errorf("status misses %v, which %s reports; it has %v", o, command, reasons)
		}
	}
}

func statusReasons(t *testing.T, pages []string) []reported {
	var report struct {
		Proxies []struct {
			Reasons []struct{ Code, Subject string }
		}
	}
	runForJSON(t, "status", pages, &report)
	var out []reported
	for _, p := range report.Proxies {
		for _, r := range p.Reasons {
			out = append(out, reported{r.Code, r.Subject})
		}
	}
	return out
}

func validateRules(t *testing.T, pages []string) []reported {
	var report struct {
		Findings []struct{ Rule, Resource, Message string }
	}
	runForJSON(t, "validate", pages, &report)
	var out []reported
	for _, f := range report.Findings {
		out = append(out, reported{f.Rule, f.Resource + ": " + f.Message})
	}
	return out
}

func whyCauses(t *testing.T, pages []string) []reported {
	var report struct {
		Causes []struct{ Code, Subject, Effect string }
	}
	runForJSON(t, "why", pages, &report)
	var out []reported
	for _, c := range report.Causes {
		isMirror := c.Code == "cluster-missing" && c.Effect == "warning" // it does not change the state of a proxy
		if !isMirror {
			out = append(out, reported{c.Code, c.Subject})
		}
	}
	return out
}

func runForJSON(t *testing.T, command string, pages []string, report any) {
	t.Helper()
	stdout, stderr, _ := runMain(t, slices.Concat([]string{command, "-o", "json"}, pages)...)
	if err := json.Unmarshal([]byte(stdout), report); err != nil {
		t.Fatalf("edsctl %s: %v\n%s", command, err, stderr)
	}
}

// isPage reports whether a file is named after an admin page and holds one that is not empty.
func isPage(path string, data []byte) bool {
	if _, err := admindump.Split(data); err == nil {
		return admindump.MayBe(path, admindump.ConfigDump)
	}
	if hosts, err := admindump.Clusters(data); err == nil {
		return admindump.MayBe(path, admindump.HostList) && len(hosts.GetClusterStatuses()) > 0
	}
	return admindump.MayBe(path, admindump.Statistics) && admindump.IsStats(data)
}

// savedProxies returns the pages of each proxy in testdata and in its scripts, by the name of the first.
func savedProxies(t *testing.T) map[string][]string {
	t.Helper()
	root := testcache.Copy(t, "../../testdata") + "/"
	var names, paths []string
	add := func(name, path string, data []byte) {
		if isPage(path, data) {
			names = append(names, strings.TrimPrefix(filepath.ToSlash(name), root))
			paths = append(paths, path)
		}
	}
	err := filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		data, err := os.ReadFile(path)
		if err != nil || filepath.Ext(path) != ".txtar" {
			add(path, path, data)
			return err
		}
		archive := txtar.Parse(data)
		dir := t.TempDir()
		for _, f := range archive.Files {
			add(filepath.Join(path, f.Name), filepath.Join(dir, f.Name), f.Data)
		}
		if len(paths) == 0 || !strings.HasPrefix(paths[len(paths)-1], dir) {
			return nil
		}
		return txtar.Write(archive, dir)
	})
	if err != nil {
		t.Fatal(err)
	}
	proxies := map[string][]string{}
	for _, group := range admindump.Group(paths) {
		if len(group) == 1 && group[0].Page == admindump.Statistics { // only why reads these alone
			continue
		}
		name := names[group[0].Index]
		for _, page := range group {
			proxies[name] = append(proxies[name], paths[page.Index])
		}
	}
	return proxies
}
