package drift

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diff"
)

// verdict summarizes a proxy, given the changes of its clusters that differ.
func (s *snapshot) verdict(stale map[string][]Change, hasReference bool) *Proxy {
	p := &Proxy{Source: s.source, NodeID: s.node.GetId(), Compared: len(s.expected), Stale: len(stale), Err: s.err}
	if s.unreadable {
		p.State, p.Reason = Unreachable, s.err.Error()
		return p
	}
	var reasons, differing, holding []string
	add := func(state State, reason string) { p.State, reasons = cmp.Or(p.State, state), append(reasons, reason) }
	for name, changes := range stale {
		if slices.ContainsFunc(changes, func(c Change) bool { return c.Kind != PendingRemoval }) {
			differing = append(differing, name)
		} else {
			holding = append(holding, name)
		}
		if !hasReference && slices.ContainsFunc(changes, func(c Change) bool { return c.Field == fieldPlacement || c.Field == string(diff.LocalityWeight) }) {
			s.note("some control planes give each zone its own priorities and locality weights; use --against xds://HOST:PORT to be sure", name)
		}
	}
	if s.disconnected {
		add(Disconnected, "not connected to its control plane")
	}
	if reason := s.rejection(differing); reason != "" {
		add(Rejected, reason)
	}
	if len(differing) > 0 {
		add(Stale, "differs in "+listNames(differing))
	}
	if len(holding) > 0 {
		add(Stale, "holds removed endpoints in "+listNames(holding))
	}
	if p.Err == nil && p.Compared == 0 && hasReference {
		p.Err = errors.New("no EDS cluster matches the reference")
	}
	if p.Err != nil {
		add(Unknown, p.Err.Error())
	}
	if p.State == "" && p.Compared == 0 {
		add(InSync, "no EDS cluster to compare with another proxy")
	}
	p.State, p.Reason = cmp.Or(p.State, InSync), strings.Join(reasons, "; ")
	return p
}

// rejection describes the updates that the proxy rejected. Envoy only counts them, so a rejection stands until the
// control plane confirms that the proxy holds the current assignment.
func (s *snapshot) rejection(differing []string) string {
	var unexplained, explained, past []string
	for _, name := range slices.Sorted(maps.Keys(s.rejected)) {
		service := name
		if c := s.clusters[name]; c != nil {
			service = c.service
		}
		switch {
		case !s.selects(name, service):
		case s.rejected[name] != "":
			explained = append(explained, name)
		case s.current[name] && !slices.Contains(differing, name):
			past = append(past, name)
		default:
			unexplained = append(unexplained, name)
		}
	}
	if s.cdsRejected {
		unexplained = append(unexplained, "CDS")
	}
	switch {
	case len(explained) > 0: // one invalid assignment fails the whole response, so the others need no mention
		return "rejected an update of " + listNames(explained) + ": " + withoutResource(s.rejected[explained[0]])
	case len(unexplained) > 0:
		s.note("Envoy counts rejected updates since it started; its log has their time and reason")
		return "rejected an update of " + listNames(unexplained)
	case len(past) > 0:
		s.note(recovered, past...)
	}
	return ""
}

// withoutResource removes the rejected message, which Envoy prints before or after the reason and gRPC after it.
func withoutResource(reason string) string {
	if i := strings.LastIndex(reason, "\n: "); i >= 0 {
		reason = reason[i+len("\n: "):]
	}
	if i := strings.IndexAny(reason, "\n{"); i >= 0 {
		return strings.TrimSpace(reason[:i]) + " ..."
	}
	return reason
}
