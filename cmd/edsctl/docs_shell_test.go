package main

import (
	"bufio"
	"errors"
	"io"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
)

// exampleShell runs the commands of one page.
type exampleShell struct {
	t   *testing.T
	dir string
	// servers maps the address that the page shows to the real one. Pages run in parallel, so each server gets a free port.
	servers map[string]string
}

var (
	loopbackAddress = regexp.MustCompile(`127\.0\.0\.1:\d+`)
	timeOfEvent     = regexp.MustCompile(`(?m)^\d\d:\d\d:\d\d\.\d{3}`)
)

// run runs one command line and returns what it printed; its exit code does not matter.
func (s *exampleShell) run(line string) string {
	line = strings.ReplaceAll(line, "go run ./cmd/edsctl", "edsctl")
	if strings.HasPrefix(line, "edsctl serve ") {
		return s.serve(line)
	}
	out, err := s.command(s.withActualAddresses(line)).CombinedOutput()
	if _, exited := errors.AsType[*exec.ExitError](err); err != nil && !exited {
		s.t.Fatalf("%s: %v", line, err)
	}
	return timeOfEvent.ReplaceAllString(s.withShownAddresses(string(out)), "10:00:00.000")
}

// serve starts a server that runs until the test ends, and returns what it prints up to the line with its address.
func (s *exampleShell) serve(line string) string {
	if !strings.Contains(line, "--listen") {
		line += " --listen 127.0.0.1:18000"
	}
	shown := loopbackAddress.FindString(line)
	cmd := s.command("exec " + strings.Replace(line, shown, "127.0.0.1:0", 1) + " 2>&1")
	output, err := cmd.StdoutPipe()
	if err != nil {
		s.t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { _ = cmd.Wait() }) // the end of the test's context kills it
	var printed strings.Builder
	for lines := bufio.NewScanner(output); lines.Scan(); {
		printed.WriteString(lines.Text() + "\n")
		if strings.HasPrefix(lines.Text(), "serving ") {
			s.servers[shown] = loopbackAddress.FindString(lines.Text())
			break
		}
	}
	go func() { _, _ = io.Copy(io.Discard, output) }() // a full pipe would block the server
	return s.withShownAddresses(printed.String())
}

func (s *exampleShell) command(line string) *exec.Cmd {
	cmd := exec.CommandContext(s.t.Context(), "sh", "-c", line)
	cmd.Dir = s.dir
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + s.dir, "TMPDIR=" + s.dir, longClusterWait}
	return cmd
}

func (s *exampleShell) withActualAddresses(input string) string {
	for shown, actual := range s.servers {
		input = strings.ReplaceAll(input, shown, actual)
		input = strings.ReplaceAll(input, socketFields(shown), socketFields(actual))
	}
	return input
}

// socketFields writes HOST:PORT as it appears in a socket_address of a bootstrap.
func socketFields(address string) string {
	return "address: " + strings.Replace(address, ":", ", port_value: ", 1)
}

func (s *exampleShell) withShownAddresses(output string) string {
	for shown, actual := range s.servers {
		output = strings.ReplaceAll(output, actual, shown)
	}
	return output
}
