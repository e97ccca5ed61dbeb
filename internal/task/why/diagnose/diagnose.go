// Package diagnose says why requests fail, why configuration is not applied, or why a host gets the share that it does. It
// decides none of that itself: it joins the findings of validate, the facts about proxies, the results of simulations and the
// events in logs, and orders them along the chain from the control plane to the host.
//
// It leaves out what carries no user traffic: the load_assignment of an EDS cluster, which Envoy ignores, the routes that remain
// only while a listener drains, and the listeners for readiness, statistics and admin pages.
//
// The prefix of a file names its stage:
//
//   - walk follows requests through the configuration, from the routes to the hosts;
//   - ledger accounts for the failures that a proxy has counted, by their reasons;
//   - traffic turns those failures into causes, and weighs the causes from the configuration against them;
//   - logs adds what Envoy's own log and its access logs show;
//   - updates compares what a proxy holds with its source.
package diagnose

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// ErrNothingFound is returned if the input has neither configuration nor logs.
var ErrNothingFound = errors.New("no Envoy configuration, admin page or log found")

type diagnosis struct {
	Question
	*Report
	inv         *workspace.Inventory
	proxies     map[string]*proxy // the running ones, by the name of their input
	causes      map[causeKey]*Cause
	comparisons map[string][]*comparison // by the name of the proxy
	budget      simulate.Budget

	named          map[string]bool // the clusters that Name stands for
	namedResources []*eds.Resource // those of them that the input has

	findings    findingIndex
	examined    map[string]bool // the names of the clusters and assignments that the question leads to
	inQuestion  []*eds.Resource // the clusters that it leads to
	filters     map[string]bool // the names of those that requests pass and that may answer them
	passed      passedChains
	path        requestPath
	selected    bool // a host matches Endpoints
	lacksSecret bool // a cluster in the question needs a secret that has not arrived

	sawResponses bool     // a running proxy was seen to serve requests
	successes    []string // the requests of each proxy in whose window none failed, as the start of a sentence
	idle         []Gap    // what the observation of running proxies leaves open if nothing fails
}

// causeKey identifies the state of one resource of one proxy.
type causeKey struct {
	proxy   string
	code    Code
	kind    admindump.SubjectKind
	subject string
}

// inputs is one reading of the arguments.
type inputs struct {
	args    []string
	ws      *workspace.Workspace
	inv     *workspace.Inventory // nil if err leaves nothing to diagnose
	checked *workspace.Validation
	err     error
}

func openInputs(ctx context.Context, config workspace.Config, args []string) *inputs {
	in := &inputs{args: args}
	if in.ws, in.err = workspace.Open(ctx, config); in.err == nil {
		in.inv, in.checked, in.err = in.ws.Examine(ctx, args)
	}
	return in
}

// diagnose diagnoses the inputs that the arguments name. If some cannot be read, it returns both a report and an error.
func (in *inputs) diagnose(ctx context.Context, q Question) (*Report, error) {
	inv, inputErr := in.inv, in.err
	if inv == nil {
		return nil, inputErr
	}

	d := &diagnosis{
		Question: q, Report: &Report{Causes: []*Cause{}, Unchecked: []Gap{}, Notes: diag.Notes{}}, inv: inv,
		proxies: map[string]*proxy{}, causes: map[causeKey]*Cause{}, examined: map[string]bool{}, filters: map[string]bool{},
		passed: passedChains{},
	}
	d.resolveName()
	inputErr = d.adoptStats(inputErr)
	d.compareSources(ctx)
	inputErr = errors.Join(inputErr, d.readProxies())
	inputErr = errors.Join(inputErr, d.indexFindings(in.checked))
	if err := d.followTraffic(); err != nil {
		return nil, errors.Join(inputErr, err)
	}
	inputErr = errors.Join(inputErr, d.addTraffic())
	d.deferUnloadedFailures()
	d.addFindings()
	d.applyDoubts()
	d.addLogs()

	examinedNothing := d.Checked == (Checked{}) && len(d.Causes) == 0
	gapsSayWhy := len(d.Unchecked) > 0 && len(inv.Templates) == 0
	if examinedNothing && !gapsSayWhy {
		return nil, cmp.Or(inputErr, d.nothingFound(in.ws.UnreadLogs(ctx, in.args)))
	}

	for _, g := range q.Unread {
		d.gap(g.What, g.Command)
	}
	d.gapForLogs(in.ws.UnreadLogs(ctx, in.args))
	for _, f := range inv.Files {
		if f.Log == nil {
			// All facts about an Envoy are causes, but of a gRPC client only those that concern the names in its address.
			isCause := func(n diag.Note) bool { return admindump.EndsAllClear(n) && !f.IsClientStatus() }
			isCauseOrGap := func(n diag.Note) bool { return isCause(n) || n.Code == admindump.StatsUnread }
			d.addNotes(slices.DeleteFunc(slices.Clone(f.Limitations()), isCauseOrGap)...)
		}
	}
	d.addNotes(inv.Mesh.Notes...)
	d.addNotes(inv.Mesh.Unevaluated.NotesForOneCaller("edsctl why PATH...")...)

	d.linkUpdates()
	d.narrow()
	d.raiseRoots()
	d.sortAndMerge()
	d.completeTexts()
	d.nameEnvironments()
	d.addGeneralGaps()
	d.Cluster = d.describeCluster()
	return d.Report, errors.Join(inputErr, ctx.Err())
}

