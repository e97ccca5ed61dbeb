package fetch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/whatif"
	"github.com/edsctl/edsctl/internal/task/fetch/monitor"
)

// end returns the result of a watch that did not break down. cause is why its context has ended, or nil if the watch ended itself.
func (o *watchOptions) end(env *console.Process, out *watchOutput, cause error) error {
	var unmet error
	if o.until != "" {
		unmet = cmp.Or(out.unusableTarget, out.watcher.Unmet())
		out.blindSpots.checkEnd()
	}
	if out.blindSpots.refusal != nil {
		return out.blindSpots.refusal
	}

	hasTimedOut := errors.Is(cause, errWatchTimeout)
	missing := out.missingNames()
	var unseen error
	switch {
	case hasTimedOut && o.until == "":
		unseen = fmt.Errorf("fewer than %s within %s", escape.Count(o.maxUpdates, "update"), o.timeout)
	case hasTimedOut && unmet != nil:
		unseen = fmt.Errorf("--until did not hold within %s: %w", o.timeout, explainUnmet(unmet, out.watcher.KeptHosts()))
	case unmet != nil:
		unseen = fmt.Errorf("the condition of --until was not met: %w", explainUnmet(unmet, out.watcher.KeptHosts()))
	case !out.hasUpdate && !out.hasListing:
		unseen = errors.New("no assignment was received")
	case cause != nil && out.hasAskedForEDS && !out.hasEDS:
		unseen = errors.New("no assignment was received for any EDS cluster")
	case cause != nil && len(missing) > 0: // --max-updates does not wait for every name
		unseen = fmt.Errorf("no assignment was received for %s", phrase.QuotedList(missing, phrase.Many))
	case !out.hasUpdate:
		console.PrintLine(env.Stderr, "warning: no assignment was received")
	default:
		for _, warning := range out.watcher.Unmatched() {
			whatif.WarnOfAssertion(env, "--until", o.until, warning)
		}
	}

	switch {
	case unseen == nil:
		return nil
	case errors.Is(cause, context.Canceled):
		exit.PrintError(env.Stderr, fmt.Errorf("watch: interrupted: %w", unseen)) // Main prints no error after a signal
		return exit.WithCode(exit.Interrupted, nil)
	}
	return out.timeOut(unseen)
}

// explainUnmet adds the values in a false condition and the removed hosts that Envoy keeps, in lines of their own.
func explainUnmet(unmet error, kept []string) error {
	var values strings.Builder
	condition, isFalse := errors.AsType[*monitor.FalseError](unmet)
	if isFalse {
		for _, value := range slices.Concat(condition.Values, condition.Unmatched) {
			values.WriteString("\n  " + escape.Line(value))
		}
	}
	err := fmt.Errorf("%w%s", unmet, &values)
	if len(kept) == 0 {
		return err
	}

	const reason = "a host that is removed from the assignment stays until it fails a health check"
	err = fmt.Errorf("%w\n  Envoy keeps %s, because %s", err, escape.Line(phrase.Names(kept)), reason)
	if !isFalse {
		return err // draining would not help
	}
	return hint.With(err, "drain a host before you remove it, and wait until it is drained or gone; 'edsctl help assertions' has the condition")
}

// timeOut writes the last event, and returns the error of the run.
func (o *watchOutput) timeOut(why error) error {
	o.write(monitor.Event{Kind: monitor.TimedOut, Time: time.Now(), Text: why.Error()})
	return errors.Join(o.err, exit.UnansweredError(fmt.Errorf("watch: %w", why)))
}
