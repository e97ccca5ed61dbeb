package drift

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/traffic/diff"
)

// ErrNothingCompared is Proxy.Err if the proxy and the reference have nothing in common.
var ErrNothingCompared = errors.New("no EDS cluster matches the reference")

// verdict summarizes a proxy, given the changes of its clusters that differ.
func (s *snapshot) verdict(stale map[string][]Change, hasReference bool) *Proxy {
	p := &Proxy{Source: s.source, NodeID: s.node.GetId(), Compared: len(s.expectedClusters()), Stale: len(stale), Aspects: s.aspects(), Err: s.err}
	p.Names = s.names
	p.LacksFiles = len(s.fileGaps) > 0
	p.FollowsPeers = s.followsPeers
	p.Served = s.offer.served
	p.Unanswered = slices.Sorted(slices.Values(s.offer.unansweredClusters))
	if s.unreadable {
		p.State, p.Reason = Unreachable, s.err.Error()
		p.Reasons = []*Reason{{Code: CodeUnreachable, State: Unreachable, Detail: p.Reason}}
		return p
	}

	s.addDifferences(stale, hasReference)
	lacksListeners := s.offer.isServer && s.lacksListeners() // which is the answer
	comparedNothing := hasReference && len(p.Aspects) == 0
	if p.Err == nil && comparedNothing && !lacksListeners {
		p.Err = ErrNothingCompared
	}
	if p.Err != nil {
		s.found.add(CodeComparisonFailed, wholeProxy).Detail = p.Err.Error()
	}

	s.dropPastRejections()
	p.Reasons = s.standingReasons(hasReference)
	s.offer.harm = s.harmByFile(p.Reasons)
	for _, r := range p.Reasons {
		s.explain(r)
		p.State = cmp.Or(p.State, r.State)
	}

	if err := fileError(s.fileGaps); p.State == "" && err != nil {
		failed := s.found.add(CodeComparisonFailed, wholeProxy)
		failed.Detail = err.Error()
		p.State, p.Err = failed.State, err
		p.Reasons = slices.Insert(p.Reasons, 0, failed)
	}
	p.State = cmp.Or(p.State, InSync)
	if p.State == InSync && len(p.Aspects) == 0 {
		p.Reasons = append(p.Reasons, s.found.add(CodeNotCompared, wholeProxy))
	}

	clauses := describe(p.Reasons)
	p.Unchecked = slices.Sorted(slices.Values(s.unchecked))
	if len(p.Unchecked) > 0 {
		clauses = append(clauses, describeUnchecked(p.Unchecked, s.limit))
	}
	p.Reason = strings.Join(clauses, "; ")
	return p
}

func (s *expectation) aspects() []Aspect {
	out := []Aspect{}
	if len(s.expected)+len(s.surplus) > 0 {
		out = append(out, Endpoints)
	}
	if len(s.served) > 0 {
		out = append(out, ClusterSettings)
	}
	if len(s.expectedRoutes) > 0 {
		out = append(out, Routes)
	}
	if len(s.expectedListeners) > 0 {
		out = append(out, Listeners)
	}
	return out
}

func (s *snapshot) addDifferences(stale map[string][]Change, hasReference bool) {
	for name, changes := range stale {
		for _, c := range changes {
			switch c.Kind {
			case Warming:
				if of := clusterNamed(name); !s.found.has(of, CodeNotReceived, CodeRejected) { // gRPC does not call it warming
					s.found.add(CodeWarming, of)
				}
			case PendingRemoval:
				s.found.add(CodePendingRemoval, clusterNamed(name), admindump.Evidence{
					Page: "/clusters", Name: name + "::" + c.Address + "::health_flags", Value: string(c.Kind),
				})
			default:
				r := s.found.add(CodeDiffers, clusterNamed(name))
				r.Changes = append(r.Changes, c)
			}
			if !hasReference && (c.Field == fieldPlacement || c.Field == string(diff.LocalityWeight)) {
				s.note("some control planes give each zone its own priorities and locality weights; use --against xds://HOST:PORT to be sure", name)
			}
		}
	}
}

// standingReasons returns the reasons that concern the selected clusters and that nothing has settled, most serious first.
func (s *snapshot) standingReasons(hasReference bool) []*Reason {
	var out []*Reason
	for key, r := range s.found {
		differs := s.found.has(key.subject, CodeDiffers)
		wasCompared := hasReference && key.kind == admindump.OfCluster && s.expected[key.name] != nil
		confirmed := wasCompared && !differs // the cluster holds the right endpoints, even if that is none
		switch {
		case !s.concerns(key):
		case r.Code == CodeExpired && confirmed:
		case r.Code == CodeClusterMissing && differs:
		case r.Code == CodeAssignmentUnknown && (confirmed || differs):
		case r.Code == CodeNotReceived && s.found.has(key.subject, CodeRejected, CodeFileUnparsable):
		default:
			// Listeners, routes and secrets may have nothing to do with the selected clusters.
			affectsClusters := key.kind == admindump.OfCluster || key.subject == wholeProxy || key.subject == allCDS
			if len(s.names) > 0 && !affectsClusters {
				r.State = ""
			}
			out = append(out, r)
		}
	}
	slices.SortFunc(out, func(a, b *Reason) int {
		return cmp.Or(a.Code.rank()-b.Code.rank(), cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Subject, b.Subject))
	})

	rejections := slices.DeleteFunc(slices.Clone(out), func(r *Reason) bool { return r.State != Rejected })
	if len(rejections) > 0 && !slices.ContainsFunc(rejections, func(r *Reason) bool { return r.Detail != "" }) {
		text := "Envoy counts rejected updates since it started; its log has their time and reason"
		if !hasReference {
			text += ", and --against with its control plane or files shows whether it has the current version"
		}
		s.remark(text)
	}
	return out
}

// concerns reports whether a reason can affect the selected clusters.
func (s *snapshot) concerns(key reasonKey) bool {
	switch {
	case key.kind != admindump.OfCluster:
		return true
	case s.config(key.name) != nil:
		return s.selects(key.name, s.config(key.name).service)
	}
	return key.code == CodeDiffers || s.selects(key.name, key.name) // only selected clusters are compared
}

func describeUnchecked(checks []admindump.Check, cause string) string {
	names := make([]string, len(checks))
	for i, check := range checks {
		names[i] = strings.ReplaceAll(string(check), "_", " ")
	}
	text := "not checked: " + strings.Join(names, ", ")
	if cause != "" {
		text += " (" + cause + ")"
	}
	return text
}
