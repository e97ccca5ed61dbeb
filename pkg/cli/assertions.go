package cli

import (
	"fmt"

	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/internal/engine/expression"
	"github.com/edsctl/edsctl/pkg/simulate/assertion"
)

// assertFailuresExample is an assertion about the state after each of --failures.
const assertFailuresExample = `'failures.all(f, f.hottest != null && f.hottest.share <= 0.4)'`

// compileAssertions compiles the expressions of a flag, and warns of comparisons whose result is always the same.
func compileAssertions(env *Env, flag string, texts []string) ([]*assertion.Assertion, error) {
	assertions, err := assertion.Compile(texts)
	if err != nil {
		return nil, usagef("%s: %w", flag, err)
	}

	for _, text := range texts {
		for _, warning := range expression.Warnings(text) {
			warnOfAssertion(env, flag, text, warning)
		}
	}
	return assertions, nil
}

// warnOfUncheckedFailures names the assertions that --failures has no effect on.
func warnOfUncheckedFailures(env *Env, texts []string) {
	const warning = "this covers only the state before --failures; to check each failure, use a form such as " + assertFailuresExample
	for _, text := range texts {
		if !expression.Uses(text, "failures") {
			warnOfAssertion(env, "--assert", text, warning)
		}
	}
}

func warnOfAssertion(env *Env, flag, text, warning string) {
	_, _ = fmt.Fprintf(env.Stderr, "warning: %s %s: %s\n", flag, escape.Line(shellQuoted(text)), warning)
}
