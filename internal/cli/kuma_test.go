package cli

import (
	"errors"
	"strings"
	"sync/atomic"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/traffic/served"
)

const kumaNode = `{id: edsctl, cluster: edge, metadata: {dataplane.proxyType: dataplane, dataplane.resource: '{"name": "edsctl"}'}}`

// Kuma's refusals.
var (
	errNodeInUse       = errors.New("there is already an active stream from this node, try again later")
	errUnreadableToken = errors.New("authentication failed: could not parse token")
)

// loggedStream records the requests of a stream.
type loggedStream struct {
	grpc.ServerStream
	requests *traffic
}

func (s loggedStream) RecvMsg(m any) error {
	err := s.ServerStream.RecvMsg(m)
	s.requests.add(prototext.Format(m.(proto.Message)), nil)
	return err
}

func (tr *traffic) ofMessages() grpc.ServerOption {
	return grpc.ChainStreamInterceptor(func(server any, stream grpc.ServerStream, _ *grpc.StreamServerInfo, handle grpc.StreamHandler) error {
		return handle(server, loggedStream{stream, tr})
	})
}

// refuseStreams ends each stream for whose number, counted from 1, refusal returns an error.
func refuseStreams(refusal func(n int32) error) grpc.ServerOption {
	var streams atomic.Int32
	return grpc.StreamInterceptor(func(server any, stream grpc.ServerStream, _ *grpc.StreamServerInfo, handle grpc.StreamHandler) error {
		if err := refusal(streams.Add(1)); err != nil {
			return err
		}
		return handle(server, stream)
	})
}

func kumaBootstrapFor(t *testing.T, server string) string {
	t.Helper()
	return editBootstrap(t, bootstrapFor(t, server, ""), "{id: edsctl, cluster: edge}", kumaNode)
}

func TestNoCommandRegistersADataplane(t *testing.T) {
	t.Parallel()
	resources := shopResources(socketListener)
	dump := dumpWithNode(t, kumaNode)
	token := saveIn(t, t.TempDir(), "token", "t0ken")

	for line, code := range map[string]int{
		"fetch SERVER BOOTSTRAP":                                 exit.OK,
		"watch SERVER BOOTSTRAP --max-updates=1 --allow-lockout": exit.OK,
		"validate SERVER BOOTSTRAP":                              exit.OK,
		"diff SERVER SERVER BOOTSTRAP":                           exit.OK,
		"status DUMP --against SERVER --allow-lockout":           exit.Findings,
		"why DUMP SERVER --allow-lockout":                        exit.Findings,
	} {
		t.Run(strings.Fields(line)[0], func(t *testing.T) {
			t.Parallel()
			seen := new(traffic)
			server := serveSnapshot(t, resources.asSnapshot(t), ordinaryADS, seen.ofStreams(), seen.ofMessages())
			args := strings.NewReplacer("SERVER", server, "BOOTSTRAP", kumaBootstrapFor(t, server), "DUMP", dump).Replace(line)

			expectRun(t, code, "dataplane.resource is not sent", append(strings.Fields(args), "--plaintext", "--bearer-token-file", token)...)
			if seen.count("dataplane.resource") > 0 || seen.count("dataplane.proxyType") == 0 {
				t.Errorf("want the node's metadata without its Dataplane: %q", seen.lines)
			}
			if seen.count("Bearer") > 0 || seen.count("t0ken") == 0 {
				t.Errorf("want the token without Bearer: %q", seen.lines)
			}
		})
	}
}

func TestCopyOfKumaProxyIsGuarded(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct{ node, flag string }{
		"its Dataplane":  {kumaNode, "--with-clusters"},
		"only its token": {"{id: edsctl, cluster: edge, metadata: {dataplane.token: t0ken}}", "--with-listeners"},
		"only a flag":    {"{id: edsctl, cluster: edge}", "--with-clusters --as=kuma"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := shopResources(socketListener).asServer(t, ordinaryADS)
			bootstrap := editBootstrap(t, bootstrapFor(t, server, ""), "{id: edsctl, cluster: edge}", tt.node)
			text := expectRun(t, exit.OK, "dataplane.proxyType", append(strings.Fields("fetch "+tt.flag), bootstrap)...)
			if strings.Count(text, "dataplane.") != 1 {
				t.Errorf("the copy has other metadata:\n%s", text)
			}

			saved := saveIn(t, t.TempDir(), "saved.yaml", text)
			expectRun(t, exit.Usage, "--allow-lockout", "status", saved, "--against", server, "--plaintext")
			expectRun(t, exit.Usage, "--allow-lockout", "why", saved, server, "--plaintext")
		})
	}
}

