package editing

import (
	"fmt"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/task/edit/rewrite"
	"github.com/edsctl/edsctl/internal/text/hostfield"
	"github.com/edsctl/edsctl/pkg/diag"
)

const forceHint = "to write it anyway, use --force"

// RefusalError is the error for a file that is not written. advice is the command's own, if the refusal has none.
func RefusalError(file string, refusal *rewrite.Refusal, advice ...string) error {
	if refusal.Advice != "" {
		advice = []string{refusal.Advice}
	}
	err := fmt.Errorf("%s: nothing was written because %s", file, refusal.Reason)
	code := exit.Findings
	if refusal.Kind == rewrite.CostlyAssertions {
		code = exit.Usage
	}
	return exit.WithCode(code, hint.With(err, append(advice, forceHint)...))
}

// Err returns the error for an edit that may not be written, or nil.
func (j Judged) Err() error {
	if j.Verdict.Refusal == nil {
		return nil
	}
	return RefusalError(j.Target.Name, j.Verdict.Refusal, editAdvice(j.Verdict)...)
}

func editAdvice(verdict rewrite.Verdict) (advice []string) {
	switch verdict.Refusal.Kind {
	case rewrite.Outage:
		advice = []string{"add the new hosts first; to take all hosts out of service on purpose, use 'drain all' or 'remove all'"}
	case rewrite.KeepsErrors:
		advice = []string{"the file already had these errors; to edit it anyway, use --allow-invalid"}
		if slices.ContainsFunc(verdict.Errors, func(f diag.Finding) bool { return f.Rule == "template-unrendered" }) {
			advice = append(advice, "to edit a template and keep its placeholders, give their values with --var or --env-file")
		}
	}
	return advice
}

// statesOutage reports whether a verb says by itself that requests may be left without a host. sync has a stricter judge of its
// own, and set says so if it lowers the health.
func statesOutage(verb []string) bool {
	switch verb[0] {
	case "drain", "remove":
		return slices.Contains(verb[1:], "all")
	}
	return verb[0] == "sync"
}

// lowersHealth includes DEGRADED, because gRPC does not use such a host.
func lowersHealth(s hostfield.Setting) bool {
	if s.Name != hostfield.Health || s.Removes {
		return false
	}
	health := corev3.HealthStatus(s.Value.Enum())
	return health != corev3.HealthStatus_UNKNOWN && health != corev3.HealthStatus_HEALTHY
}
