package findings

import (
	"cmp"
	"io"
	"net/url"
	"path/filepath"
	"strings"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/check/lint"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/diag"
)

// GitHub code scanning rejects a run with more results, and limits the length of a rule's description.
const maxSARIFResults, maxSARIFDescription = 25_000, 1000

// sarifLog is the part of SARIF 2.1.0 that edsctl writes. A test checks the output against the schema.
type sarifLog struct {
	Schema  string     `json:"$schema"`
	Version string     `json:"version"`
	Runs    []sarifRun `json:"runs"`
}

type sarifRun struct {
	Tool        sarifTool         `json:"tool"`
	ColumnKind  string            `json:"columnKind"`
	Results     []sarifResult     `json:"results"`
	Invocations []sarifInvocation `json:"invocations,omitempty"`
}

type sarifInvocation struct {
	ExecutionSuccessful bool                `json:"executionSuccessful"`
	Notifications       []sarifNotification `json:"toolExecutionNotifications"`
}

type sarifNotification struct {
	Level   string    `json:"level"`
	Message sarifText `json:"message"`
}

type sarifHelp struct {
	Text     string `json:"text"`
	Markdown string `json:"markdown"`
}

type sarifTool struct {
	Driver sarifDriver `json:"driver"`
}

type sarifDriver struct {
	Name           string      `json:"name"`
	Version        string      `json:"version,omitempty"`
	InformationURI string      `json:"informationUri"`
	Rules          []sarifRule `json:"rules"`
}

type sarifRule struct {
	ID                   string         `json:"id"`
	ShortDescription     *sarifText     `json:"shortDescription,omitempty"`
	FullDescription      *sarifText     `json:"fullDescription,omitempty"`
	Help                 *sarifHelp     `json:"help,omitempty"`
	HelpURI              string         `json:"helpUri,omitempty"`
	DefaultConfiguration *sarifSettings `json:"defaultConfiguration,omitempty"`
}

type sarifSettings struct {
	Level string `json:"level"`
}

type sarifText struct {
	Text string `json:"text"`
}

type sarifResult struct {
	RuleID              string            `json:"ruleId"`
	RuleIndex           int               `json:"ruleIndex"`
	Level               string            `json:"level"`
	Message             sarifText         `json:"message"`
	Locations           []sarifLocation   `json:"locations"`
	PartialFingerprints map[string]string `json:"partialFingerprints"`
	Properties          map[string]string `json:"properties"`
	Fixes               []sarifFix        `json:"fixes,omitempty"`
}

type sarifFix struct {
	Description sarifText     `json:"description"`
	Changes     []sarifChange `json:"artifactChanges"`
}

type sarifChange struct {
	ArtifactLocation sarifArtifact      `json:"artifactLocation"`
	Replacements     []sarifReplacement `json:"replacements"`
}

type sarifReplacement struct {
	Deleted  sarifRegion `json:"deletedRegion"`
	Inserted *sarifText  `json:"insertedContent,omitempty"`
}

type sarifLocation struct {
	PhysicalLocation sarifPlace     `json:"physicalLocation"`
	LogicalLocations []sarifLogical `json:"logicalLocations,omitempty"`
}

type sarifPlace struct {
	ArtifactLocation sarifArtifact `json:"artifactLocation"`
	Region           *sarifRegion  `json:"region,omitempty"`
}

type sarifArtifact struct {
	URI string `json:"uri"`
}

type sarifRegion struct {
	StartLine   int  `json:"startLine,omitempty"`
	StartColumn int  `json:"startColumn,omitempty"`
	EndLine     int  `json:"endLine,omitempty"`
	EndColumn   int  `json:"endColumn,omitempty"`
	ByteOffset  *int `json:"byteOffset,omitempty"`
	ByteLength  int  `json:"byteLength,omitempty"`
}

type sarifLogical struct {
	FullyQualifiedName string `json:"fullyQualifiedName"`
}

