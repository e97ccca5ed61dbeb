package findings

import (
	"io"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/outcome"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/validate"
)

type jsonValidation struct {
	FormatVersion string         `json:"format_version"`
	Incomplete    []outcome.Gap  `json:"incomplete,omitempty"` // what was not read or answered
	Resources     []jsonResource `json:"resources"`
	Findings      []jsonFinding  `json:"findings"`
	Summary       jsonSummary    `json:"summary"`
}

type jsonResource struct {
	File       string       `json:"file"`
	Line       int          `json:"line,omitempty"`
	Column     int          `json:"column,omitempty"`
	Name       string       `json:"name"`           // empty for a file that yields no resource
	Kind       string       `json:"kind,omitempty"` // such as Listener, if it is neither an assignment nor a cluster
	APIVersion string       `json:"api_version,omitempty"`
	Source     string       `json:"source,omitempty"` // how it reaches the client, as in --source
	Cluster    *jsonCluster `json:"cluster,omitempty"`
	Clients    []string     `json:"clients,omitempty"` // those whose verdicts count
	Verdicts   jsonVerdicts `json:"verdicts"`
}

type jsonVerdicts struct {
	Envoy      jsonVerdict  `json:"envoy"`
	GRPC       jsonVerdict  `json:"grpc"`                 // the worst of the selected libraries, or that of grpc-go if gRPC is not selected
	Documented *jsonVerdict `json:"documented,omitempty"` // with --as-documented, for a client that has all of the original API
}

type jsonCluster struct {
	Name     string `json:"name,omitempty"`
	Type     string `json:"type,omitempty"`
	LBPolicy string `json:"lb_policy,omitempty"`
}

type jsonVerdict struct {
	Verdict string `json:"verdict"` // accept, reject, crash, ignore, not_applicable or unknown
	Rule    string `json:"rule,omitempty"`
	Message string `json:"message"`
}

type jsonFinding struct {
	Rule          string                       `json:"rule"`
	Severity      string                       `json:"severity"`
	File          string                       `json:"file"` // <stdin> for standard input
	Line          int                          `json:"line,omitempty"`
	Column        int                          `json:"column,omitempty"` // from 1, in code points
	EndLine       int                          `json:"end_line,omitempty"`
	EndColumn     int                          `json:"end_column,omitempty"`     // exclusive
	ResourceIndex *int                         `json:"resource_index,omitempty"` // an index into resources
	Resource      string                       `json:"resource,omitempty"`
	Environments  []string                     `json:"environments,omitempty"` // those of the settings that it concerns
	Path          string                       `json:"path,omitempty"`
	Message       string                       `json:"message"`
	Hint          string                       `json:"hint,omitempty"`
	Clients       report.ByClient[jsonOutcome] `json:"clients"`
	// The effect on each selected library of gRPC, unless all three have the same.
	Libraries map[string]string `json:"libraries,omitempty"`
	// Fingerprint depends on the file, resource name, rule and path, so it does not change when lines move.
	Fingerprint string   `json:"fingerprint"`
	Fix         *jsonFix `json:"fix,omitempty"` // set if --fix repairs it
}

type jsonFix struct {
	Edits []jsonEdit `json:"edits"` // without those that would reveal a secret
}

type jsonEdit struct {
	Line      int    `json:"line"`
	Column    int    `json:"column"`
	EndLine   int    `json:"end_line"`
	EndColumn int    `json:"end_column"`
	Offset    int    `json:"offset"` // in bytes, like Length
	Length    int    `json:"length"`
	Text      string `json:"text"` // replaces the range
}

type jsonOutcome struct {
	// Effect is crash, reject, drop (endpoints go unused or requests fail), ignore, rewrite (another value is used), warn
	// or none.
	Effect string `json:"effect"`
	// Message is the client's own. <pos> and <dump> stand for parts that cannot be predicted.
	Message string `json:"message,omitempty"`
}

