package xds

import (
	"net"
	"syscall"
	"testing"

	"google.golang.org/grpc/credentials/insecure"
)

func TestHandshakeTurnsOnTCPKeepalive(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	conn, err := (&net.Dialer{KeepAlive: -1}).DialContext(t.Context(), "tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })

	creds := tracedCredentials{TransportCredentials: insecure.NewCredentials()}
	if _, _, err := creds.ClientHandshake(t.Context(), "localhost", conn); err != nil {
		t.Fatal(err)
	}

	socket, err := conn.(*net.TCPConn).SyscallConn()
	if err != nil {
		t.Fatal(err)
	}
	err = socket.Control(func(fd uintptr) {
		if isOn, err := syscall.GetsockoptInt(int(fd), syscall.SOL_SOCKET, syscall.SO_KEEPALIVE); isOn == 0 {
			t.Errorf("keepalive is off (%v)", err)
		}
		if seconds, err := syscall.GetsockoptInt(int(fd), syscall.IPPROTO_TCP, syscall.TCP_KEEPIDLE); seconds != 15 {
			t.Errorf("the first probe is after %d seconds, want 15 (%v)", seconds, err)
		}
	})
	if err != nil {
		t.Fatal(err)
	}
}
