package validate

import (
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/stage"
	"github.com/edsctl/edsctl/internal/check/lint"
	"github.com/edsctl/edsctl/internal/text/redact"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// ruler gives problems their rules and outcomes. It keeps the facts of the last context.
type ruler struct {
	context *lint.Context
	facts   [len(diag.Clients)]*lint.Facts

	config   proto.Message // the bootstrap, listener or routes that are judged; nil for a cluster or an assignment
	searched proto.Message // the message whose secrets are known
	secrets  redact.Secrets
}

// hideSecrets removes the keys and tokens of the judged message from a problem.
func (u *ruler) hideSecrets(p *produced) {
	m := u.config
	if c := p.in.Cluster; m == nil && c != nil && c.Message != nil {
		m = c.Message
	}
	if m != nil && m != u.searched {
		u.searched, u.secrets = m, redact.InMessage(m)
	}
	u.secrets.HideProblem(&p.Problem)
}

// apply returns false for a problem that has no effect on any client, unless its rule is advice.
func (u *ruler) apply(p produced) (ruled, bool) {
	c := p.in
	if c != u.context {
		u.context = c
		for _, client := range diag.Clients {
			u.facts[client] = c.Facts(client)
		}
	}
	r := ruled{produced: p, rule: lint.Lookup(p.Rule)}
	if r.rule == nil {
		panic("rule " + p.Rule + " is not in the registry") // a producer's mistake, found by its own tests
	}
	if c.EnvoyOnly && !r.rule.Departs && effectOf(c, diag.Envoy, &r, u.facts[diag.Envoy]) == diag.None {
		return r, false
	}
	u.hideSecrets(&r.produced)
	for _, client := range diag.Clients {
		r.outcomes[client] = outcome(c, client, &r, u.facts[client])
	}
	aboutListener := u.config != nil && r.outcomes[diag.GRPC].Effect != diag.None
	if !c.GRPCReads() && !aboutSurroundings(p.Path) && !aboutListener {
		r.outcomes[diag.GRPC] = diag.Outcome{Stage: stage.Never}
	}
	return r, r.rule.Departs || r.outcomes[diag.Envoy].Effect != diag.None || r.outcomes[diag.GRPC].Effect != diag.None
}

func override(p *diag.Problem, client diag.Client) diag.Override {
	if client == diag.GRPC {
		return p.GRPC
	}
	return p.Envoy
}

func effectOf(c *lint.Context, client diag.Client, r *ruled, facts *lint.Facts) diag.Effect {
	if effect := override(&r.Problem, client).Effect; effect != nil {
		return *effect
	}
	effect := r.rule.Effect(client, facts)
	if client == diag.Envoy {
		return byFlag(c, &r.Problem, effect)
	}
	return effect
}

// outcome is what a client does with a problem.
func outcome(c *lint.Context, client diag.Client, r *ruled, facts *lint.Facts) diag.Outcome {
	o := override(&r.Problem, client)
	effect := effectOf(c, client, r, facts)
	out := diag.Outcome{Effect: effect, Stage: o.Stage}
	if out.Stage == stage.OfRule {
		out.Stage = chooseStage(c, r.rule.Stages[client], effect)
	}
	if effect == diag.None || o.Message == "" {
		return out
	}
	out.Message = strings.ToValidUTF8(o.Message, "") // as logs are read
	if client == diag.Envoy {
		out.Message, _, _ = strings.Cut(frame(c, r, &out), "\x00") // it is logged as a C string
	}
	return out
}

// chooseStage chooses among the alternatives of a rule's stage.
func chooseStage(c *lint.Context, alternatives []diag.Stage, effect diag.Effect) diag.Stage {
	if len(alternatives) == 1 {
		return alternatives[0]
	}
	last := alternatives[len(alternatives)-1]
	if last == stage.Never { // decides only where it rejects
		if effect >= diag.Reject {
			return alternatives[0]
		}
		return last
	}
	if readsText(c) {
		return alternatives[0]
	}
	return last
}

// readsText tells whether Envoy reads the resource as text, not as binary protobuf.
func readsText(c *lint.Context) bool {
	switch c.Source {
	case eds.FromSotW, eds.FromDelta:
		return false
	case eds.FromFile:
		return c.Resource.Node.IsValid()
	}
	return true
}

// deprecated begins the warning about a deprecated field, not the refusal.
const deprecated = "Deprecated field: "

// frame adds to Envoy's text what it prints around it, by the stage and the source.
func frame(c *lint.Context, r *ruled, o *diag.Outcome) string {
	switch {
	case strings.HasPrefix(o.Message, "type ") && isUnknown(r.Rule):
		if o.Effect >= diag.Reject {
			return "Protobuf message (" + o.Message + ") has unknown fields"
		}
		return "Unknown field: " + o.Message
	case o.Effect < diag.Reject:
	case strings.HasPrefix(o.Message, deprecated):
		return strings.TrimPrefix(o.Message, deprecated)
	case o.Stage == stage.Constraints:
		return "Proto constraint validation failed (" + o.Message + ")"
	case r.Rule == "eds-ads-not-configured": // thrown while the response is read, so that it is not about one cluster
	case o.Effect == diag.Reject && stage.BuildsCluster(o.Stage) && refusesCDS(c, r, o.Stage):
		return "Error adding/updating cluster(s) " + c.ClusterName() + ": " + o.Message
	}
	return o.Message
}

// refusesCDS tells whether a refusal in a stage refuses a cluster that came by CDS.
func refusesCDS(c *lint.Context, r *ruled, at diag.Stage) bool {
	if c.InLoadAssignment() {
		return c.Source == eds.FromCDS
	}
	return c.Origin == eds.OriginCDS && aboutCluster(r, at)
}

// aboutCluster tells whether a problem of an assignment that comes by EDS is one of the cluster that asks for it.
func aboutCluster(r *ruled, at diag.Stage) bool {
	return aboutSurroundings(r.Path) || at == stage.ClusterType
}
