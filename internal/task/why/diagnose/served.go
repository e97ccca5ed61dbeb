package diagnose

import (
	"context"
	"slices"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/admin/delivery"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/status/drift"
	"github.com/edsctl/edsctl/internal/traffic/served"
	"github.com/edsctl/edsctl/pkg/eds"
)

// servedTo is what a server sent when it was asked as one proxy.
type servedTo struct {
	*comparison
	proxy *drift.Proxy
}

func (d *diagnosis) passOnServed(c *comparison) {
	for _, p := range c.Proxies {
		if p.Served != nil && d.Sources.onServed != nil {
			d.Sources.onServed(servedTo{c, p})
		}
	}
}

// runWithServers diagnoses the inputs, and then what each server sent as if it were the only input. A proxy therefore cannot
// hide a cause that its server shows.
func runWithServers(ctx context.Context, config workspace.Config, in *inputs, q Question) (*Report, error) {
	var all []servedTo
	q.Sources.onServed = func(s servedTo) { all = append(all, s) }
	report, err := in.diagnose(ctx, q)
	if report == nil {
		return nil, err
	}
	q.Sources = Sources{}
	config.Istio = nil
	config.Renderings = nil
	for _, s := range all {
		load := func() (*eds.File, error) { return s.proxy.Served.File(s.source), nil }
		config.External = map[string]func() (*eds.File, error){s.source: load}
		// An error means that the server has nothing that the question is about.
		if own, _ := openInputs(ctx, config, []string{s.source}).diagnose(ctx, q); own != nil {
			report.addServed(s, own.Causes)
		}
	}
	report.pointToIgnoredWeights()
	return report, err
}

// addServed adds the causes in a server's resources that the report does not have yet.
func (r *Report) addServed(s servedTo, causes []*Cause) {
	known := slices.Clone(r.Causes)
	for _, c := range causes {
		isSelected := len(s.proxy.Names) == 0 || slices.Contains(s.proxy.Names, c.Subject)
		if !isSelected || c.Effect == Share {
			continue
		}
		if i := slices.IndexFunc(known, c.isShownBy); i >= 0 {
			known[i].addFinding(s.source, c)
			continue
		}
		c.Effect = s.effectOf(c)
		c.Message = "in what the control plane sends, " + c.Message
		r.Causes = append(r.Causes, c)
	}
	slices.SortStableFunc(r.Causes, func(a, b *Cause) int { return a.rank() - b.rank() })
}

// isShownBy reports whether a cause in a server's resources is one that a proxy's state has already shown.
func (c *Cause) isShownBy(known *Cause) bool {
	absences := []Code{admindump.ResourceNotReceived, notReceived, clusterMissing, noListener}
	isAbsence := slices.Contains(absences, known.Code) || known.Explanation == delivery.CodeNotServed
	switch {
	case c.verdict && known.Code == rejected:
		return known.Subject == c.Subject || slices.Contains(known.Evidence, ruleEvidence(string(c.Code)))
	case slices.Contains(absences, c.Code) && isAbsence:
		return known.Subject == c.Subject
	}
	return known.Code == c.Code && known.Subject == c.Subject
}

// addFinding makes the reason for which a server's resource is invalid part of the proxy's rejection.
func (c *Cause) addFinding(server string, finding *Cause) {
	if c.Code != rejected {
		return
	}
	evidence := Evidence{File: server, Name: string(finding.Code), Value: finding.Message}
	c.absorb(&Cause{Effect: c.Effect, Evidence: []Evidence{evidence}})
	if c.Explanation == "" {
		c.Fix = finding.Fix
	}
}

// effectOf returns what a cause that only the server shows means for the proxy. The proxy's own state decides whether requests
// fail, and it has accepted what it agrees with. That proves nothing for the settings of a listener, which are not compared.
// An invalid resource is therefore not applied if it is a listener, or if the proxy is out of sync in any way.
func (s servedTo) effectOf(c *Cause) Effect {
	isOfListener := c.kind != admindump.OfCluster && slices.Contains(served.Names(s.proxy.Served.Served.Listeners), c.Subject)
	switch {
	case c.Effect == Warning, plays(string(c.Code), ofNewAPI):
		return Warning
	case c.Code == admindump.ResourceNotReceived: // the proxy keeps its last version, and a new one would get none
		return Possible
	case c.verdict && isOfListener, c.verdict && s.proxy.State != drift.InSync:
		return NotApplied
	}
	return Warning
}
