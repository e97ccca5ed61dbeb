//go:build unix

// Command client stands in for edsctl in tests, and has a worker of package testworker do the run. It expects the workers' sockets
// and the real program, under the name real/edsctl, in its own directory.
package main

import (
	"encoding/gob"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"syscall"
)

type request struct {
	Args, Env []string
	Dir       string
}

func main() {
	code, err := run()
	if err != nil {
		fmt.Fprintln(os.Stderr, "test client:", err)
		code = 125 // no exit code of edsctl
	}
	os.Exit(code)
}

func run() (int, error) {
	self, err := os.Executable()
	if err != nil {
		return 0, err
	}
	dir := filepath.Dir(self)
	if !needsOwnProcess() {
		if conn := idleWorker(dir); conn != nil {
			return forward(conn)
		}
	}
	return 0, syscall.Exec(filepath.Join(dir, "real", "edsctl"), os.Args, os.Environ())
}

// needsOwnProcess reports whether the run waits for a signal, asks for a process, or has a variable that Go reads only once.
func needsOwnProcess() bool {
	waits := slices.Contains(os.Args, "serve") || slices.Contains(os.Args, "watch")
	variables := []string{"OWN_PROCESS", "GOMAXPROCS", "HTTP_PROXY", "HTTPS_PROXY", "http_proxy", "https_proxy"}
	return waits || slices.ContainsFunc(variables, func(name string) bool { return os.Getenv(name) != "" })
}

// idleWorker returns a connection that a worker has accepted, or nil.
func idleWorker(dir string) *net.UnixConn {
	sockets, _ := filepath.Glob(filepath.Join(dir, "*.socket")) // without any, the real program runs
	for _, socket := range sockets {
		conn, err := net.DialUnix("unix", nil, &net.UnixAddr{Name: socket})
		if err != nil {
			continue
		}
		if _, err := readByte(conn); err == nil {
			return conn
		}
	}
	return nil
}

// forward returns the exit code of the worker's run.
func forward(conn *net.UnixConn) (int, error) {
	dir, err := os.Getwd()
	if err != nil {
		return 0, err
	}
	if _, _, err := conn.WriteMsgUnix([]byte{0}, syscall.UnixRights(0, 1, 2), nil); err != nil {
		return 0, err
	}
	if err := gob.NewEncoder(conn).Encode(request{Args: os.Args, Env: os.Environ(), Dir: dir}); err != nil {
		return 0, err
	}
	code, err := readByte(conn)
	if err != nil {
		return 0, fmt.Errorf("the worker ended during the run: %w", err)
	}
	return int(code), nil
}

func readByte(r io.Reader) (byte, error) {
	var b [1]byte
	_, err := io.ReadFull(r, b[:])
	return b[0], err
}
