package cli

import (
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"strings"
	"testing"

	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"github.com/envoyproxy/go-control-plane/pkg/server/v3"
	"golang.org/x/sys/unix"
	"google.golang.org/grpc"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
)

// isolate reports whether the test runs in a network namespace of its own. If not, it runs the test again in one.
func isolate(t *testing.T) bool {
	t.Helper()
	const marker = "IN_OWN_NETWORK"
	if os.Getenv(marker) != "" {
		return true
	}

	unshare := func(args ...string) *exec.Cmd {
		return exec.CommandContext(t.Context(), "unshare", append([]string{"--map-root-user", "--net"}, args...)...)
	}
	if out, err := unshare("ip", "link", "add", "type", "veth").CombinedOutput(); err != nil {
		t.Skipf("cannot connect two network namespaces: %v: %s", err, out)
	}
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := unshare(program, "-test.v", "-test.run=^"+t.Name()+"$")
	cmd.Env = []string{marker + "=1", "PATH=" + os.Getenv("PATH")} // without any web proxy
	if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), "--- PASS: "+t.Name()) {
		t.Errorf("%v:\n%s", err, out)
	}
	return false
}

// listenOnOtherHost returns a socket in a new network namespace, which is wired to that of the test.
func listenOnOtherHost(t *testing.T) net.Listener {
	t.Helper()
	here, err := os.Open("/proc/thread-self/ns/net")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = here.Close() }()
	ip := func(commands string) error {
		cmd := exec.CommandContext(t.Context(), "ip", "-batch", "-")
		cmd.Stdin, cmd.ExtraFiles = strings.NewReader(commands), []*os.File{here}
		if out, err := cmd.CombinedOutput(); err != nil {
			return fmt.Errorf("ip: %w: %s", err, out)
		}
		return nil
	}

	runtime.LockOSThread() // a namespace belongs to a thread, and to the processes and sockets that it makes
	if err := unix.Unshare(unix.CLONE_NEWNET); err != nil {
		t.Fatal(err)
	}
	wireErr := ip("link add name far type veth peer name near netns /proc/self/fd/3\naddress add 192.0.2.2/24 dev far\nlink set far up\n")
	socket, err := net.Listen("tcp", "192.0.2.2:18000")
	if err := errors.Join(wireErr, err, unix.Setns(int(here.Fd()), unix.CLONE_NEWNET)); err != nil {
		t.Fatal(err)
	}
	runtime.UnlockOSThread()

	if err := ip("link set lo up\naddress add 192.0.2.1/24 dev near\nlink set near up\n"); err != nil {
		t.Fatal(err)
	}
	return socket
}

func TestWhatAnotherHostGetsOfAProxysMetadata(t *testing.T) {
	t.Parallel()
	if !isolate(t) {
		return
	}

	socket, seen := listenOnOtherHost(t), new(traffic)
	rpc := grpc.NewServer(seen.ofMessages(), grpc.WaitForHandlers(true))
	discoveryv3.RegisterAggregatedDiscoveryServiceServer(rpc, server.NewServer(t.Context(), snapshotsFor(t, "edge-7"), nil))
	go func() { _ = rpc.Serve(socket) }() // Stop ends it
	t.Cleanup(rpc.Stop)

	// A request can arrive after its command has ended, so each run has values of its own, with its number in place of the #.
	const (
		elsewhere = "xds.example:18000"
		known     = `"role": "known-#", "zone": "place-#"`
		unknown   = known + `, "pw": "short-#", "pin": 4242#`
	)
	type expectation struct {
		what, value string
		isSent      bool
	}
	var expected []expectation
	run := 10
	far := socket.Addr().String()
	values := map[string]string{"known": "known-#", "place": "place-#", "short": "short-#", "pin": "4242#", "token": "secret-#"}
	for name, c := range map[string]struct{ metadata, own, flags, sent, says string }{
		"known keys":         {metadata: known + `, "auth_token": "secret-#"`, own: elsewhere, sent: "known place"},
		"unknown keys":       {metadata: unknown, own: elsewhere, says: `"pin", "pw" may be secret.* add --authority ` + elsewhere},
		"its own server":     {metadata: unknown, own: far, sent: "known place short pin"},
		"a declared forward": {metadata: unknown, own: elsewhere, flags: "--authority=" + elsewhere, sent: "known place short pin"},
		"an Istio node":      {metadata: unknown + `, "ISTIO_VERSION": "1.31.0"`, own: elsewhere, sent: "known place", says: `without its metadata "pin", "pw"`},
	} {
		for _, command := range []string{"diff DUMP SERVER", "validate PROXY SERVER", "why DUMP SERVER", "status PROXY --against SERVER"} {
			run++
			numbered := strings.NewReplacer("#", strconv.Itoa(run)).Replace
			node := envoyNode("edge-7", envoyapi.NewestEnvoy, numbered(c.metadata))
			proxy, dump := envoyWithBootstrap(t, bootstrapAt(node, c.own, "192.0.2.1:80"), node)
			line := strings.NewReplacer("PROXY", "admin://"+proxy, "DUMP", dump, "SERVER", "xds://"+far).Replace(command + " --plaintext " + c.flags)

			stdout, stderr, code := runMain(t, strings.Fields(line)...)
			for word, value := range values {
				expected = append(expected, expectation{name + ", " + command, numbered(value), strings.Contains(c.sent, word)})
			}
			if (code == exit.Usage) != (c.sent == "") || code > exit.Usage || !matchesUnwrapped(c.says, stdout+stderr) {
				t.Errorf("%s, %s: exit code %d, want %q in:\n%s%s", name, command, code, c.says, stdout, stderr)
			}
		}
	}

	rpc.Stop()
	for _, e := range expected {
		if wasSent := strings.Contains(seen.text(), e.value); wasSent != e.isSent {
			t.Errorf("%s: the value %q was sent: %v", e.what, e.value, wasSent)
		}
	}
}
