package diagnose

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/diag"
)

// callers returns the sidecars and gateways that the question is about. For a request, these are the ones that know its host.
func (d *diagnosis) callers() []workspace.Sidecar {
	all := d.inv.Sidecars
	if d.Request == nil || len(all) < 2 {
		return all
	}
	serving := slices.DeleteFunc(slices.Clone(all), func(s workspace.Sidecar) bool { return !s.Serves(*d.Request, d.Listener) })
	if len(serving) > 0 {
		return serving
	}
	// The first gateway says that it has no route, whereas a sidecar would pass the request through.
	return all[:1]
}

// meshEffect returns the effect of a finding about a Kubernetes or Istio object, or "" if the question does not lead to it.
func (d *diagnosis) meshEffect(f *diag.Finding) Effect {
	for _, s := range d.inv.Sidecars {
		if clusters := s.ClustersOf(f); d.narrowed() && len(clusters) > 0 && !slices.ContainsFunc(clusters, d.wasExamined) {
			return ""
		}
	}
	switch {
	case f.Severity < diag.Warning:
		return ""
	case plays(f.Rule, gatewayCondition):
		failed := slices.ContainsFunc(d.Causes, func(c *Cause) bool { return c.Effect == Failing })
		if f.Severity == diag.Error && (failed || !d.narrowed()) {
			return Failing
		}
		return Warning
	case f.Severity == diag.Warning:
		return Warning
	case plays(f.Rule, invalidObject):
		return NotApplied
	}
	return Failing
}

// isMeshFinding reports whether a finding is about a Kubernetes or Istio object, which is not one of Envoy's resources.
func isMeshFinding(f *diag.Finding) bool {
	if f.Rule == string(routeShadowed) {
		return f.ResourceIndex < 0
	}
	return strings.HasPrefix(f.Rule, "istio-")
}

func (d *diagnosis) wasExamined(cluster string) bool { return d.examined[cluster] }

// addPolicyGaps names the policies by which the destinations can refuse requests.
func (d *diagnosis) addPolicyGaps() {
	var names []string
	for _, s := range d.callers() {
		for _, name := range s.Policies(d.wasExamined) {
			if !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	if len(names) > 0 {
		d.gap("whether these policies refuse the requests: "+phrase.List(names, phrase.Many), "")
	}
}
