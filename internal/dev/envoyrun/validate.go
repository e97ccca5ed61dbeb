package envoyrun

import (
	"cmp"
	"context"
	"errors"
	"os/exec"
	"strings"
	"time"
)

// Verdict is how a run of envoy --mode validate ends.
type Verdict string

// The verdicts.
const (
	Accept Verdict = "accept"
	Reject Verdict = "reject"
	Crash  Verdict = "crash"
)

// Validation is the result of Validate.
type Validation struct {
	Verdict Verdict
	Reason  string // of a rejection, as Envoy prints it, if it does
	Log     string
}

// Validate runs envoy --mode validate in the folder dir, on a bootstrap file whose path is absolute or relative to dir. The
// error is for an Envoy that could not be run or took more than a minute.
func Validate(ctx context.Context, binary, dir, bootstrap, logLevel string) (Validation, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	cmd := Command(ctx, binary, "--mode", "validate", "--log-level", logLevel, "-c", bootstrap)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	v := Validation{Log: string(out)}
	exit, failed := errors.AsType[*exec.ExitError](err)
	switch {
	case err == nil:
		v.Verdict = Accept
	case !failed || ctx.Err() != nil:
		return v, cmp.Or(ctx.Err(), err)
	case exit.ExitCode() == 1:
		v.Verdict = Reject
		_, v.Reason, _ = strings.Cut(v.Log, "error initializing configuration '"+bootstrap+"': ")
	default:
		v.Verdict = Crash
	}
	return v, nil
}
