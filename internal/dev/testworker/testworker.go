//go:build unix

// Package testworker lets tests run a program many times without paying for its start, most of which registers Envoy's API.
//
// A small client takes the program's place on PATH. It hands its arguments, environment, directory and standard streams to a worker,
// which is a process of the program that serves one run after another. If no worker is idle, the client starts the program itself.
package testworker

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/signal"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// idleLimit ends a worker whose test has crashed without stopping it.
const idleLimit = 2 * time.Minute

// Serve calls run for each client that connects to the socket, with the process set up as the client's is. It returns only on an error.
func Serve(socket string, run func() (exitCode int)) error {
	listener, err := listen(socket)
	for err == nil {
		listener, err = serveNext(listener, run)
	}
	return err
}

func listen(socket string) (*net.UnixListener, error) {
	listener, err := net.ListenUnix("unix", &net.UnixAddr{Name: socket})
	if err != nil {
		return nil, err
	}
	return listener, listener.SetDeadline(time.Now().Add(idleLimit))
}

// serveNext serves one client, and returns the listener for the next. There is none during the run, so that no client waits for
// a worker that is itself waiting, for example for the other end of a pipe.
func serveNext(listener *net.UnixListener, run func() int) (*net.UnixListener, error) {
	conn, err := listener.AcceptUnix()
	if err != nil {
		return nil, err
	}
	defer func() { _ = conn.Close() }() // the client has its answer by then
	if err := listener.Close(); err != nil {
		return nil, err
	}
	if _, err := conn.Write([]byte{0}); err != nil { // tells the client that it was accepted
		return nil, err
	}
	if err := errors.Join(takeStreams(conn), takeRequest(conn)); err != nil {
		return nil, err
	}
	code := run()
	signal.Reset()
	if err := releaseStreams(); err != nil {
		return nil, err
	}
	next, err := listen(listener.Addr().String())
	if err != nil {
		return nil, err
	}
	_, err = conn.Write([]byte{byte(code)})
	return next, err
}

// takeStreams replaces the standard streams with the client's.
func takeStreams(conn *net.UnixConn) error {
	control := make([]byte, unix.CmsgSpace(3*4))
	_, n, _, _, err := conn.ReadMsgUnix(make([]byte, 1), control)
	if err != nil {
		return err
	}
	messages, err := unix.ParseSocketControlMessage(control[:n])
	if err != nil || len(messages) != 1 {
		return errors.Join(fmt.Errorf("got %d control messages", len(messages)), err)
	}
	streams, err := unix.ParseUnixRights(&messages[0])
	for standard, stream := range streams {
		err = errors.Join(err, unix.Dup2(stream, standard), unix.Close(stream))
	}
	return err
}

// releaseStreams closes the client's streams, whose readers wait for the end.
func releaseStreams() error {
	null, err := unix.Open(os.DevNull, unix.O_RDWR, 0)
	if err != nil {
		return err
	}
	return errors.Join(unix.Dup2(null, 0), unix.Dup2(null, 1), unix.Dup2(null, 2), unix.Close(null))
}

// takeRequest replaces the arguments, the environment and the working directory with the client's. A request has the directory, the
// number of arguments, the arguments and the variables, with zero bytes between them.
func takeRequest(conn *net.UnixConn) error {
	request, err := io.ReadAll(conn)
	if err != nil {
		return err
	}
	dir, rest, _ := strings.Cut(string(request), "\x00")
	count, rest, _ := strings.Cut(rest, "\x00")
	arguments, err := strconv.Atoi(count)
	if err != nil {
		return err
	}

	words := strings.Split(rest, "\x00")
	os.Args = words[:arguments:arguments]
	os.Clearenv()
	for _, variable := range words[arguments:] {
		name, value, _ := strings.Cut(variable, "=")
		if err := os.Setenv(name, value); err != nil {
			return err
		}
	}
	return os.Chdir(dir)
}
