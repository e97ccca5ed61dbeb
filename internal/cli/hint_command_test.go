package cli

import (
	"context"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/command/validate"
)

func TestRerunKeepsFlagsWithoutSecrets(t *testing.T) {
	t.Parallel()
	cmd := validate.NewCommand(console.NewProcess(&console.Env{}))
	args := "--fix --plaintext=false -H x-id:hunter2x --var DB_PASSWORD=hunter2x --var PORT=80 --server https://me:hunter2x@cp --name a --timeout 1s"
	if err := cmd.ParseFlags(strings.Fields(args)); err != nil {
		t.Fatal(err)
	}

	const want = "edsctl validate 'a b' --fix --header 'x-id: ...' --plaintext=false --server 'https://***@cp' --var DB_PASSWORD=... --var PORT=80 --timeout 1m"
	if got := flagset.Rerun(cmd, "a b").Without("name").With("timeout", "1m").String(); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func refusingREST(t *testing.T, code int) []string {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(code) }))
	t.Cleanup(server.Close)
	return []string{"xds://" + server.Listener.Addr().String(), "--transport=rest", "--plaintext"}
}

func refusingGRPC(t *testing.T, code codes.Code) []string {
	t.Helper()
	refuseCalls := grpc.UnaryInterceptor(func(context.Context, any, *grpc.UnaryServerInfo, grpc.UnaryHandler) (any, error) {
		return nil, status.Error(code, "refused")
	})
	refuseStreams := grpc.StreamInterceptor(func(any, grpc.ServerStream, *grpc.StreamServerInfo, grpc.StreamHandler) error {
		return status.Error(code, "refused")
	})
	return []string{"xds://" + shopResources(socketListener).atAddress(t, ordinaryADS, refuseCalls, refuseStreams), "--plaintext"}
}

func TestFetchAndWatchExplainRefusals(t *testing.T) {
	t.Parallel()
	secure, trust, _ := serveHTTPS(t, http.NotFound)
	for name, tt := range map[string]struct {
		server         []string
		want, unwanted string
	}{
		"credentials":   {refusingREST(t, http.StatusUnauthorized), "--bearer-token-file", "--node-id"},
		"default node":  {refusingREST(t, http.StatusNotFound), "--transport rest --plaintext --bootstrap FILE", "--authority"},
		"own node":      {append(refusingREST(t, http.StatusNotFound), "--node-id=edge"), "HTTP status 404", "--bootstrap"},
		"stream":        {refusingGRPC(t, codes.NotFound), "--node-id", "--authority"},
		"unimplemented": {refusingGRPC(t, codes.Unimplemented), "--authority", "--node-id"},
		"plaintext":     {refusingGRPC(t, codes.Unauthenticated), "--bearer-token-file", "--cert"},
		"TLS":           {[]string{"xds://" + secure, "--transport=rest", trust, "-H", "x-id: hunter2x"}, secure + " web --cacert ", "hunter2x"},
	} {
		check := func(t *testing.T, output string) {
			t.Helper()
			if out := withoutSlowAnswerNotes(output); strings.Count(out, tt.want) != 1 || strings.Contains(out, tt.unwanted) {
				t.Errorf("want %q once, and no %q:\n%s", tt.want, tt.unwanted, out)
			}
		}
		t.Run(name+"/fetch", func(t *testing.T) {
			t.Parallel()
			stdout, stderr, _ := runMain(t, append([]string{"fetch", "--name=web"}, tt.server...)...)
			check(t, stdout+stderr)
		})
		t.Run(name+"/watch", func(t *testing.T) {
			t.Parallel()
			const forRetries = 2 * time.Second // which must not repeat the hint
			output, _ := runUntil(t, regexp.QuoteMeta(tt.want), forRetries, append([]string{"watch", "--name=web"}, tt.server...)...)
			check(t, output)
		})
	}
}

func TestHintForBrokenFileKeepsItsVariables(t *testing.T) {
	t.Parallel()
	file := saveIn(t, t.TempDir(), "eds.yaml", "cluster_name: ${NAME}\nendpoints: [\n")
	expectRun(t, exit.Failure, `edsctl validate \S+ --var NAME=web'`, "simulate", file, "--var", "NAME=web", "--explain")
}
