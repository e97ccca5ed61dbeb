package diagnose

import (
	"cmp"
	"errors"
	"slices"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/status/drift"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/selector"
)

// proxy is a running client, read live or from its saved pages.
type proxy struct {
	*workspace.File
	admindump.State
	wiring
	client   diag.Client
	period   *period // of the counters by which it is judged
	live     bool
	narrowed bool // only some of its clusters were read
	listens  bool // it has an active listener

	plainAddress string // of its admin interface, if curl needs nothing else to reach it

	verdict map[reasonKey]*drift.Reason // of the comparison with its source; nil if there was none
	shared  sharedFaults
}

// fileOf returns the input that holds an admin page, such as "/stats".
func (p *proxy) fileOf(page string) string {
	if p.Pages == nil {
		return p.Name
	}
	return cmp.Or(map[string]string{"/stats": p.Pages.Stats.Name, "/clusters": p.Pages.Hosts.Name}[page], p.Name)
}

// readProxies adds the causes that the state of each running proxy shows, and its differences from its sources. It returns an
// error for each server that could not be asked.
func (d *diagnosis) readProxies() (err error) {
	for _, f := range d.inv.Files {
		live := d.Live[f.Name]
		status := d.savedClientStatus(f)
		isProxy := live != nil || f.Pages != nil || status != nil
		if f.Err != nil || !isProxy {
			continue
		}

		p := d.readProxy(f, status)
		d.proxies[f.Name] = p
		d.Checked.Proxies++
		if p.client == diag.GRPC {
			d.Checked.GRPCClients++
		}

		p.takeVerdict(d.comparisons[f.Name])
		p.findSharedFaults()
		for _, fact := range p.Facts {
			if live == nil || selects(live.Names, f, fact.Subject) {
				d.addFact(p, fact)
			}
		}
		err = errors.Join(err, d.addComparisons(p))
		d.addFailingPolls(p)
		d.addResendLoop(p)
		d.examineCountedClusters(p)
		d.completeState(p)
		d.addStateGaps(p)
	}
	return err
}

// readProxy returns the state and the counters of the client that a file stands for. status is its saved CSDS response, or nil.
func (d *diagnosis) readProxy(f *workspace.File, status *admindump.State) *proxy {
	live := d.Live[f.Name]
	p := &proxy{File: f, live: live != nil || status != nil, listens: len(f.Listeners()) > 0, wiring: newWiring()}
	p.narrowed = live != nil && len(live.Names) > 0
	if live != nil && live.Dial.Plaintext && source.WithoutNames(f.Name, live.Names) == "admin://"+live.Dial.Target {
		p.plainAddress = live.Dial.Target
	}
	p.readCounters(d.Observed[f.Name])

	switch {
	case status != nil:
		p.State = *status
		p.client = diag.GRPC
		d.hasClientStatus = true
		if slices.ContainsFunc(d.inv.Files, (*workspace.File).IsDesiredState) {
			d.gap("whether "+f.Name+" agrees with the other inputs, because only a live gRPC client is compared", askGRPCClient)
		}
	case f.LoneStats() != nil:
		p.State = *admindump.Inspect(&admindump.Pages{Stats: f.LoneStats()})
	case p.live:
		p.State = *live.State()
		p.client = live.Kind
	default:
		p.State = *f.State()
	}

	if f.Pages != nil && isV2Dump(f.Pages.Dump.Data) {
		p.ShowsListeners = false
		d.gap("the parts of "+f.Name+" that use the v2 API, which edsctl does not read", "")
	}
	p.dropMonitoring(p.period)
	return p
}

// savedClientStatus returns the state in the saved CSDS response of a gRPC process, or nil for any other file.
// One that was only found in a directory must not turn a diagnosis of Envoy into one of gRPC.
func (d *diagnosis) savedClientStatus(f *workspace.File) *admindump.State {
	isWanted := f.Named || d.Client == diag.GRPC
	if !isWanted || !f.IsClientStatus() || d.Live[f.Name] != nil {
		return nil
	}
	return f.State()
}

// runningProxy returns the name of an input if it is a running proxy, and otherwise "".
func (d *diagnosis) runningProxy(file string) string {
	if d.proxies[file] == nil {
		return ""
	}
	return file
}

// selects reports whether a subject can matter to the clusters or assignments with the given names, or to all if there are none.
func selects(names []string, f *workspace.File, of admindump.Subject) bool {
	if len(names) == 0 || of.Kind != admindump.OfCluster {
		return true
	}
	return slices.Contains(names, of.Name) ||
		slices.ContainsFunc(f.Resources, func(r *eds.Resource) bool { return r.ClusterName() == of.Name })
}

