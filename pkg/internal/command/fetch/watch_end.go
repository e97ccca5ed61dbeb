package fetch

import (
	"errors"
	"fmt"
	"time"

	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/console"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/pkg/internal/task/monitor"
)

// end returns the result of a watch that did not break down. cause is why its context has ended, or nil if the watch ended itself.
func (o *watchOptions) end(env *console.Process, out *watchOutput, cause error) error {
	var unmet error
	if o.until != "" {
		unmet = out.watcher.Unmet()
	}

	hasTimedOut := errors.Is(cause, errWatchTimeout)
	switch {
	case hasTimedOut && o.until == "":
		return out.timeOut(fmt.Errorf("fewer than %s within %s", escape.Count(o.maxUpdates, "update"), o.timeout))
	case hasTimedOut && unmet != nil:
		return out.timeOut(fmt.Errorf("--until did not hold within %s: %w", o.timeout, unmet))
	case unmet != nil && errors.Is(cause, exit.ErrTerminated):
		console.PrintLine(env.Stderr, "edsctl: watch: terminated before the condition of --until was met: %v", unmet)
		return exit.WithCode(exit.Interrupted, nil)
	case unmet != nil:
		console.PrintLine(env.Stderr, "warning: the condition of --until was not met: %v", unmet)
	case !out.hasUpdate:
		console.PrintLine(env.Stderr, "warning: no assignment was received")
	}
	return nil
}

// timeOut writes the last event, and returns the error of the run.
func (o *watchOutput) timeOut(why error) error {
	o.write(monitor.Event{Kind: monitor.TimedOut, Time: time.Now(), Text: why.Error()})
	return errors.Join(o.err, exit.UnansweredError(fmt.Errorf("watch: %w", why)))
}
