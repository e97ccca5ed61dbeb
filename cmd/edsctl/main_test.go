package main

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/edsctl/edsctl/internal/dev/testcache"
)

// workerName is the name under which the test binary serves the runs of workerClient.
const workerName = "edsctl-worker"

const workerClient = "../../internal/dev/testworker/client"

// withWorkers starts the workers before the tests, and after testscript has put the test binary on PATH.
type withWorkers struct{ tests *testing.M }

// longClusterWait keeps a busy machine from being taken for a server without clusters or listeners.
const longClusterWait = "EDSCTL_CLUSTER_WAIT=10s"

func TestMain(m *testing.M) {
	if os.Args[0] == workerName {
		workerMain()
	}
	testscript.Main(withWorkers{m}, map[string]func(){"edsctl": func() { os.Exit(runWithFlagCheck()) }})
}

// TestScripts runs testdata/script/<command>_<behaviour>.txtar. UPDATE=1 rewrites what they compare with.
func TestScripts(t *testing.T) {
	testcache.DependOn(t, workerClient)
	examples, err := filepath.Abs("../../testdata/example")
	if err != nil {
		t.Fatal(err)
	}
	testscript.Run(t, testscript.Params{
		Dir:                 "../../testdata/script",
		UpdateScripts:       os.Getenv("UPDATE") != "",
		RequireExplicitExec: true,
		RequireUniqueNames:  true,
		Cmds:                map[string]func(*testscript.TestScript, bool, []string){"status": status, "admin": admin, "loadenv": loadenv, "round": round, "webproxy": webproxy},
		Setup: func(env *testscript.Env) error {
			env.Setenv("XDG_CONFIG_HOME", env.WorkDir+"/.config")
			env.Setenv("NO_COLOR", "")
			env.Setenv("EXAMPLES", examples)
			env.Vars = append(env.Vars, longClusterWait)
			failOnForeignFlags(env, t.TempDir())
			return nil
		},
	})
}

// admin starts what answers like the admin interface of the recorded Envoy of testdata/vectors/envoy-xds/admin, and puts
// its address into the variable ADMIN. An argument names another directory with the same files.
func admin(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) > 1 {
		ts.Fatalf("usage: admin [DIR]")
	}
	dir := "../../testdata/vectors/envoy-xds/admin"
	if len(args) == 1 {
		dir = ts.MkAbs(args[0])
	}
	answers := map[string][]byte{}
	for request, file := range map[string]string{"/config_dump?include_eds": "config_dump_include_eds.json", "/clusters?format=json": "clusters.json"} {
		data, err := os.ReadFile(dir + "/" + file)
		ts.Check(err)
		answers[request] = data
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		data, ok := answers[r.URL.RequestURI()]
		if !ok {
			http.NotFound(w, r)
			return
		}
		_, _ = w.Write(data) // a client that went away is its own test's failure
	}))
	ts.Defer(server.Close)
	ts.Setenv("ADMIN", strings.TrimPrefix(server.URL, "http://"))
}

// webproxy starts a web proxy that answers every request with a status, or is down if that is 0, and sets the variables for it.
func webproxy(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: webproxy STATUS")
	}
	code, err := strconv.Atoi(args[0])
	ts.Check(err)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(code) }))
	ts.Defer(server.Close)
	if code == 0 {
		server.Close()
	}
	url := "http://user:marmalade@" + server.Listener.Addr().String()
	ts.Setenv("HTTP_PROXY", url)
	ts.Setenv("HTTPS_PROXY", url)
	ts.Setenv("WEBPROXY", server.Listener.Addr().String())
}

// loadenv sets the variables that a file has as NAME=VALUE, one a line.
func loadenv(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: loadenv FILE")
	}
	for line := range strings.Lines(ts.ReadFile(args[0])) {
		name, value, ok := strings.Cut(strings.TrimSuffix(line, "\n"), "=")
		if !ok {
			ts.Fatalf("%s: %q is not NAME=VALUE", args[0], line)
		}
		ts.Setenv(name, value)
	}
}

// status runs a program and compares its exit code: status 2 edsctl validate.
func status(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: status CODE PROGRAM [ARG]...")
	}
	want, err := strconv.Atoi(args[0])
	ts.Check(err)
	err = ts.Exec(args[1], args[2:]...)
	var exit *exec.ExitError
	got := 0
	switch {
	case errors.As(err, &exit):
		got = exit.ExitCode()
	case err != nil:
		ts.Fatalf("%v", err)
	}
	if got != want {
		ts.Fatalf("exit code %d, want %d", got, want)
	}
}