// nameEnvironments gives each cause those that have all its listed evidence or, if it has gathered several, any of it.
func (d *diagnosis) nameEnvironments() {
	environments := d.inv.Environments()
	for _, c := range d.Causes {
		counts, listed := map[string]int{}, 0
		for _, e := range c.Evidence {
			names := environments.Of(e.File, c.Subject)
			listed += min(len(names), 1)
			for _, name := range names {
				counts[name]++
			}
		}

		c.Environments = slices.Sorted(maps.Keys(counts))
		if common := slices.DeleteFunc(slices.Clone(c.Environments), func(name string) bool { return counts[name] < listed }); len(common) > 0 {
			c.Environments = common
		}
	}
}

// add records a cause, and returns it or an equal one that was recorded before. A share can have the code of a fault, such
// as a panic, but predicts no failure. So find does not return it, and sortAndMerge joins equal ones.
func (d *diagnosis) add(c Cause) *Cause {
	if c.Effect == Share {
		d.Causes = append(d.Causes, &c)
		return &c
	}

	key := causeKey{c.proxy, c.Code, c.kind, c.Subject}
	if known := d.causes[key]; known != nil && known.Message == c.Message {
		known.absorb(&c)
		return known
	}
	d.causes[key], d.Causes = &c, append(d.Causes, &c)
	return &c
}

// remove withdraws a cause that another has taken in.
func (d *diagnosis) remove(c *Cause) {
	delete(d.causes, causeKey{c.proxy, c.Code, c.kind, c.Subject})
	d.Causes = slices.DeleteFunc(d.Causes, func(other *Cause) bool { return other == c })
}

func (c *Cause) absorb(other *Cause) {
	c.raise(other.Effect)
	for _, e := range other.Evidence {
		if len(c.Evidence) < maxEvidence && !slices.Contains(c.Evidence, e) {
			c.Evidence = append(c.Evidence, e)
		}
	}
}

// maxEvidence bounds the evidence of one cause, which could otherwise list every host or route.
const maxEvidence = 20

// find returns the cause about a resource that has the first of the codes, or nil.
func (d *diagnosis) find(proxy string, kind admindump.SubjectKind, subject string, codes ...Code) *Cause {
	for _, code := range codes {
		if c := d.causes[causeKey{proxy, code, kind, subject}]; c != nil {
			return c
		}
	}
	return nil
}

// addNotes words the notes of other packages for this command.
func (d *diagnosis) addNotes(notes ...diag.Note) {
	for _, n := range diag.Notes(notes).WithAdvice(d.Advice) {
		d.insertNote(len(d.Notes), n)
	}
}

func (d *diagnosis) note(code, format string, args ...any) {
	d.addNotes(diag.Notef(code, format, args...))
}

func (c *Cause) isAbout(kind admindump.SubjectKind, subject string) bool {
	return c.kind == kind && c.Subject == subject
}

