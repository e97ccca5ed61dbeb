// Package validate finds the mistakes in a configuration, and says whether Envoy and gRPC accept it. It turns the decoder's
// problems, the API's constraints and the checks of package lint into findings. A client's verdict is the first error in that
// client's own order of checks.
//
// To validate messages that a program already has, use [github.com/edsctl/edsctl/pkg/edscheck].
//
// For input that package eds has loaded, start with [RunFile], which checks a whole file, or with [Run], which checks only
// assignments and their clusters. [Update] says which parts of a new version a running Envoy does not apply.
//
// Only the names that docs/guide/library.md shows keep working in later releases. Any other may change or go.
package validate

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/parallel"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// NewestEnvoy is the newest minor version of Envoy whose behaviour is known.
const NewestEnvoy = envoyapi.NewestEnvoy

// Options of a run. The zero value judges as Envoy 1.40 does and takes the source from the shape.
type Options struct {
	Clients       []diag.Client            // whose effects decide the severity; empty: Envoy
	Source        eds.Source               // overrides the resource's own; empty: as loaded
	Origin        eds.Origin               // overrides the resource's own; empty: as loaded
	EnvoyVersion  int                      // minor version; 0: the newest known
	UnknownFields string                   // "default", "strict", "warn" or "ignore"; empty: default
	ExpectName    string                   // the name that the EDS cluster asks for
	RuleLevels    map[string]diag.Severity // by rule id: the severity whatever the effects; Off: not reported
	Getenv        func(string) string      // gRPC's environment variables; nil: none is set
	Cluster       *eds.Cluster             // stands for the cluster around every resource (--cluster)
	Workers       int                      // resources judged at a time; 0: as many as there are processors

	// Libraries are those that gRPC stands for if it is among the Clients. Otherwise, and by default, it stands for grpc-go.
	Libraries diag.Libraries

	// MayNotBeForGRPC is set if gRPC is among the Clients only by a guess. What fails only gRPC's calls is then no outage.
	MayNotBeForGRPC bool

	// AssignmentsOnly limits the checks to assignments, their clusters and the parts of a bootstrap that these depend on.
	AssignmentsOnly bool

	// AsDocumented accepts what the original API documents and today's clients lack: the v2 and v3alpha types of an assignment,
	// several drop categories, named endpoints and disable_overprovisioning. See Resource.Today.
	AsDocumented bool

	// CustomTypes are the message types that the proxy's build adds to Envoy: full names, or prefixes that end in "*".
	CustomTypes []string

	// Deployments, if set, links resources across files.
	Deployments *deployment.Set

	// Responses has the other resources of the responses that are judged. If it is nil, only those of the run count.
	Responses *Responses

	// OtherClients, if set, returns the clients that read a resource besides Clients.
	OtherClients func(*eds.Resource) []diag.Client

	// FileLevels take the place of RuleLevels for the findings in some files, by their names.
	FileLevels map[string]map[string]diag.Severity

	// MaxFindings limits the findings that are kept for each rule and severity; 0 keeps all. The rest are counted in
	// Report.Omitted and still decide verdicts. A finding with very long texts counts as several.
	MaxFindings int

	// EnvoyOnly tells Judge that only Envoy's verdict is needed. That of gRPC may then miss errors.
	EnvoyOnly bool

	verdictsOnly bool // the findings will be discarded
}

// For returns the options with all the clients of one resource.
func (o Options) For(r *eds.Resource) Options {
	if o.OtherClients == nil {
		return o
	}
	if others := o.OtherClients(r); len(others) > 0 {
		o.Clients = slices.Compact(slices.Sorted(slices.Values(slices.Concat(selected(o.Clients), others))))
	}
	return o
}

// level is the severity that was set for a rule in a file.
func (o *Options) level(file, rule string) (severity diag.Severity, set bool) {
	levels, ok := o.FileLevels[file]
	if !ok {
		levels = o.RuleLevels
	}
	severity, set = levels[rule]
	return severity, set
}

// Run judges resources. The order of the report does not depend on the number of workers.
func Run(resources []*eds.Resource, o Options) Report {
	all := newCollector(o.MaxFindings)
	return all.report(judgeByAPI(resources, o, all))
}

// Judge returns the verdicts that [Run] gives one resource. It does not list the errors in the rest of the response, and so is
// cheap enough to call for each resource of a large one.
func Judge(r *eds.Resource, o Options) Resource {
	o.verdictsOnly = true
	return judgeByAPI([]*eds.Resource{r}, o, newCollector(1))[0]
}

// judgeAll returns the verdicts on the resources and adds their findings to all.
func judgeAll(resources []*eds.Resource, o Options, all *collector) []Resource {
	judged := make([]Resource, len(resources))
	// Merging after each batch bounds what many resources hold together.
	batch := make([]*collector, min(len(resources), 32))
	for start := 0; start < len(resources); start += len(batch) {
		n := min(len(batch), len(resources)-start)
		parallel.For(n, o.Workers, func(i int) {
			batch[i] = all.forResource(start + i)
			own := o.For(resources[start+i])
			judged[start+i] = judge(resources[start+i], own, batch[i].add)
			judged[start+i].Clients = own.Clients
		})
		for _, c := range batch[:n] {
			all.merge(c)
		}
	}
	judgeResponses(resources, judged, o, all)
	return judged
}

func (c *collector) report(judged []Resource) Report {
	report := Report{Resources: judged}
	c.dropTemplateEffects()
	report.Findings, report.Omitted = c.split()
	Sort(report.Findings)
	return report
}

// aboutSurroundings tells whether a path leads to the cluster or the bootstrap around a resource.
func aboutSurroundings(p diag.Path) bool {
	return len(p) > 0 && !p[0].IsKey && (p[0].Name == "cluster" || p[0].Name == "bootstrap")
}

// Sort orders findings by file, position and rule; what is equal in these stays as it is.
func Sort(findings []diag.Finding) {
	slices.SortStableFunc(findings, func(a, b diag.Finding) int {
		return cmp.Or(
			cmp.Compare(a.File, b.File),
			cmp.Compare(a.Span.Start.Line, b.Span.Start.Line),
			cmp.Compare(a.Span.Start.Column, b.Span.Start.Column),
			cmp.Compare(a.Rule, b.Rule),
		)
	})
}
