package connect

import (
	"context"
	"io"
	"net"
	"strings"
	"testing"

	"github.com/spf13/pflag"
	"google.golang.org/grpc"

	"github.com/edsctl/edsctl/internal/base/connfail"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
)

// serveNoStreams starts a gRPC server without TLS, which fails the test if it receives a stream.
func serveNoStreams(t *testing.T) (address string) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}

	refuse := func(_ any, stream grpc.ServerStream) error {
		method, _ := grpc.MethodFromServerStream(stream)
		t.Errorf("the server received %q", method)
		return nil
	}
	server := grpc.NewServer(grpc.UnknownServiceHandler(refuse), grpc.WaitForHandlers(true))
	go func() { _ = server.Serve(listener) }()
	t.Cleanup(server.Stop)
	return listener.Addr().String()
}

func TestNoPlaintextToAnotherMachine(t *testing.T) {
	t.Parallel()
	local := serveNoStreams(t)
	dial := func(ctx context.Context) (net.Conn, error) { return new(net.Dialer).DialContext(ctx, "tcp", local) }
	for target, isLocal := range map[string]bool{
		"192.0.2.9:18000": false, "xds.example:18000": false, "localhost.example:18000": false, "127.0.0.1.example:18000": false,
		"localhost:18000": true, "127.0.0.2:18000": true, "[::1]:18000": true, "unix:/run/xds.sock": true,
	} {
		o := xds.Options{Dial: xds.Dial{Target: target, Connect: dial}}
		found, err := source.Identify(t.Context(), o.Dial)
		if err != nil || !found.LacksTLS {
			t.Fatalf("%s: found %+v, %v", target, found, err)
		}
		for _, found := range []*source.Found{&found, nil} { // without and with a scheme
			c := Connector{Flags: &Flags{FlagSet: pflag.NewFlagSet("", pflag.ContinueOnError)}}
			isPlaintext, err := c.mayFallBack(t.Context(), &Remarks{Out: io.Discard}, o.Dial, found, security{}, payload{})
			namesFlag := strings.Contains(strings.Join(hint.Of(err), " "), "--plaintext")
			if isPlaintext != isLocal || namesFlag != (!isLocal && found != nil) {
				t.Errorf("%s: plaintext is %t, with the error %v", target, isPlaintext, err)
			}
		}
	}
}

func TestSpellingsOfThisMachine(t *testing.T) {
	t.Parallel()
	isDirect := connfail.WebProxy("http", "0.0.0.0:9901") == nil && connfail.WebProxy("https", "0.0.0.0:9901") == nil
	for target, want := range map[string]bool{
		"dns:///localhost:18000": true, "dns:///[::1]:18000": true, "0.0.0.0:9901": isDirect,
		"dns:///xds.example:18000": false, "dns://192.0.2.53/localhost:18000": false, "dns:///unix:18000": false, "0.0.0.1:9901": false,
	} {
		if got := (security{encryption: noTLS}).mayExpose(withoutLocalResolver(target), payload{fromFlags: true}); got != want {
			t.Errorf("%s may get a token without TLS: %t", target, got)
		}
	}
}

func TestPresetCertificateOfARemoteServer(t *testing.T) {
	remote := xds.Dial{Target: "xds.example.com:8001"}
	(&Flags{as: "contour"}).acceptPresetCertificate(&remote)
	if remote.TLS != nil {
		t.Errorf("a remote server may have other names: %v", remote.TLS)
	}
}

func TestPresetNodeID(t *testing.T) {
	for as, isUnique := range map[string]bool{"envoy-gateway": true, "envoy": false, "": false} {
		f := &Flags{as: as}
		if first, second := f.defaultNodeID(), f.defaultNodeID(); (first != second) != isUnique {
			t.Errorf("--as %q gives the ids %q and %q", as, first, second)
		}
	}
}
