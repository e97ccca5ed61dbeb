// Package cli runs edsctl's command line. It has Main, the root command and the help; each other command is a package in
// internal/command. Nothing here exits, logs or touches the process's streams: see console.Env.
package cli
