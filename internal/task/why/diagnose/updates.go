package diagnose

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/admin/delivery"
	"github.com/edsctl/edsctl/internal/base/parallel"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/status/drift"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Sources says what running proxies are compared with, besides the files of the input.
type Sources struct {
	Servers []Server
	Timeout time.Duration // for each reading of a proxy, and for each query of a server
	Settle  time.Duration // see drift.Options
	// Wait, if set, is called before a server is asked, and its result when the comparisons have ended.
	Wait func() (done func())

	onServed func(servedTo) // called with what each server sent to each proxy
}

// Server is a control plane that is asked as each proxy's node.
type Server struct {
	Name      string
	Reference drift.Reference
	Names     []string // the clusters or assignments to compare; empty for all

	slicesIn string // set instead of Name for EndpointSlices: what a sentence calls them
}

// comparison is the outcome of comparing one input with one source. A gRPC process has a verdict for each node.
type comparison struct {
	*drift.Report
	source   string // as a sentence names it
	isServer bool
	isSlices bool
	err      error
}

// HasProxy reports whether any of the files holds the saved pages of a proxy that can be compared with a source.
func HasProxy(files []*workspace.File) bool { return slices.ContainsFunc(files, hasPages) }

func hasPages(f *workspace.File) bool {
	if f.Err != nil || f.Pages == nil {
		return false
	}
	return f.Pages.Dump.Name != "" || f.Pages.Hosts.Name != ""
}

// compareSources compares each running proxy with the servers, and then with the files that define its resources.
func (d *diagnosis) compareSources(ctx context.Context) {
	var proxies, files []*workspace.File
	for _, f := range d.inv.Files {
		switch {
		case hasPages(f), f.Err == nil && d.Live[f.Name] != nil:
			proxies = append(proxies, f)
		case f.IsDesiredState():
			files = append(files, f)
		}
	}

	sources := slices.Clone(d.Sources.Servers)
	if len(proxies) > 0 {
		sources = append(sources, d.sourcesIn(files)...)
	}
	if len(d.Sources.Servers) > 0 && d.Sources.Wait != nil {
		defer d.Sources.Wait()()
	}

	results := make([][]*comparison, len(proxies))
	parallel.For(len(proxies), source.MaxConnections, func(i int) {
		for _, s := range sources {
			results[i] = append(results[i], d.compare(ctx, proxies[i], s))
		}
	})

	d.comparisons = map[string][]*comparison{}
	for i, f := range proxies {
		d.comparisons[f.Name] = results[i]
	}
}

// sourcesIn returns what files say that a proxy should hold: its configuration, and the addresses in EndpointSlices.
func (d *diagnosis) sourcesIn(files []*workspace.File) (sources []Server) {
	var all []k8s.Slice
	var names []string
	var configs []*workspace.File
	for _, f := range files {
		if found := endpointSlicesIn(f); len(found) > 0 {
			all = append(all, found...)
			names = append(names, f.Name)
		} else {
			configs = append(configs, f)
		}
	}

	if len(configs) > 0 {
		sources = append(sources, Server{Reference: drift.SharedFiles(configs)})
	}
	if len(all) == 0 {
		return sources
	}

	reference, err := drift.Slices(all)
	if err != nil {
		d.gap("whether the proxy holds what the EndpointSlices list: "+err.Error(), "")
		return sources
	}
	name := "Kubernetes"
	if len(names) == 1 {
		name = names[0]
	}
	return append(sources, Server{Reference: reference, slicesIn: name})
}

func endpointSlicesIn(f *workspace.File) []k8s.Slice {
	if !k8s.MentionsSlices(f.Data) {
		return nil
	}
	found, _ := k8s.ReadSlices(f.Data) // loading the file has reported its errors
	return found
}

func (d *diagnosis) compare(ctx context.Context, f *workspace.File, s Server) *comparison {
	var proxy drift.Source
	if client := d.Live[f.Name]; client != nil {
		proxy = drift.Live{Client: client, First: client.Reading()}
	} else {
		proxy = drift.SavedPages(f.Pages)
	}
	options := drift.Options{Reference: s.Reference, Names: s.Names, Timeout: d.Sources.Timeout, Settle: d.Sources.Settle, Concurrency: 1}
	c := &comparison{source: cmp.Or(s.Name, s.slicesIn, "the files"), isServer: s.Name != "", isSlices: s.slicesIn != ""}
	c.Report, c.err = drift.Run(ctx, []drift.Source{proxy}, options)
	return c
}

