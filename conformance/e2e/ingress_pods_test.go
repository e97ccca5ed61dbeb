//go:build e2e && ingress && linux

package e2e

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"syscall"
	"testing"
)

// shell runs a script that must succeed, and returns its output.
func shell(t *testing.T, script string, env ...string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	cmd := exec.CommandContext(ctx, "sh", "-ec", script)
	cmd.Dir = t.TempDir()
	cmd.Env = append(cleanEnv(t), env...)
	output, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", script, err, output)
	}
	return string(output)
}

// claimNetwork makes 192.0.2.0/24 local. It requires a new network namespace, because the controllers listen on all addresses.
func claimNetwork(t *testing.T) {
	t.Helper()
	if addresses, err := net.InterfaceAddrs(); err != nil || len(addresses) > 0 {
		t.Fatal("this test needs an empty network namespace: run make e2e-ingress")
	}
	shell(t, "ip link set lo up; ip address add 192.0.2.1/24 dev lo")
}

// podNetwork is a network namespace that is linked to the test's. Each proxy needs one, because replicas use the same ports.
type podNetwork struct {
	ip    string
	enter []string // the prefix of a command that runs in it
	tasks chan func()
	done  <-chan struct{}
}

func newPodNetwork(t *testing.T, number int) *podNetwork {
	t.Helper()
	n := &podNetwork{ip: fmt.Sprintf("203.0.113.%d", number), tasks: make(chan func()), done: t.Context().Done()}
	go func() {
		runtime.LockOSThread() // never unlocked, so that the thread ends with the goroutine
		for {
			select {
			case task := <-n.tasks:
				task()
			case <-n.done:
				return
			}
		}
	}()
	var err error
	var thread int
	n.do(func() {
		err = syscall.Unshare(syscall.CLONE_NEWNET)
		thread = syscall.Gettid()
	})
	if err != nil {
		t.Fatal(err)
	}
	n.enter = []string{"nsenter", fmt.Sprintf("--net=/proc/%d/ns/net", thread)}
	shell(t, fmt.Sprintf(`ip link add name pod%[1]d type veth peer name eth0 netns %[2]d
		ip link set pod%[1]d up
		ip route add %[3]s dev pod%[1]d src 192.0.2.1
		nsenter --target %[2]d --net sh -ec 'ip link set lo up; ip link set eth0 up; ip address add %[3]s dev eth0; ip route add 192.0.2.0/24 dev eth0'`,
		number, thread, n.ip))
	return n
}

// do calls f on the thread that is in the namespace, unless the test has ended.
func (n *podNetwork) do(f func()) {
	finished := make(chan struct{})
	task := func() {
		defer close(finished)
		f()
	}
	select {
	case n.tasks <- task:
		<-finished
	case <-n.done:
	}
}

// expose returns a loopback port of the test that leads to a loopback port of the pod.
func (n *podNetwork) expose(t *testing.T, port int) int {
	t.Helper()
	outer := freePort(t)
	listener, err := net.Listen("tcp", loopback(outer))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			go n.relay(client, port)
		}
	}()
	return outer
}

func (n *podNetwork) relay(client net.Conn, port int) {
	defer func() { _ = client.Close() }()
	var server net.Conn
	n.do(func() { server, _ = net.Dial("tcp", loopback(port)) })
	if server == nil {
		return
	}
	go func() {
		_, _ = io.Copy(server, client)
		_ = server.Close()
	}()
	_, _ = io.Copy(client, server)
}

// inContainer returns a command line that runs a program with the given files at their absolute paths.
func inContainer(t *testing.T, files map[string]string, command ...string) []string {
	t.Helper()
	const controller = "envoy-gateway.envoy-gateway-system.svc.cluster.local"
	root := t.TempDir()
	write := func(name, content string) {
		path := filepath.Join(root, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(content), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	write("/etc/hosts", "127.0.0.1 localhost\n192.0.2.1 contour "+controller+" "+controller+".\n")
	write("/etc/resolv.conf", "nameserver 127.0.0.1\n")
	for _, private := range []string{"/admin", "/config", "/var"} {
		write(private+"/.keep", "")
	}
	for name, content := range files {
		write(name, content)
	}
	return append([]string{"unshare", "--mount", installed(t, "conformance/e2e/testdata/ingress/container"), root}, command...)
}
