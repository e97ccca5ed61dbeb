//go:build unix

// Command client stands in for edsctl in tests, and has a worker of package testworker do the run. It expects the workers' sockets
// and the real program, under the name real/edsctl, in its own directory.
//
// It starts thousands of times, so it avoids package net, which would have it linked dynamically.
package main

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
)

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
func idleWorker(dir string) *os.File {
	sockets, _ := filepath.Glob(filepath.Join(dir, "*.socket")) // without any, the real program runs
	for _, socket := range sockets {
		fd, err := syscall.Socket(syscall.AF_UNIX, syscall.SOCK_STREAM, 0)
		if err != nil {
			return nil
		}
		syscall.CloseOnExec(fd)
		if err := syscall.Connect(fd, &syscall.SockaddrUnix{Name: socket}); err != nil {
			continue
		}

		conn := os.NewFile(uintptr(fd), socket)
		if _, err := readByte(conn); err == nil {
			return conn
		}
	}
	return nil
}

// forward sends the standard streams and the request that takeRequest of package testworker reads, and returns the exit code of the run.
func forward(conn *os.File) (int, error) {
	dir, err := os.Getwd()
	if err != nil {
		return 0, err
	}
	fd := int(conn.Fd())
	if err := syscall.Sendmsg(fd, []byte{0}, syscall.UnixRights(0, 1, 2), nil, 0); err != nil {
		return 0, err
	}

	request := slices.Concat([]string{dir, strconv.Itoa(len(os.Args))}, os.Args, os.Environ())
	if _, err := conn.WriteString(strings.Join(request, "\x00")); err != nil {
		return 0, err
	}
	if err := syscall.Shutdown(fd, syscall.SHUT_WR); err != nil {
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
