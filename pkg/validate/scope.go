package validate

import (
	"github.com/edsctl/edsctl/internal/check/lint"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// scopedProblems keeps the problems of a resource and its cluster apart from the errors around them.
type scopedProblems struct{ own, outside decisiveProblems }

func (s *scopedProblems) consider(c *lint.Context, r *ruled) {
	inBootstrap := aboutSurroundings(r.Path) && r.Path[0].Name == "bootstrap"
	aroundCluster := r.around && r.in != c
	inOtherEntry := r.around && len(r.Path) > 0 && r.Path[0].Name == "resources"
	isOutside := inBootstrap || aroundCluster || inOtherEntry

	switch {
	case r.Rule == "template-unrendered": // it repeats another problem, which has a path
	case isOutside && r.outcomes[diag.Envoy].Effect == diag.Reject:
		s.outside.consider(c, r)
	default:
		s.own.consider(c, r)
	}
}

// describe completes the subject of Envoy's verdict. Like the verdict, it does not depend on the levels of rules.
func (s *scopedProblems) describe(subject *coverage.Subject, c *lint.Context, finder *eds.Finder) {
	subject.OwnIsAboutCluster = c.InLoadAssignment() || s.own.first[diag.Envoy] != nil && s.own.order[diag.Envoy].phase == 0

	first := s.outside.first[diag.Envoy]
	if first == nil {
		return
	}
	if f, ok := finding(first, Options{}, false, finder); ok {
		subject.Obstacle = &f.Finding
		subject.Own.Verdict = s.own.verdict(c, diag.Envoy)
		subject.Own.Cause = s.own.cause(subject.Own.Verdict, diag.Envoy, finder)
	}
}
