package routing

import (
	"cmp"
	"slices"

	bootstrapv3 "github.com/envoyproxy/go-control-plane/envoy/config/bootstrap/v3"

	"github.com/edsctl/edsctl/internal/check/obstacle"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/text/decode"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// section is the place of a listener or route configuration in the input.
type section struct {
	file  *File
	entry *eds.Resource
	path  diag.Path // of a static listener in its bootstrap
}

func (p *Proxy) sectionsOf(flow *route.Flow) (sections []section) {
	for _, part := range flow.Parts() {
		file := p.fileOf(part.File)
		if file == nil {
			continue
		}
		for _, c := range file.Configs {
			if c.Message == part.Message {
				sections = append(sections, section{file, c.Entry, nil})
			}
			bootstrap, _ := c.Message.(*bootstrapv3.Bootstrap)
			for i, listener := range bootstrap.GetStaticResources().GetListeners() {
				if listener == part.Message {
					sections = append(sections, section{file, c.Entry, diag.Path{}.Field("bootstrap.static_resources.listeners").Index(i)})
				}
			}
		}
	}
	return sections
}

func (s section) contains(path diag.Path) bool {
	if s.path == nil {
		return len(path) == 0 || path[0].Name != "bootstrap"
	}
	return len(path) >= len(s.path) && slices.Equal(path[:len(s.path)], s.path)
}

// problems returns what the decoder found in the section.
func (s section) problems() []diag.Problem {
	return slices.DeleteFunc(slices.Concat(s.entry.Around, s.entry.Problems), func(p diag.Problem) bool { return !s.contains(p.Path) })
}

// hidesRouting reports whether a value that selects a route or its destination was not decoded.
func (s section) hidesRouting() bool {
	selects := func(step diag.Step) bool {
		return slices.Contains([]string{"domains", "match", "cluster", "weighted_clusters", "metadata_match"}, step.Name)
	}
	return slices.ContainsFunc(s.problems(), func(p diag.Problem) bool { return decode.RefusesBootstrap(p) && slices.ContainsFunc(p.Path, selects) })
}

// indexOf returns the index of a Config's entry in the report, or -1.
func (f *File) indexOf(entry *eds.Resource) int {
	return slices.IndexFunc(f.Report().Resources, func(r validate.Resource) bool {
		return r.Kind != "" && r.File == entry.File && r.Name == entry.Name && r.Start == entry.Start()
	})
}

// Rejects reports whether a client refuses the listener or the route configuration of a flow.
func (p *Proxy) Rejects(flow *route.Flow, client diag.Client) bool {
	rejection, _ := p.rejection(flow, client)
	return rejection != nil
}

// rejection returns a client's verdict if it does not accept the listener or route configuration of a flow. undecoded is set if
// the message lacks some of its text, so that no shares can be computed from it.
func (p *Proxy) rejection(flow *route.Flow, client diag.Client) (verdict *coverage.Decision, undecoded bool) {
	for _, s := range p.sectionsOf(flow) {
		if !decode.HasFatal(s.problems()) {
			if verdict := s.rejection(flow, client, false); verdict != nil {
				return verdict, false
			}
			continue
		}
		unknown := &coverage.Decision{Verdict: diag.Verdict{Kind: diag.Unknown, Message: s.file.Absence(s.entry).Error()}}
		return cmp.Or(s.rejection(flow, diag.Envoy, true), unknown), true // only Envoy has a verdict on text
	}
	return nil, false
}

// rejection returns the verdict of a client that rejects the section for a flow, or nil.
func (s section) rejection(flow *route.Flow, client diag.Client, undecoded bool) *coverage.Decision {
	report, i := s.file.Report(), s.file.indexOf(s.entry)
	if i < 0 || report.Resources[i].Verdicts[client].Kind != diag.Rejected {
		return nil
	}

	applies := func(f *diag.Finding) bool {
		hasOtherAuthority := f.Rule == "grpc-target-unmatched" && flow.MatchesDomain(client)
		return s.contains(f.Path) && !hasOtherAuthority
	}
	whole := obstacle.Verdicts(&report.Resources[i])[client]
	if applies(whole.Cause) {
		return &whole
	}
	// The client stops at an error that does not concern the flow, and its listener may have another one.
	for j, f := range report.Findings {
		if f.ResourceIndex == i && f.Clients[client].Effect >= diag.Reject && applies(&f) {
			return new(coverage.Rejection(&report.Findings[j], client))
		}
	}
	if undecoded {
		return &whole
	}
	return nil
}

// RejectionOf returns the first error for which Envoy rejects a bootstrap of the file, or its listeners or routes. It
// returns nil for the bootstrap of a running proxy, which has accepted all that it shows.
func (f *File) RejectionOf(b *eds.Bootstrap) *diag.Finding {
	for _, c := range f.Configs {
		if c.Entry.Bootstrap != b || c.Entry.Reported() {
			continue
		}
		if i := f.indexOf(c.Entry); i >= 0 && envoyRefuses(&f.Report().Resources[i]) {
			return f.Report().Resources[i].Subjects[diag.Envoy].Cause
		}
	}
	return nil
}

func envoyRefuses(r *validate.Resource) bool {
	kind := r.Verdicts[diag.Envoy].Kind
	return kind == diag.Rejected || kind == diag.Crashes
}

// ObstacleOf returns the first error in a bootstrap of the file, apart from its clusters, or nil.
func (f *File) ObstacleOf(b *eds.Bootstrap) *diag.Finding {
	for _, c := range f.Configs {
		if i := f.indexOf(c.Entry); i >= 0 && c.Entry.Bootstrap == b {
			if found := f.Report().Resources[i].Subjects[diag.Envoy].Obstacle; found != nil {
				return found
			}
		}
	}
	return nil
}