// validationSARIF writes a SARIF 2.1.0 log with one run. The rules of the findings are described in it; what each
// client does is in the result's properties.
func validationSARIF(w io.Writer, v *Validation, o layout.Options) error {
	findings, otherClients := v.forClients(o)
	if len(findings) > maxSARIFResults && !o.ShowAll {
		sortBySeverity(findings)
		findings = findings[:maxSARIFResults]
	}
	run := sarifRun{
		Tool: sarifTool{sarifDriver{
			Name: "edsctl", Version: o.Version, InformationURI: report.Homepage, Rules: []sarifRule{},
		}},
		ColumnKind: "unicodeCodePoints",
		Results:    make([]sarifResult, len(findings)),
	}

	var notifications []sarifNotification
	for _, g := range o.Gaps() {
		notifications = append(notifications, sarifNotification{"error", sarifText{report.IncompleteID + ": " + g.Message}})
	}
	counts := v.count()
	if omitted := counts[diag.Error] + counts[diag.Warning] + counts[diag.Info] - otherClients - len(findings); omitted > 0 {
		message := sarifText{escape.Count(omitted, "finding") + " omitted to limit the size of this report"}
		notifications = append(notifications, sarifNotification{"warning", message})
	}
	if len(notifications) > 0 {
		run.Invocations = []sarifInvocation{{ExecutionSuccessful: !o.IsIncomplete(), Notifications: notifications}}
	}

	index := map[string]int{}
	for i, f := range findings {
		at, ok := index[f.Rule]
		if !ok {
			at = len(run.Tool.Driver.Rules)
			index[f.Rule] = at
			run.Tool.Driver.Rules = append(run.Tool.Driver.Rules, ruleSARIF(f.Rule))
		}
		run.Results[i] = findingSARIF(f, v.repositoryPath(f.File), at)
	}
	return report.WriteJSON(w, sarifLog{
		Schema:  "https://docs.oasis-open.org/sarif/sarif/v2.1.0/errata01/os/schemas/sarif-schema-2.1.0.json",
		Version: "2.1.0", Runs: []sarifRun{run},
	})
}

func ruleSARIF(id string) sarifRule {
	rule := sarifRule{ID: id}
	if registered := lint.Lookup(id); registered != nil {
		rule.ShortDescription = &sarifText{registered.Summary}
		help := cmp.Or(strings.TrimSpace(lint.Explanation(id)), registered.Summary)
		plain := strings.NewReplacer("**", "", "`", "").Replace(help)
		rule.FullDescription = &sarifText{report.Shortened(strings.Join(strings.Fields(plain), " "), maxSARIFDescription)}
		rule.Help = &sarifHelp{plain, help}
		rule.HelpURI = report.RulePage(id)
		rule.DefaultConfiguration = &sarifSettings{levelSARIF(registered.Severity)}
	}
	return rule
}

func findingSARIF(f *diag.Finding, file string, ruleIndex int) sarifResult {
	place := sarifPlace{ArtifactLocation: sarifArtifact{fileURI(file)}}
	if s := f.Span; s.IsKnown() {
		place.Region = new(regionSARIF(s))
	}
	location := sarifLocation{PhysicalLocation: place}
	if f.Resource != "" {
		name := f.Resource
		if len(f.Path) > 0 {
			name += ": " + f.Path.String()
		}
		location.LogicalLocations = []sarifLogical{{name}}
	}
	properties := map[string]string{}
	for _, client := range diag.Clients {
		properties[client.String()+"_effect"] = f.Clients[client].Effect.String()
	}
	return sarifResult{
		RuleID: f.Rule, RuleIndex: ruleIndex, Level: levelSARIF(f.Severity), Message: sarifText{details(f)},
		Locations: []sarifLocation{location}, PartialFingerprints: map[string]string{"edsctl/v1": f.Fingerprint}, Properties: properties,
		Fixes: fixesSARIF(f, place.ArtifactLocation),
	}
}

func regionSARIF(s diag.Span) sarifRegion {
	return sarifRegion{StartLine: s.Start.Line, StartColumn: s.Start.Column, EndLine: s.End.Line, EndColumn: s.End.Column}
}

func fixesSARIF(f *diag.Finding, file sarifArtifact) []sarifFix {
	if f.Fix == nil || len(f.Fix.Edits) == 0 {
		return nil
	}
	change := sarifChange{ArtifactLocation: file}
	for _, e := range f.Fix.Edits {
		r := sarifReplacement{Deleted: regionSARIF(e.Span)}
		if e.Span.Start == e.Span.End && e.Length > 0 { // a byte order mark has no column
			r.Deleted = sarifRegion{ByteOffset: new(e.Offset), ByteLength: e.Length}
		}
		if e.Text != "" {
			r.Inserted = &sarifText{e.Text}
		}
		change.Replacements = append(change.Replacements, r)
	}
	return []sarifFix{{Description: sarifText{"Fix " + f.Rule}, Changes: []sarifChange{change}}}
}

func levelSARIF(s diag.Severity) string {
	if s == diag.Info {
		return "note"
	}
	return s.String()
}

// fileURI is the relative reference to a file; an absolute path becomes a file URI. Standard input ("<stdin>") has no
// address.
func fileURI(name string) string {
	if strings.HasPrefix(name, "<") {
		return "stdin"
	}
	u := url.URL{Path: filepath.ToSlash(name)}
	if strings.HasPrefix(u.Path, "/") {
		u.Scheme = "file"
	}
	return u.String()
}