// evidenceOf places the evidence of a fact in the inputs.
func (p *proxy) evidenceOf(evidence []admindump.Evidence) []Evidence {
	var out []Evidence
	for _, e := range evidence {
		out = append(out, Evidence{File: p.fileOf(e.Page), Name: e.Name, Value: e.Value})
	}
	return out
}

func (p *proxy) hasListener(name string) bool {
	return slices.ContainsFunc(p.Listeners(), func(l eds.Listener) bool { return l.Message.GetName() == name })
}

// addFact adds the cause, note or gap for a fact about a proxy.
func (d *diagnosis) addFact(p *proxy, f *admindump.Fact) {
	if p.isHistory(f) {
		return
	}

	c := Cause{
		Code: Code(f.Code.Names().Cause), Effect: NotApplied, Subject: f.Name, Message: f.Message, Evidence: p.evidenceOf(f.Evidence),
		kind: f.Kind, proxy: p.Name, passed: p.hasPassed(f),
	}
	if f.Line > 0 && !p.live {
		c.Evidence = append(c.Evidence, Evidence{File: p.Name, Line: f.Line})
	}

	switch c.Code {
	case disconnected:
		p.describeDisconnection(&c, f)
	case streamsReset:
		if p.disconnection(admindump.Subject{}) != nil { // it has the same reason
			return
		}
		c.stage = atConnection
		c.Effect = Warning
		c.explain(f.Why)
	case rejected:
		if f.Code == admindump.RejectionCounted && p.rejection(f.Subject) != f {
			return
		}
		p.describeRejection(&c, f)
	case notReceived:
		if p.rejection(f.Subject) != nil { // that is why
			return
		}
		d.describeNotReceived(p, &c, f)
	case expired:
		c.stage = atDelivery
		c.Message = f.Subject.String() + " has no hosts, and its assignment has expired at least once, because it was not renewed within endpoint_stale_after"
		c.Fix = "make the control plane resend the assignment more often than endpoint_stale_after, or remove that setting"
	case initializing:
		c.stage = atWarming
		c.Effect = Failing
		c.Fix = "deliver the resources that it waits for, or set an initial_fetch_timeout other than 0"
	case drained:
		c.stage = atStartUp
		c.Effect = Failing
		c.Message = "the proxy has stopped listeners after /drain_listeners or for a shutdown, so they accept no connections"
		c.Fix = "restart the proxy, because a stopped listener does not start again"
	case noListener:
		c.stage = atDelivery
		c.Effect = Failing
		c.Fix = "make the control plane serve listeners to this node; a snapshot or response that leaves them out removes them"
		c.explain(p.explanationOf(f))
	case warming:
		c.stage = atWarming
		c.Fix = fixWarming
		if f.Code == admindump.WarmingListener {
			c.Effect = Failing
		}
		c.explain(p.explanationOf(f))
	default:
		d.addRemark(f)
		return
	}

	if f.Unusable && c.Code != notReceived {
		c.Effect = Failing
		c.Message += "; it has no valid version, so the calls that need it fail"
	}
	d.add(c)
}

// addRemark handles a fact that is no cause by itself. Those not named here are reported with the routes and hosts that they affect.
func (d *diagnosis) addRemark(f *admindump.Fact) {
	switch f.Code {
	case admindump.RejectedEarlier:
		d.note("earlier-rejection", "the proxy rejected an earlier update of %s, but its dump shows no error now", f.Subject.String())
	case admindump.ConnectionUnknown:
		d.gap("the connection to the control plane, because stats_matcher hides it", saveLog)
	}
}

const fixWarming = "deliver what it waits for, or set an initial_fetch_timeout other than 0; a control plane has to send the assignment again after each update of a cluster"

func usesEDS(r *eds.Resource) bool {
	return r.Cluster != nil && policy.ClusterType(r.Cluster.Message) == policy.TypeEDS
}

// completeState adds the limits of a proxy's pages, and what its configuration says about the causes in its state.
func (d *diagnosis) completeState(p *proxy) {
	for _, r := range p.Resources {
		for _, problem := range r.ProxyState() {
			switch problem.Rule {
			case admindump.DumpWithoutEndpoints:
				d.gap(endpointsNotDumped, saveDump)
			case admindump.PagesDisagree:
				d.note(problem.Rule, "%s", problem.Message)
			}
		}
		if c := d.find(p.Name, admindump.OfCluster, r.ClusterName(), warming); c != nil && selector.UsesDNS(r) {
			c.Fix = "check that the proxy's DNS resolver answers, or set wait_for_warm_on_init to false"
		}
	}

	if p.ShowsListeners && !p.listens {
		for _, c := range d.Causes {
			isAboutListeners := c.kind == admindump.OfListener || c.isAbout(admindump.OfType, "LDS")
			if c.proxy == p.Name && isAboutListeners {
				c.raise(Failing)
			}
		}
	}
}

const endpointsNotDumped = "the endpoints of EDS clusters and the health of hosts"
