//go:build e2e

package e2e

import (
	"context"
	"math"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/peer"
	grpcxds "google.golang.org/grpc/xds"
)

func TestGuideServesAGRPCClient(t *testing.T) {
	r := newRig(t)
	text, err := os.ReadFile(installed(t, "docs/guide/grpc.md"))
	r.must(err)
	server, zoneA, zoneB := loopback(freePort(t)), loopback(grpcBackend(t)), loopback(grpcBackend(t))
	page := strings.NewReplacer("127.0.0.1:18000", server, "127.0.0.1:8081", zoneA, "127.0.0.1:8082", zoneB).Replace(string(text))

	files := map[string]string{}
	for _, block := range regexp.MustCompile("title=(.+)\n([^`]+)").FindAllStringSubmatch(page, -1) {
		files[block[1]] = block[2]
		r.write(block[1], block[2])
	}

	var serving *process
	for line := range strings.Lines(page) {
		switch command, isCommand := strings.CutPrefix(line, "$ "); {
		case !isCommand:
		case strings.HasPrefix(command, "edsctl serve"):
			cmd := exec.Command(edsctlPath(t), append(strings.Fields(command)[1:], "--listen", server)...)
			cmd.Dir = r.vars["DIR"]
			serving = start(t, cmd)
			serving.waitFor(t, "serving")
		default:
			r.runIn(command)
		}
	}
	serving.waitFor(t, "updated")

	const calls = 4000
	answers := countAnswers(t, files["grpc.json"], calls)
	if share := float64(answers[zoneB]) / calls; math.Abs(share-0.4) > 0.05 {
		t.Errorf("zone b answered %.3f of the calls, want 0.4: %v", share, answers)
	}
}

// countAnswers calls the guide's target, and counts the answers of each backend. Every call must succeed.
func countAnswers(t *testing.T, bootstrap string, calls int) map[string]int {
	t.Helper()
	resolver, err := grpcxds.NewXDSResolverWithConfigForTesting([]byte(bootstrap))
	if err != nil {
		t.Fatal(err)
	}
	conn, err := grpc.NewClient("xds:///"+grpcTarget, grpc.WithResolvers(resolver), grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()

	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	answers := map[string]int{}
	for range calls {
		var backend peer.Peer
		if _, err := healthpb.NewHealthClient(conn).Check(ctx, &healthpb.HealthCheckRequest{}, grpc.Peer(&backend)); err != nil {
			t.Fatal(err)
		}
		answers[backend.Addr.String()]++
	}
	return answers
}