// raiseRoots makes a cause as severe as its consequences, so that it is listed before them.
func (d *diagnosis) raiseRoots() {
	for _, c := range d.Causes {
		// Envoy asks for listeners after clusters, so if both are missing, the control plane has sent nothing.
		lacksListeners := c.Code == notReceived && c.isAbout(admindump.OfType, "LDS")
		switch {
		case c.Code == clusterMissing, lacksListeners:
			d.raiseAll(c, func(root *Cause) bool { return root.isAbout(admindump.OfType, "CDS") })
		case c.Code == initializing:
			d.raiseAll(c, func(root *Cause) bool { return root.Code == notReceived })
		case c.Code == warming && c.kind == admindump.OfListener:
			d.raiseAll(c, func(root *Cause) bool { return root.Code == notReceived && root.kind != admindump.OfCluster })
		}
	}

	for _, c := range d.Causes {
		if c.Effect == Failing && (c.stage == atDelivery || c.stage == atWarming) {
			d.raiseAll(c, func(root *Cause) bool { return root.Code == disconnected })
		}
	}
}

func (d *diagnosis) raiseAll(consequence *Cause, isRoot func(*Cause) bool) {
	for _, root := range d.Causes {
		appliesToProxy := root.proxy == consequence.proxy || root.proxy == ""
		if root.Effect == NotApplied && appliesToProxy && isRoot(root) {
			root.raise(consequence.Effect)
		}
	}
}

// sortAndMerge orders the causes, and lists one that several proxies or routes share only once.
func (d *diagnosis) sortAndMerge() {
	d.Causes = slices.Insert(d.Causes, 0, d.localityCauses()...)
	slices.SortStableFunc(d.Causes, func(a, b *Cause) int {
		return cmp.Or(
			a.rank()-b.rank(),
			int(min(a.stage, atRoute)-min(b.stage, atRoute)),
			cmp.Compare(a.basis(), b.basis()),
			cmp.Compare(b.weight(), a.weight()),
			int(a.stage-b.stage))
	})

	first := map[string]*Cause{}
	merged := d.Causes[:0]
	for _, c := range d.Causes {
		key := c.mergeKey()
		if known := first[key]; known != nil {
			known.absorb(c)
			known.Measured.add(c.Measured)
			continue
		}
		first[key] = c
		c.Evidence = c.Evidence[:min(len(c.Evidence), maxEvidence)]
		merged = append(merged, c)
	}
	d.Causes = merged
}

// mergeKey is the same for the causes that are listed as one.
func (c *Cause) mergeKey() string {
	key := cmp.Or(c.group, c.Message) + c.PartOf
	if m := c.Measured; m != nil && !m.joined {
		key = fmt.Sprint(key, m.ledger.target, m.period.kind, c.Effect)
	}
	return key
}

// add includes another measurement if it is for the same kind of period. Either may be nil.
func (m *Measurement) add(other *Measurement) {
	if m == nil || other == nil || m.period.kind != other.period.kind {
		return
	}
	m.Failed += other.Failed
	m.Total += other.Total
	m.severalTargets = m.severalTargets || m.ledger.target != other.ledger.target
}

// completeTexts finishes the messages and fixes, which must wait until equal causes have been merged.
func (d *diagnosis) completeTexts() {
	d.explainNoFailover()
	d.leadWithMeasurements()
	d.noteSuccesses()
	d.notePastEvents()
	d.pointToObjects()
}

// rank orders the causes by their effect, or by that of the failures which they explain.
func (c *Cause) rank() int { return stronger(c.Effect, cmp.Or(c.explains, Warning)).rank() }

// weight orders the causes from the routes on: what has failed comes before what would.
func (c *Cause) weight() int64 {
	if c.Measured == nil || c.Effect == Warning || c.Code == unexplained {
		return c.failures
	}
	return c.Measured.Failed
}

// clientVersion names the client for which the rules were applied.
func (d *diagnosis) clientVersion() string {
	if d.Client == diag.GRPC {
		return "gRPC"
	}
	return fmt.Sprintf("Envoy 1.%d", cmp.Or(d.inv.Files[0].Profile.Validation.EnvoyVersion, envoyapi.NewestEnvoy))
}
