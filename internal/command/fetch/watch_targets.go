package fetch

import (
	"context"
	"errors"
	"fmt"

	"github.com/edsctl/edsctl/internal/check/obstacle"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/task/fetch/monitor"
	"github.com/edsctl/edsctl/internal/traffic/served"
)

// resolveTargets finds the assignments of gRPC targets, and warns of what makes their calls fail. With --until, it waits until
// nothing does, because the endpoints alone would not show that.
func (o *watchOptions) resolveTargets(ctx context.Context, env *console.Process, out *watchOutput, sub *source.Server) error {
	warned := map[string]bool{}
	return sub.ResolveTargets(ctx, out.say.Note, func(f *source.Fetched) bool {
		if ctx.Err() != nil { // the answer is incomplete
			return false
		}

		if !f.HasTargets {
			if f.IsLate(served.Listeners) {
				out.say.NotesAbout("", f.Notes(""))
			}
			warnOfNonTargets(env, sub, f)
			return out.unusableTarget == nil
		}

		failures := targetFailures(f, out.watcher.Checker)
		for _, text := range failures {
			if !warned[text] {
				warned[text] = true
				console.PrintLine(env.Stderr, "warning: %s", text)
			}
		}

		out.unusableTarget = nil
		if o.until != "" && len(failures) > 0 {
			out.unusableTarget = errors.New(failures[0])
		}
		return out.unusableTarget == nil
	})
}

// warnOfNonTargets keeps the verdict on an assignment from passing for that on a target of the same name.
func warnOfNonTargets(env *console.Process, server *source.Server, f *source.Fetched) {
	for _, m := range f.NotTargets {
		switch {
		case server.HasListenerTemplate:
			console.PrintLine(env.Stderr, "note: %q is taken as an assignment, and is not checked as a target", m.Name)
		case m.Silent:
			console.PrintLine(env.Stderr, "warning: %q is taken as an assignment, and is not checked as a target", m.Name)
		default:
			console.PrintLine(env.Stderr, "warning: %q is taken as an assignment, and gRPC cannot dial it: %s", m.Name, m.Problem().Message)
		}
	}
}

// targetFailures describes the listeners, routes and clusters that gRPC lacks or cannot use.
func targetFailures(f *source.Fetched, check *monitor.Checker) (failures []string) {
	for _, m := range f.Served.Missing {
		failures = append(failures, m.Problem().Message)
	}
	if check.Off || len(failures) > 0 {
		return failures
	}

	report, _ := f.ValidateTargets(check.Source, check.Options)
	for _, finding := range report.Findings {
		if obstacle.FailsCalls(&finding) {
			failures = append(failures, fmt.Sprintf("%s: %s [%s]", finding.Resource, finding.Message, finding.Rule))
		}
	}
	return failures
}
