package cli

import "github.com/edsctl/edsctl/pkg/internal/cmdutil/exit"

// ErrTerminated is the cause with which the context of Main should end for SIGTERM. Any other cause counts as Ctrl-C.
var ErrTerminated = exit.ErrTerminated
