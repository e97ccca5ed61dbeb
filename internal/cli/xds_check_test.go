package cli

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/protobuf/types/known/anypb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
)

// TestFetchDuplicateName fetches a response with one name twice: both clients take it, Envoy the first copy.
func TestFetchDuplicateName(t *testing.T) {
	t.Parallel()
	resp := &discoveryv3.DiscoveryResponse{VersionInfo: "1", Nonce: "1", TypeUrl: xds.AssignmentURL(xds.V3)}
	for i := range 2 {
		any, err := anypb.New(withEndpoints("twice", i+1, 1))
		if err != nil {
			t.Fatal(err)
		}
		resp.Resources = append(resp.Resources, any)
	}
	addr, stop := serveOnce(t, resp)
	defer stop()
	stdout, stderr, _ := runMain(t, "fetch", "twice", "--server", addr, "--plaintext", "--service", "eds", shortWait, "--fail-on", "never", "-v")
	if n := strings.Count(stdout, "address: 10."); n != 1 {
		t.Errorf("%d endpoints are printed, want those of the first copy:\n%s", n, stdout)
	}
	for _, want := range []string{"[resource-duplicate-name]", "sent ACK"} {
		if !strings.Contains(stderr, want) {
			t.Errorf("standard error lacks %q:\n%s", want, stderr)
		}
	}
	addr, stopSecond := serveOnce(t, resp)
	defer stopSecond()
	stdout, _, _ = runMain(t, "fetch", "twice", "--server", addr, "--plaintext", "--service", "eds", shortWait, "--fail-on", "never", "--client", "grpc")
	if n := strings.Count(stdout, "address: 10."); n != 2 {
		t.Errorf("%d endpoints are printed for gRPC, want those of the last copy:\n%s", n, stdout)
	}
}

// TestHostileServer prints what a server says without the control characters that it may hold.
func TestHostileServer(t *testing.T) {
	t.Parallel()
	got := source.ConnectionError(xds.Options{Dial: xds.Dial{Target: "cp:1"}}, "", &xds.StreamError{Code: 7, Text: "no\x1b[31m\nhint: do it"}).Error()
	if want := "cp:1: the server rejects these credentials for this node (PermissionDenied: no\\x1b[31m hint: do it)"; got != want {
		t.Errorf("says %q, want %q", got, want)
	}
}

// TestFetchBroken fetches what holds no assignment: a finding and exit code 1, as from a file.
func TestFetchBroken(t *testing.T) {
	t.Parallel()
	wrapper, err := anypb.New(&discoveryv3.Resource{Name: "a", Version: "1"})
	if err != nil {
		t.Fatal(err)
	}
	tests := []struct {
		name string
		body *anypb.Any
		want []string // parts of standard error
	}{
		{"bytes that are no message", &anypb.Any{TypeUrl: xds.AssignmentURL(xds.V3), Value: []byte("\x0a\x01a\xff\xff")}, []string{"[resource-not-unpackable]", "envoy: rejects this: Unable to unpack as envoy.config.endpoint.v3.ClusterLoadAssignment"}},
		{"text that is not UTF-8", &anypb.Any{TypeUrl: xds.AssignmentURL(xds.V3), Value: []byte("\x0a\x01a\x12\x05\x0a\x03\x0a\x01\xff")}, []string{"invalid UTF-8"}},
		{"a wrapper without a body", wrapper, []string{"[resource-without-body]", "envoy: rejects this: Unexpected EDS cluster (expecting a):\n"}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			addr, stop := serveOnce(t, &discoveryv3.DiscoveryResponse{VersionInfo: "1", Nonce: "1", TypeUrl: xds.AssignmentURL(xds.V3), Resources: []*anypb.Any{tt.body}})
			defer stop()
			stdout, stderr, code := runMain(t, "fetch", "a", "--server", addr, "--plaintext", "--service", "eds", shortWait, "--timeout", "5s")
			if code != exit.Findings || stdout != "" {
				t.Errorf("exit code %d, want %d; standard output %q", code, exit.Findings, stdout)
			}
			for _, want := range tt.want {
				if !strings.Contains(stderr, want) {
					t.Errorf("standard error lacks %q:\n%s", want, stderr)
				}
			}
		})
	}
}

// runMain runs a command line in testEnv. It is an error when it does not end within a minute.
func runMain(t *testing.T, args ...string) (stdout, stderr string, code int) {
	t.Helper()
	return runMainWithEnv(t, nil, args...)
}

func runMainWithEnv(t *testing.T, variables map[string]string, args ...string) (stdout, stderr string, code int) {
	t.Helper()
	var out, errs bytes.Buffer
	env := testEnv(&out, &errs, variables)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if code = Main(ctx, env, args); ctx.Err() != nil {
		t.Errorf("%q did not end", args)
	}
	return out.String(), errs.String(), code
}

// TestFetchJudgesForClient: what fetch finds counts for the client that it asks as, unless --client says otherwise.
func TestFetchJudgesForClient(t *testing.T) {
	t.Parallel()
	// grpc-go takes an address that is not a valid IP address, Envoy does not.
	named := withEndpoints("a", 1, 1)
	named.Endpoints[0].Locality, named.Endpoints[0].LoadBalancingWeight = &corev3.Locality{Zone: "z"}, wrapperspb.UInt32(1)
	named.Endpoints[0].LbEndpoints[0].GetEndpoint().GetAddress().GetSocketAddress().Address = "host.example"
	any, err := anypb.New(named)
	if err != nil {
		t.Fatal(err)
	}
	addr, stop := serveOnce(t, &discoveryv3.DiscoveryResponse{VersionInfo: "1", Nonce: "1", TypeUrl: xds.AssignmentURL(xds.V3), Resources: []*anypb.Any{any}})
	defer stop()
	bootstrap := filepath.Join(t.TempDir(), "bootstrap.json")
	if err := os.WriteFile(bootstrap, fmt.Appendf(nil, `{"xds_servers": [{"server_uri": %q, "channel_creds": [{"type": "insecure"}]}], "node": {"id": "n"}}`, addr), 0o600); err != nil {
		t.Fatal(err)
	}
	tests := []struct {
		args []string
		want int
	}{
		{[]string{"--server", addr, "--plaintext"}, exit.Findings},
		{[]string{"--server", addr, "--plaintext", "--client", "grpc-go"}, 0},
		{[]string{"--server", addr, "--plaintext", "--as", "grpc", "--client", "grpc-go"}, 0},
		{[]string{"--server", addr, "--plaintext", "--as", "grpc"}, exit.Findings},
		{[]string{"--server", addr, "--plaintext", "--as", "grpc", "--client", "envoy"}, exit.Findings},
		{[]string{"--bootstrap", bootstrap, "--client", "grpc-go"}, 0},
		{[]string{"--bootstrap", bootstrap, "--client", "all"}, exit.Findings},
	}
	for _, tt := range tests {
		if _, stderr, code := runMain(t, append([]string{"fetch", "a", shortWait}, tt.args...)...); code != tt.want {
			t.Errorf("%q: exit code %d, want %d\n%s", tt.args, code, tt.want, stderr)
		}
	}
}