// isUsable reports whether the proxy was read, and had something in common with the source.
func (c *comparison) isUsable() bool {
	return c.err == nil && c.Proxies[0].State != drift.Unreachable && !errors.Is(c.Proxies[0].Err, drift.ErrUnrelated)
}

// reasons returns the reasons of all verdicts.
func (c *comparison) reasons() []*drift.Reason {
	var all []*drift.Reason
	for _, p := range c.Proxies {
		all = append(all, p.Reasons...)
	}
	return all
}

type reasonKey struct {
	code drift.Code
	admindump.Subject
}

func keyOf(r *drift.Reason) reasonKey {
	return reasonKey{r.Code, admindump.Subject{Kind: r.Kind, Name: r.Subject}}
}

// takeVerdict lets the first source that a proxy was compared with judge the facts of its state.
func (p *proxy) takeVerdict(comparisons []*comparison) {
	i := slices.IndexFunc(comparisons, (*comparison).isUsable)
	if i < 0 {
		return
	}
	p.verdict = map[reasonKey]*drift.Reason{}
	for _, r := range comparisons[i].reasons() {
		p.verdict[keyOf(r)] = r
	}
}

// reasonFor returns what the comparison makes of a fact, or nil.
func (p *proxy) reasonFor(f *admindump.Fact) *drift.Reason {
	return p.verdict[reasonKey{drift.Code(f.Code.Names().Reason), f.Subject}]
}

// isHistory reports whether a fact is a counted rejection that the comparison has shown to be past.
func (p *proxy) isHistory(f *admindump.Fact) bool {
	isCounted := f.Code == admindump.RejectionCounted || f.Code == admindump.FileUnparsable || f.Code == admindump.RejectedEarlier
	return isCounted && p.verdict != nil && p.reasonFor(f) == nil
}

// hasPassed reports whether a fact belonged to an update or a reconnection that had ended when the proxy was read again.
func (p *proxy) hasPassed(f *admindump.Fact) bool {
	passing := []Code{disconnected, notReceived, warming}
	wasReadAgain := p.live && p.verdict != nil
	return wasReadAgain && p.reasonFor(f) == nil && slices.Contains(passing, Code(f.Code.Names().Cause))
}

// explanationOf returns why an update has not arrived, or nil if neither the proxy nor its source shows that.
func (p *proxy) explanationOf(f *admindump.Fact) *delivery.Explanation {
	if r := p.reasonFor(f); r != nil && r.Explanation != nil {
		return r.Explanation
	}
	return f.Why
}

// explain adds the reason why an update has not arrived, which may be nil.
func (c *Cause) explain(why *delivery.Explanation) {
	if why == nil {
		return
	}
	c.Message += "; " + why.Message
	c.Fix = why.Fix
	c.Explanation = why.Code
}

// addComparisons adds the differences of a proxy from its sources. It returns an error for each server that it could not ask.
func (d *diagnosis) addComparisons(p *proxy) error {
	var errs []error
	for _, c := range d.comparisons[p.Name] {
		switch {
		case c.err != nil:
			errs = append(errs, fmt.Errorf("%s: %w", c.source, c.err))
		case c.isUsable():
			for _, r := range c.reasons() {
				errs = append(errs, d.addReason(p, c, r))
			}
			d.summarizeComparison(p, c)
			d.passOnServed(c)
		case errors.Is(c.Proxies[0].Err, drift.ErrUnrelated):
			d.gap("whether "+d.nameOf(p)+" holds what the files define, because it gets none of their clusters, assignments and routes through xDS", "")
		case c.isServer:
			d.passOnServed(c)
			errs = append(errs, fmt.Errorf("%s cannot be compared with %s: %w", p.Name, c.source, c.Proxies[0].Err))
		default:
			d.gap("whether "+d.nameOf(p)+" holds what the files define: "+c.Proxies[0].Reason, saveDump)
		}
	}
	return errors.Join(errs...)
}

// nameOf names a proxy in a sentence.
func (d *diagnosis) nameOf(p *proxy) string {
	if len(d.comparisons) > 1 {
		return p.Name
	}
	return clientNoun(p.client)
}