type jsonSummary struct {
	Files     int `json:"files"`
	Skipped   int `json:"skipped"`
	Resources int `json:"resources"`
	Errors    int `json:"errors"`
	Warnings  int `json:"warnings"`
	Infos     int `json:"infos"`
	Ignored   int `json:"ignored"`             // findings removed by comments
	Baselined int `json:"baselined,omitempty"` // findings removed by a baseline
	Omitted   int `json:"omitted,omitempty"`   // in the totals, but beyond --max-findings
	Fixable   int `json:"fixable,omitempty"`
	// Unchecked names the parts for which Envoy may still reject the input, such as "the Lua script".
	Unchecked []string `json:"unchecked,omitempty"`
}

// validationJSON writes the document that docs/reference/json.md describes.
func validationJSON(w io.Writer, v *Validation, o layout.Options) error {
	doc := jsonValidation{
		FormatVersion: report.FormatVersion,
		Incomplete:    o.Gaps(),
		Resources:     make([]jsonResource, len(v.Resources)),
		Findings:      make([]jsonFinding, len(v.Findings)),
	}
	for i := range v.Resources {
		doc.Resources[i] = v.resourceJSON(&v.Resources[i])
	}
	for i := range v.Findings {
		doc.Findings[i] = findingJSON(&v.Findings[i])
	}
	counts := v.count()
	doc.Summary = jsonSummary{
		Files: v.Files, Skipped: v.Skipped, Resources: v.countResources(), Ignored: v.Ignored, Baselined: v.Baselined,
		Errors: counts[diag.Error], Warnings: counts[diag.Warning], Infos: counts[diag.Info], Fixable: v.countFixable(),
		Unchecked: v.Coverage.Unchecked,
	}
	for _, o := range v.Omitted {
		doc.Summary.Omitted += len(o.Lines)
	}
	return report.WriteJSON(w, doc)
}

func (v *Validation) resourceJSON(r *validate.Resource) jsonResource {
	today := r.ForToday().Verdicts
	out := jsonResource{
		File: r.File, Line: r.Start.Line, Column: r.Start.Column, Name: r.Name, Kind: r.Kind,
		APIVersion: string(r.APIVersion), Source: string(r.Source),
		Clients:  grouping.Map(v.clientsOf(r), diag.Client.String),
		Verdicts: jsonVerdicts{Envoy: verdictJSON(today[diag.Envoy]), GRPC: verdictJSON(today[diag.GRPC])},
	}
	if r.AsDocumented {
		out.Verdicts.Documented = new(verdictJSON(v.verdictByAPI(r)))
	}
	if c := r.Cluster; c != nil {
		out.Cluster = &jsonCluster{c.Name, c.Type, c.LBPolicy}
	}
	return out
}

func verdictJSON(v diag.Verdict) jsonVerdict { return jsonVerdict{string(v.Kind), v.Rule, v.Message} }

func findingJSON(f *diag.Finding) jsonFinding {
	out := jsonFinding{
		Rule: f.Rule, Severity: f.Severity.String(), File: f.File,
		Line: f.Span.Start.Line, Column: f.Span.Start.Column, EndLine: f.Span.End.Line, EndColumn: f.Span.End.Column,
		Resource: f.Resource, Path: f.Path.String(), Message: f.Message, Hint: f.Hint,
		Clients:   report.ByClient[jsonOutcome]{Envoy: outcomeJSON(f.Clients[diag.Envoy]), GRPC: outcomeJSON(f.Clients[diag.GRPC])},
		Libraries: libraryEffects(f), Fingerprint: f.Fingerprint, Environments: f.Environments,
	}
	if f.ResourceIndex >= 0 {
		out.ResourceIndex = &f.ResourceIndex
	}
	if f.Fix != nil {
		out.Fix = &jsonFix{Edits: []jsonEdit{}}
		for _, e := range f.Fix.Edits {
			out.Fix.Edits = append(out.Fix.Edits, jsonEdit{
				Line: e.Span.Start.Line, Column: e.Span.Start.Column, EndLine: e.Span.End.Line, EndColumn: e.Span.End.Column,
				Offset: e.Offset, Length: e.Length, Text: e.Text,
			})
		}
	}
	return out
}

func outcomeJSON(o diag.Outcome) jsonOutcome { return jsonOutcome{o.Effect.String(), o.Message} }

// countResources counts the assignments, without the entries of files that hold none.
func (v *Validation) countResources() (n int) {
	for i := range v.Resources {
		if !v.Resources[i].Absent {
			n++
		}
	}
	return n
}
