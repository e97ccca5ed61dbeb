package cli

import (
	"github.com/edsctl/edsctl/internal/cmdutil/console"
)

// Env is the world around a run: streams and environment. Set Stdin, Stdout, Stderr, Getenv and
// UserConfigDir; Version, Interruptible and Exit are optional.
type Env = console.Env

// Version of the program, as the linker or the module's build information tells it.
type Version = console.Version
