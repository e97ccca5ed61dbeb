package document

import (
	"bufio"
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/edsctl/edsctl/internal/dev/envoyrun"
)

// TestEnvoyMutants gives -envoy-random distinct mutated documents, and as many random texts, to a running Envoy. It
// compares the error, or the tree that Envoy logs when the root is a list.
func TestEnvoyMutants(t *testing.T) {
	if *envoyPath == "" {
		t.Skip("no -envoy")
	}
	rnd := rand.New(rand.NewPCG(*envoySeed, 0))
	envoy := startWatchingEnvoy(t)
	seen := map[string]bool{}
	var errs, trees int
	for len(seen) < 2**envoyRandom {
		generate := mutant
		if len(seen) >= *envoyRandom {
			generate = randomText
		}
		text := generate(rnd)
		if seen[string(text)] {
			continue
		}
		seen[string(text)] = true
		r := newRecording(text, envoy.load(t, text))
		if slices.Contains(text, 0) {
			r.JSON = "" // known difference: Envoy keeps one byte of white space after a plain scalar that ends in a NUL escape
		}
		compareWithEnvoy(t, r)
		if r.Error != "" {
			errs++
		} else if r.JSON != "" {
			trees++
		}
		if r.Error == "crash" {
			envoy = startWatchingEnvoy(t)
		}
	}
	t.Logf("%d texts: compared %d errors and %d trees; for the rest, only that they parse", len(seen), errs, trees)
}

// watchingEnvoy is an Envoy without sockets that reloads one EDS file.
type watchingEnvoy struct {
	path string
	log  *bufio.Reader
}

// recordEnd ends each log record, because messages can contain newlines.
const recordEnd = "\x1e"

func startWatchingEnvoy(t *testing.T) *watchingEnvoy {
	t.Helper()
	e := &watchingEnvoy{path: filepath.Join(t.TempDir(), "eds.yaml")}
	e.replace(t, []byte("{}"))
	bootstrap := fmt.Sprintf(`{node: {id: a, cluster: a}, static_resources: {clusters: [
		{name: a, type: EDS, eds_cluster_config: {eds_config: {path_config_source: {path: %q}}}}]}}`, e.path)
	ctx, stop := context.WithTimeout(t.Context(), 5*time.Minute)
	t.Cleanup(stop)
	cmd := envoyrun.Command(ctx, *envoyPath, "--config-yaml", bootstrap,
		"--component-log-level", "config:debug", "--log-format", "%v"+recordEnd)
	stderr, err := cmd.StderrPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // the end of the test's context has killed it
	e.log = bufio.NewReader(stderr)
	if _, ok := e.await("starting main dispatch loop"); !ok {
		t.Fatal("Envoy did not start")
	}
	return e
}

func (e *watchingEnvoy) replace(t *testing.T, text []byte) {
	t.Helper()
	if err := os.WriteFile(e.path+".next", text, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(e.path+".next", e.path); err != nil {
		t.Fatal(err)
	}
}

// await returns the rest of the next log record that has a prefix, or false when Envoy exits.
func (e *watchingEnvoy) await(prefix string) (string, bool) {
	for {
		record, err := e.log.ReadString(recordEnd[0])
		if err != nil {
			return "", false
		}
		if rest, ok := strings.CutPrefix(strings.Trim(record, "\n"+recordEnd), prefix); ok {
			return rest, true
		}
	}
}

// load returns why Envoy cannot read a text, "crash", or "" if it can.
func (e *watchingEnvoy) load(t *testing.T, text []byte) string {
	t.Helper()
	e.replace(t, text)
	outcome, ok := e.await("Filesystem config update ")
	if !ok {
		return "crash"
	}
	_, reason, _ := strings.Cut(outcome, "failure: in "+e.path+", ")
	return reason
}
