package drift

import (
	"fmt"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/model/grpclib"
	"github.com/edsctl/edsctl/internal/traffic/served"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// Rejection is the finding for which a proxy would reject a resource. It is the zero value for a valid resource.
type Rejection struct{ Message, Rule string }

func (r Rejection) String() string { return fmt.Sprintf("%s [%s]", r.Message, r.Rule) }

func (r Rejection) inCluster(name string) Rejection {
	return Rejection{fmt.Sprintf("cluster %q: %s", name, r.Message), r.Rule}
}

// blame gives a rejection that the proxy has only counted its reason. r may be nil.
func (r *Reason) blame(found Rejection) {
	if r != nil && r.Detail == "" && found.Rule != "" {
		r.Rejection = found
		r.Detail = found.String()
	}
}

func (s *snapshot) validation() validate.Options {
	return validate.Options{Clients: []diag.Client{s.client}, Libraries: s.library(), EnvoyVersion: s.envoyVersion(), CustomTypes: []string{"*"}}
}

// rejections returns the findings that decide the rejections in a report.
func (s *snapshot) rejections(report validate.Report) []diag.Finding {
	return slices.DeleteFunc(slices.Clone(report.Findings), func(f diag.Finding) bool {
		if f.ResourceIndex < 0 {
			return true
		}
		verdict := report.Resources[f.ResourceIndex].Verdicts[s.client]
		return verdict.Kind != diag.Rejected || f.Rule != verdict.Rule
	})
}

// rejectionOf returns why the proxy would reject a resource.
func (s *snapshot) rejectionOf(r *eds.Resource) Rejection {
	if found := s.rejections(validate.Run([]*eds.Resource{r}, s.validation())); len(found) > 0 {
		return Rejection{found[0].Message, found[0].Rule}
	}
	return Rejection{}
}

// findRejected looks in a server's clusters, listeners and routes for the reasons of the rejections that Envoy has only counted.
func (s *snapshot) findRejected(fetched *source.Fetched, server string) {
	earlier := s.found.get(CodeRejectedEarlier, allLDS)
	isCounted := func(r *Reason) bool { return r.Code == CodeRejected && r.Detail == "" }
	if earlier == nil && !slices.ContainsFunc(slices.Collect(maps.Values(s.found)), isCounted) {
		return
	}
	report := validate.RunFile(fetched.File(server), s.validation())
	for _, f := range s.rejections(report) {
		found := Rejection{f.Message, f.Rule}
		switch r := report.Resources[f.ResourceIndex]; {
		case r.Kind == "RouteConfiguration":
			s.found.get(CodeRejected, routesNamed(r.Name)).blame(found)
		case r.Kind == "Listener" && earlier != nil: // Envoy records no error_state for a violated constraint of the API
			s.found.add(CodeRejected, listenerNamed(r.Name), earlier.Evidence...).blame(found)
		case r.Kind == "Listener":
			s.found.get(CodeRejected, allLDS).blame(found)
		case len(f.Path) > 0 && f.Path[0].Name == "cluster", r.Source == eds.FromCDS:
			s.found.get(CodeRejected, allCDS).blame(found.inCluster(r.Name))
		}
	}
	if _, isAnswered := fetched.Versions[served.Listeners]; isAnswered {
		s.found.remove(CodeRejectedEarlier, allLDS)
	}
}

// library is that of a gRPC client.
func (s *snapshot) library() diag.Libraries { return grpclib.OfUserAgent(s.node.GetUserAgentName()) }
