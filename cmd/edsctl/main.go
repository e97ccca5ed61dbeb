// Command edsctl checks, simulates, fetches and serves Envoy's endpoint assignments.
package main

import (
	"context"
	"io"
	"log"
	"os"
	"os/signal"
	"syscall"

	_ "github.com/edsctl/edsctl/cmd/edsctl/gctune"
	"github.com/edsctl/edsctl/internal/cli"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
)

func main() { os.Exit(run(os.Stdout, os.Stderr)) }

func run(stdout, stderr io.Writer) int {
	log.SetOutput(greetingFilter{stderr})
	return cli.Main(context.Background(), console.Env{
		Stdin: os.Stdin, Stdout: stdout, Stderr: stderr, Getenv: os.Getenv, UserConfigDir: os.UserConfigDir,
		Version: buildVersion(), Interruptible: interruptible, Exit: os.Exit,
	}, os.Args[1:])
}

// interruptible ends the context with the first signal; a second one ends the process at once.
func interruptible(ctx context.Context) context.Context {
	ctx, cancel := context.WithCancel(ctx)
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	if !signal.Ignored(syscall.SIGHUP) { // as under nohup
		signal.Notify(signals, syscall.SIGHUP)
	}

	go func() {
		<-signals
		signal.Reset(os.Interrupt, syscall.SIGTERM) // a terminal and its shell may both send SIGHUP
		cancel()
	}()
	return ctx
}
