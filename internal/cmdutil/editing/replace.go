package editing

import (
	"context"
	"errors"
	"fmt"
	"strings"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/task/edit/author"
	"github.com/edsctl/edsctl/internal/task/edit/rewrite"
	"github.com/edsctl/edsctl/internal/text/hostlist"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/selector"
)

// runReplace replaces one address with another. It is meant to be repeated, so it also succeeds if only the new one is left.
func (r *Request) runReplace(ctx context.Context, old, next string, use editConsumer) error {
	mayBeZone := strings.HasPrefix(old, "/") && !selector.IsSocket(old)
	old = withUnixScheme(old)
	if selector.IsSocket(next) {
		next = withUnixScheme(next)
	}
	for _, address := range []string{old, next} {
		isSelector := address == "all" || strings.ContainsAny(address, "=,/*")
		if isSelector && !strings.HasPrefix(address, "unix:") {
			return hint.With(exit.Usagef("replace: %q is not an address; expected HOST or HOST:PORT", address),
				"to change the locality or weight too, use move or set-weight afterwards")
		}
	}

	host, hostErr := hostlist.ParseHost(next)
	selectors, err := parseSelectors([]string{"address=" + strings.TrimPrefix(old, "unix:"), "address=" + strings.TrimPrefix(next, "unix:")})
	if err := errors.Join(hostErr, err); err != nil {
		return exit.UsageError(fmt.Errorf("replace: %w", err))
	}

	replace := func(t editTarget) (*Planned, error) {
		request := &rewrite.Replace{Old: selectors[0], New: host, Settings: t.PlanningSettings(t.settings)}
		e, err := r.plan(t, selectors.RefuseNamed(t.ReplaceVerb(request)))
		if err == nil {
			e.remarks = request.Remarks
		}
		return e, err
	}
	err = r.applyTo(ctx, "replace", selectors[:1], replace, use)
	if _, ok := errors.AsType[*selector.NoMatchError](err); !ok || mayBeZone {
		return err
	}

	findNew := author.Verb{Steps: []author.Step{func(cla *endpointv3.ClusterLoadAssignment) (*author.Outcome, error) {
		_, err := selectors[1].Select(cla)
		return &author.Outcome{Notes: diag.Notes{{Text: fmt.Sprintf("%s is already an endpoint, and %s is not", next, old)}}}, err
	}}}
	confirm := func(t editTarget) (*Planned, error) { return r.plan(t, findNew) }
	if r.applyTo(ctx, "replace", selectors[1:], confirm, use) != nil {
		return err
	}
	return nil
}

// withUnixScheme turns the path of a socket, as reports print it, into an address.
func withUnixScheme(text string) string {
	if strings.HasPrefix(text, "/") && !strings.ContainsAny(text, "=,*") {
		return "unix:" + text
	}
	return text
}