func TestUnreadableTokenLeadsToItsFlag(t *testing.T) {
	t.Parallel()
	server := cartAndSearch().atAddress(t, ordinaryADS, refuseStreams(func(int32) error { return errUnreadableToken }))
	expectRun(t, exit.Failure, "hint: add --as kuma, and give .* --bearer-token-file$", "fetch", server)
	expectRun(t, exit.Failure, "hint: give .* --bearer-token-file$", "fetch", server, "--as=kuma", "--node-id=default.web")
}

func TestAnotherServerIsNotTakenForKuma(t *testing.T) {
	t.Parallel()
	refusal := status.Error(codes.Unauthenticated, "could not parse token")
	server := cartAndSearch().atAddress(t, ordinaryADS, refuseStreams(func(int32) error { return refusal }))
	expectRun(t, exit.Failure, "the server requires credentials", "fetch", server)
}

func TestSimilarMetadataKeepsBearer(t *testing.T) {
	t.Parallel()
	seen := new(traffic)
	server := serveSnapshot(t, shopResources(socketListener).asSnapshot(t), ordinaryADS, seen.ofStreams(), seen.ofMessages())
	token := saveIn(t, t.TempDir(), "token", "t0ken")

	expectRun(t, exit.OK, "", "fetch", server, "--plaintext", "--bearer-token-file", token, "--node-metadata", "dataplane.region=eu")
	if seen.count("Bearer t0ken") == 0 {
		t.Errorf("want the token with Bearer: %q", seen.lines)
	}
}

func TestKumaLacksTheDataplane(t *testing.T) {
	t.Parallel()
	refusal := errors.New(`resource "default.web" not found; create a Dataplane in Kuma CP first or pass it as an argument to kuma-dp`)
	server := cartAndSearch().atAddress(t, ordinaryADS, refuseStreams(func(int32) error { return refusal }))
	expectRun(t, exit.Failure, "does not register one.* hint: start .* its Dataplane first$", "fetch", server, "--as=kuma", "--node-id=default.web")
}

func TestWatchAsKumaProxyNeedsConsent(t *testing.T) {
	t.Parallel()
	seen := new(traffic)
	server := serveSnapshot(t, shopResources(socketListener).asSnapshot(t), ordinaryADS, seen.ofMessages())
	expectRun(t, exit.Usage, "--allow-lockout", "watch", kumaBootstrapFor(t, server), "--for=50s")
	expectRun(t, exit.Usage, "--allow-lockout", "watch", server, "--plaintext", "--as=kuma", "--node-id=default.web", "--for=50s")
	if len(seen.lines) > 0 {
		t.Errorf("the server was asked: %q", seen.lines)
	}
}

func TestWatchEndsIfItsNodeIsInUse(t *testing.T) {
	t.Parallel()
	server := cartAndSearch().atAddress(t, ordinaryADS, refuseStreams(func(int32) error { return errNodeInUse }))
	for _, args := range [][]string{{server}, {server, "cart"}, {kumaBootstrapFor(t, server), "--allow-lockout"}} {
		expectRun(t, exit.Failure, "this id is in use", append([]string{"watch", "--for=50s"}, args...)...)
	}
}

func TestFetchCanWaitForItsNode(t *testing.T) {
	t.Parallel()
	server := cartAndSearch().atAddress(t, ordinaryADS, refuseStreams(func(n int32) error {
		if n <= 2 {
			return errNodeInUse
		}
		return nil
	}))
	expectRun(t, exit.OK, "192.0.2.1", "fetch", kumaBootstrapFor(t, server), "--retry", "--timeout=50s")
}

func TestConnectedWatchWaitsForItsNode(t *testing.T) {
	t.Parallel()
	var streams atomic.Int32
	server, stop := serveStream(t, func(stream grpc.ServerStream) error {
		switch streams.Add(1) {
		case 1:
			return stream.SendMsg(sotw(string(served.Assignments), "1", "1", withHost("cart", "192.0.2.1")))
		case 2:
			return errNodeInUse
		}
		return stream.SendMsg(sotw(string(served.Assignments), "2", "2", withHost("cart", "192.0.2.9")))
	})
	t.Cleanup(stop)

	expectRun(t, exit.OK, "192.0.2.9", "watch", "xds://"+server, "cart", "--cluster-wait=0", "--max-updates=2", "--timeout=50s")
}
