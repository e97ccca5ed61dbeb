package validate

import (
	"cmp"
	"math"
	"strings"

	"github.com/edsctl/edsctl/internal/base/stage"
	"github.com/edsctl/edsctl/internal/check/lint"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// decisiveProblems holds, for each client, the first problem in the client's own order of checks that stops it.
type decisiveProblems struct {
	first     [len(diag.Clients)]*ruled
	order     [len(diag.Clients)]order
	overLimit bool
}

func (d *decisiveProblems) consider(c *lint.Context, r *ruled) {
	d.overLimit = d.overLimit || r.Rule == "limit-exceeded"
	for _, client := range diag.Clients {
		if out := r.outcomes[client]; !stage.Decides(out.Stage) || out.Effect < diag.Drop {
			continue
		}
		if o := orderOf(c, client, r); d.first[client] == nil || o.compare(d.order[client]) < 0 {
			d.first[client], d.order[client] = new(*r), o
		}
	}
}

func (d *decisiveProblems) verdict(c *lint.Context, client diag.Client) diag.Verdict {
	if d.overLimit {
		return diag.Verdict{Kind: diag.NotApplicable, Message: "the document exceeds a limit and was not read"}
	}
	first := d.first[client]
	if first == nil {
		if c.Resource.Kind() != eds.KindAssignment && c.Cluster == nil {
			return diag.Verdict{Kind: diag.NotApplicable, Message: "no assignment found"}
		}
		return diag.Verdict{Kind: diag.Accept}
	}
	out := first.outcomes[client]
	v := diag.Verdict{Kind: diag.Ignored, Rule: first.Rule, Message: cmp.Or(out.Message, first.Message)}
	switch out.Effect {
	case diag.Crash:
		v.Kind = diag.Crashes
	case diag.Reject:
		v.Kind = diag.Rejected
	}
	return v
}

// cause returns the finding behind a verdict, or nil. Like the verdict, it does not depend on the levels of rules.
func (d *decisiveProblems) cause(v diag.Verdict, client diag.Client, finder *eds.Finder) *diag.Finding {
	if v.Rule == "" {
		return nil
	}
	f, _ := finding(d.first[client], Options{Clients: []diag.Client{client}}, true, finder) // no rule is off
	return &f.Finding
}

// addCauses puts the deciding findings beside the verdicts of a resource.
func (d *decisiveProblems) addCauses(r *Resource, finder *eds.Finder) {
	for _, client := range diag.Clients {
		r.Subjects[client].Cause = d.cause(r.Verdicts[client], client, finder)
	}
}

// subjects returns what each client's verdict on a resource applies to.
func (d *decisiveProblems) subjects(r *eds.Resource) (subjects [len(diag.Clients)]coverage.Subject) {
	for _, client := range diag.Clients {
		byCluster := d.first[client] != nil && d.order[client].phase == 0
		subjects[client] = coverage.OfResource(r, byCluster)
	}
	return subjects
}

// grpcVerdict is the verdict of gRPC where there is a resource for it, else says why there is none.
func (d *decisiveProblems) grpcVerdict(c *lint.Context) diag.Verdict {
	if c.Source == eds.FromBootstrap {
		return diag.Verdict{Kind: diag.NotApplicable, Message: "gRPC does not read an Envoy bootstrap"}
	}
	if !appliesToGRPC(c) {
		return diag.Verdict{Kind: diag.NotApplicable, Message: "the input cannot be parsed"}
	}
	return d.verdict(c, diag.GRPC)
}

// appliesToGRPC tells whether gRPC ever gets the resource: not of a bootstrap, nor of text that Envoy cannot read.
func appliesToGRPC(c *lint.Context) bool {
	if entry := c.Resource.NamedBy; entry != nil && entry.Unreadable {
		return false
	}
	return c.Source != eds.FromBootstrap && !c.Resource.Unreadable && (!c.InLoadAssignment() || c.Cluster == nil || !c.Cluster.Unreadable)
}

// order is the place of a finding in a client's order of checks. Within one place it is that of production.
type order struct {
	phase    int // 0: the cluster, before there is an assignment
	stage    diag.Stage
	at       diag.Position // of what JSON is read for, from its beginning to its end
	locality int           // gRPC's stages 06 run locality by locality, 06d to 06g endpoint by endpoint
	endpoint int
}

func (a order) compare(b order) int {
	return cmp.Or(cmp.Compare(a.phase, b.phase), cmp.Compare(a.coarse(), b.coarse()),
		cmp.Compare(a.at.Line, b.at.Line), cmp.Compare(a.at.Column, b.at.Column), cmp.Compare(a.locality, b.locality),
		cmp.Compare(a.endpoint, b.endpoint), cmp.Compare(a.stage, b.stage))
}

// coarse is the stage without the letter of gRPC's stages 06.
func (a order) coarse() diag.Stage {
	if a.perLocality() {
		return "06"
	}
	return a.stage
}

func (a order) perLocality() bool {
	return len(a.stage) > 2 && a.stage[:2] == "06" && a.stage[2] != '-'
}

func orderOf(c *lint.Context, client diag.Client, r *ruled) order {
	o := order{phase: 1, stage: r.outcomes[client].Stage}
	if r.in != c || !c.InLoadAssignment() && aboutCluster(r, o.stage) {
		o.phase = 0 // without its cluster nobody asks for the assignment
	}
	if n := r.in.Resource.Node; strings.HasPrefix(string(o.stage), "00") && n.IsValid() && n.Document().Format == document.JSON {
		o.at = r.Span.Start
	}
	if !o.perLocality() {
		return o
	}
	o.locality, o.endpoint = -1, -1
	for i := 0; i+1 < len(r.Path); i++ {
		switch {
		case r.Path[i].Name == "endpoints" && i == 0:
			o.locality = r.Path[i+1].Index
		case r.Path[i].Name == "lb_endpoints":
			o.endpoint = r.Path[i+1].Index
		}
	}
	switch o.stage[:3] {
	case "06a", "06b", "06c":
		o.endpoint = -1
	case "06g":
		if o.endpoint < 0 {
			o.endpoint = math.MaxInt // the locality's own metadata comes after its endpoints
		}
	}
	return o
}