func (d *diagnosis) addReason(p *proxy, c *comparison, r *drift.Reason) error {
	switch r.Code {
	case drift.CodeDiffers:
		d.addDifference(p, c, r)
	case drift.CodeRejected: // Envoy only counts that of a listener which violates a constraint
		if r.Kind == admindump.OfListener && d.find(p.Name, r.Kind, r.Subject, rejected) == nil {
			d.add(Cause{
				Code: rejected, Effect: NotApplied, Subject: r.Subject, kind: r.Kind, stage: atRejection, proxy: p.Name, reason: r.Detail,
				Message: fmt.Sprintf("the proxy rejected %s: %s", keyOf(r).Subject, cmp.Or(r.Rejection.Message, phrase.Whole(r.Detail))),
				Fix:     fixRejected, Evidence: p.evidenceOf(r.Evidence),
			})
		}
	case drift.CodeNoListeners: // the proxy's own state shows the other cases
		if why := r.Explanation; why != nil && why.Code == delivery.CodeNotSubscribed {
			cause := Cause{Code: noListener, Effect: Failing, stage: atDelivery, proxy: p.Name, Message: "the proxy has no listeners", Evidence: []Evidence{{File: c.source}}}
			cause.explain(why)
			d.add(cause)
		}
	case drift.CodeAlternates:
		cause := Cause{
			Code: differs, Effect: NotApplied, Subject: r.Subject, kind: r.Kind, stage: atDelivery, proxy: p.Name, stale: []admindump.Subject{keyOf(r).Subject},
			Message: keyOf(r).String() + " goes back and forth between different endpoints", Evidence: []Evidence{{File: p.Name, Value: r.Detail}},
		}
		cause.explain(r.Explanation)
		d.add(cause)
	case drift.CodeComparisonFailed:
		return d.addFailedComparison(p, c, r)
	}
	return nil
}

// addFailedComparison returns an error unless the silence of the server is itself the answer.
func (d *diagnosis) addFailedComparison(p *proxy, c *comparison, r *drift.Reason) error {
	verdict := c.Proxies[slices.IndexFunc(c.Proxies, func(v *drift.Proxy) bool { return slices.Contains(v.Reasons, r) })]
	where := ""
	if len(verdict.Unanswered) > 0 {
		where = " in " + nameClusters(verdict.Unanswered)
	}

	why := r.Explanation
	isAnswer := func(other *drift.Reason) bool {
		return other != r && other.Explanation != nil && other.Explanation.Code == why.Code
	}
	switch {
	case drift.Refusal(verdict.Err) != nil:
		return QuestionError{drift.Refusal(verdict.Err)}
	case why != nil && slices.ContainsFunc(verdict.Reasons, isAnswer):
		return nil
	case why != nil && why.Code != delivery.CodeUnknownNode:
		cause := Cause{
			Code: differs, Effect: Possible, stage: atDelivery, proxy: p.Name, Evidence: []Evidence{{File: c.source, Value: r.Detail}},
			Message: "the proxy keeps its last endpoints" + where + ", because a new stream gets no assignment either",
		}
		cause.explain(why)
		d.add(cause)
		return nil
	}

	d.gap("whether "+d.nameOf(p)+" holds the configuration of "+c.source+where, "")
	switch {
	case !c.isServer, errors.Is(verdict.Err, drift.ErrNothingCompared):
		return nil
	case why != nil:
		return source.Unanswered("%s: no answer within %s: %s", c.source, d.Sources.Timeout, why.Message)
	case errors.Is(verdict.Err, drift.ErrTimeout):
		return source.Unanswered("%s: %s", c.source, verdict.Err)
	}
	return fmt.Errorf("%s: %w", c.source, verdict.Err)
}

// summarizeComparison adds the limits of a comparison, and says what it covers if the two agree.
func (d *diagnosis) summarizeComparison(p *proxy, c *comparison) {
	for _, v := range c.Proxies {
		if v.State != drift.InSync || len(v.Aspects) == 0 || v.LacksFiles {
			continue
		}
		var aspects []string
		for _, aspect := range v.Aspects {
			aspects = append(aspects, strings.ReplaceAll(string(aspect), "_", " "))
		}
		others := "listeners and secrets"
		if slices.Contains(v.Aspects, drift.Listeners) {
			others = "secrets"
		}
		if slices.Contains(v.Aspects, drift.Endpoints) {
			others = drift.UncomparedHostFields + ", " + others
		}
		d.note("in-sync", "%s agrees with %s in %s, but %s are not compared", d.nameOf(p), c.source, phrase.List(aspects, phrase.Many), others)
	}
	for _, n := range c.Notes {
		if !n.IsRemark && !n.IsMissingFile { // the finding about a missing file is a gap
			d.addNotes(diag.Note{Text: n.Message})
		}
	}
}
