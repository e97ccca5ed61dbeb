package whatif

import (
	"errors"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/cmdline"
	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/check/assertion"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
)

// CompileAssertions compiles the expressions of a flag, and refuses those with a mistake, which could hold by accident.
func CompileAssertions(flag string, texts []string) ([]*assertion.Assertion, error) {
	assertions, err := assertion.Compile(texts)
	if err != nil {
		hints := append(slices.Clip(hint.Of(err)),
			`write a condition such as 'healthy("all") >= 3' or 'share("zone=a") <= 0.5'`,
			"run 'edsctl help assertions' for more")
		return nil, hint.With(exit.Usagef("%s: %w", flag, err), hints...)
	}

	var errs []error
	for _, text := range texts {
		for _, mistake := range assertion.Mistakes(text) {
			errs = append(errs, exit.Usagef("%s %s: %s", flag, escape.Line(cmdline.Quote(text)), mistake))
		}
	}
	return assertions, errors.Join(errs...)
}

func WarnOfAssertion(env *console.Process, flag, text, warning string) {
	_, _ = fmt.Fprintf(env.Stderr, "warning: %s %s: %s\n", flag, escape.Line(cmdline.Quote(text)), escape.Line(warning))
}
