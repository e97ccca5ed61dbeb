package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"google.golang.org/grpc/codes"

	"github.com/edsctl/edsctl/pkg/internal/hint"
	"github.com/edsctl/edsctl/pkg/render"
	"github.com/edsctl/edsctl/pkg/xds"
)

// noteSkipped names the clusters and names for which the server has no assignment, and why.
func (s *subscription) noteSkipped(say *remarks, t *xds.Tracker) {
	if len(s.names) == 0 && t.CDSResponses > 0 && len(t.Clusters()) == 0 {
		text := "the server has no clusters for this node"
		if s.preset == "istio-grpc" {
			text += ": istiod serves gRPC clients by name only, so give names"
		}
		say.note(text)
	}
	for _, c := range t.Clusters() {
		switch {
		case len(s.names) > 0:
		case c.Err != nil:
			say.note(fmt.Sprintf("cluster %q: %s", c.Name, c.Err))
		case c.Why != "" && !c.IsEDS():
			say.note(fmt.Sprintf("cluster %q does not use EDS: %s", c.Name, c.Why))
		case c.Why != "":
			say.note(fmt.Sprintf("cluster %q: %s", c.Name, c.Why))
		}
	}
	for _, name := range t.Names() {
		switch a := t.Answer(name); {
		case a == nil:
		case a.Error != nil && a.Error.Code == codes.NotFound:
			say.note(fmt.Sprintf("%q does not exist: the server returned %s: %s", name, a.Error.Code, a.Error.Message))
		case a.Removed:
			say.note(fmt.Sprintf("%q does not exist: the server lists it as removed", name))
		}
	}
}

// outcome turns the result of xds.Fetch into the command's error, and explains each name that got no response. what
// begins the error's text.
func (s *subscription) outcome(what string, t *xds.Tracker, timeout time.Duration, err error) ([]xds.Silence, error) {
	var failed *xds.StreamError
	switch {
	case errors.As(err, &failed):
		return nil, connectionError(s.Options, failed)
	case errors.Is(err, context.DeadlineExceeded):
		if errors.As(t.LastClose, &failed) && t.Responses == 0 && (failed.Code != codes.Unimplemented || s.Service != xds.ServiceAuto) {
			return nil, connectionError(s.Options, failed) // it was retried until the deadline
		}
	case err != nil:
		return nil, err
	}
	silences := t.Explain(s.Options, s.preset)
	if len(silences) == 0 {
		return nil, failedNames(what, t, s.names)
	}
	missing, instead := "clusters", ""
	if silences[0].Name != "" {
		missing = quotedNames(t.Unanswered())
	}
	if t.OnlyIgnored() {
		instead = fmt.Sprintf(": received type %q instead", strings.TrimPrefix(t.IgnoredType, "type.googleapis.com/"))
	}
	return silences, errUnanswered(fmt.Errorf("%s: no answer for %s within %s%s", what, missing, timeout, instead))
}

// quotedNames lists names for a message.
func quotedNames(names []string) string {
	const most = 5
	quoted := make([]string, 0, most+1)
	for i, n := range names {
		if i == most {
			quoted = append(quoted, fmt.Sprintf("%d more", len(names)-most))
			break
		}
		quoted = append(quoted, fmt.Sprintf("%q", n))
	}
	return strings.Join(quoted, ", ")
}

// connectionError says why a server could not be asked, in one line with hints. What the server says is its own text.
func connectionError(o xds.Options, failed *xds.StreamError) error {
	cause, hints := xds.ExplainClose(failed, o)
	return explained(o.Dial.Target, failed, cause, hints)
}

// explained puts what a server says and what it means into one line.
func explained(target string, failed *xds.StreamError, cause string, hints []string) error {
	text := render.Printable(strings.Join(strings.Fields(failed.Error()), " "))
	if cause != "" {
		text = fmt.Sprintf("%s (%s)", cause, text)
	}
	return hint.With(fmt.Errorf("%s: %s", target, text), hints...)
}

// failedNames is the error for names that the server answered with an error other than NotFound, and for unsupported names.
func failedNames(what string, t *xds.Tracker, names []string) error {
	var errs []error
	for _, name := range t.Names() {
		if a := t.Answer(name); a != nil && a.Resource == nil && a.Error != nil && a.Error.Code != codes.NotFound {
			errs = append(errs, errUnanswered(fmt.Errorf("%s: the server returned an error for %q: %s: %s", what, name, a.Error.Code, a.Error.Message)))
		}
	}
	if asked := t.Names(); len(asked) < len(names) {
		for _, name := range names {
			if !slices.Contains(asked, name) {
				errs = append(errs, errUnanswered(fmt.Errorf("%s: %q was not requested", what, name)))
			}
		}
	}
	return errors.Join(errs...)
}
