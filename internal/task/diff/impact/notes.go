package impact

import (
	"cmp"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/check/lint"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/project/istio"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/files"
	"github.com/edsctl/edsctl/internal/task/diff/gate"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/pkg/diag"
)

// RelevantNotes returns the notes that could change the result, without those that a reason or change repeats. The verdict
// may be nil. passes says whether the command succeeds.
func RelevantNotes(report *result.Report, v *gate.Verdict, passes bool) diag.Notes {
	rejected, said := map[string]bool{}, map[string]bool{}
	for _, r := range report.Results {
		for _, c := range r.Changes {
			if c.Kind == result.KindFile && c.Field == result.ReasonRejected {
				rejected[c.File] = true
			}
		}
	}
	v = cmp.Or(v, &gate.Verdict{})
	for _, e := range v.SetAside {
		rejected[e.File] = true
	}

	refused := false
	warned := map[string]bool{}
	for _, r := range result.WithRelated(v.Reasons) {
		said[r.Message] = true
		warned[r.Kind] = r.FromRule
		if r.Kind == result.ReasonRejected {
			rejected[r.File] = true
			refused = true
		}
	}

	simulated := len(v.Reasons) == 0 || slices.ContainsFunc(report.Results, func(r *result.Result) bool { return len(r.Traffic) > 0 })
	notes := slices.DeleteFunc(slices.Clone(report.Notes), func(n diag.Note) bool {
		isFinding := n.At.IsKnown() && lint.Lookup(n.Code) != nil
		switch {
		case said[n.Text] || warned[n.Code]:
			return true
		case n.Code == files.CodeClientMessage || n.Code == files.CodeUnread:
			return true
		case isFinding && rejected[n.File]:
			return true
		}
		return !simulated && istio.IsAssumption(n)
	})

	notes = append(notes, files.UnreadNotes(report.RelatedUnread)...)
	if !passes || refused {
		return notes
	}
	return append(notes, mayRejectNotes(report, uncheckedNames(report, false), "")...)
}

// omittedNotes names the changed files outside a sparse checkout. c may be nil.
func omittedNotes(c *match.Checkout) diag.Notes {
	if c == nil || len(c.Omitted) == 0 {
		return nil
	}
	const text = "changes outside the sparse checkout were not compared: %s"
	return diag.Notes{diag.Notef(result.CodeNotCompared, text, phrase.List(c.Omitted, phrase.Many))}
}

// clientNotes explain the clients that the directories of the changed files have chosen.
func clientNotes(c *match.Comparison) diag.Notes {
	var files []*workspace.File
	for _, p := range c.Files.Changed {
		if p.New != nil && len(workspace.ClientNotes(p.New)) > 0 {
			files = append(files, p.New)
		} else if p.Old != nil {
			files = append(files, p.Old)
		}
	}
	return c.New.CheckedClientNotes(files)
}

// UncheckedNotes names the new or changed extensions and unmodelled settings. Envoy can refuse them for reasons that validation
// does not know, such as a log that cannot be opened, so a comparison that otherwise finds no harm must mention them.
func UncheckedNotes(report *result.Report) diag.Notes {
	return mayRejectNotes(report, uncheckedNames(report, true), ", because edsctl checks only part of them")
}

func mayRejectNotes(report *result.Report, names, cause string) diag.Notes {
	if names == "" {
		return nil
	}
	client, advice := "Envoy", "run 'envoy --mode validate'"
	if coverage.OnlyGRPC(match.ClientsOfFiles(report.ChangedFiles...)) {
		client, advice = "gRPC", "try them on one client first"
	}
	return diag.Notes{{Code: codeUnchecked, Text: client + " may still reject the new settings of " + names + cause + "; " + advice}}
}

const codeUnchecked = "settings-unchecked"

// uncheckedNames lists the new or changed extensions and settings. Without all it keeps only those that are likely to be
// refused: an extension that is new to the configuration, or a part with a new script, key or path.
func uncheckedNames(report *result.Report, all bool) string {
	var parts []coverage.Part
	for _, p := range report.ChangedFiles {
		parts = append(parts, uncheckedParts(p.New)...)
	}
	if len(parts) == 0 {
		return ""
	}

	known, knownNames, knownValues := map[coverage.Identity]bool{}, map[string]bool{}, map[string]bool{}
	for _, p := range report.ChangedFiles {
		for _, part := range uncheckedParts(p.Old) {
			known[part.Identity], knownNames[part.Name] = true, true
			for _, value := range part.Opaque() {
				knownValues[value] = true
			}
		}
	}

	isNew := func(value string) bool { return !knownValues[value] }
	names := map[string]bool{}
	for _, part := range parts {
		if known[part.Identity] {
			continue
		}
		isNewExtension := part.IsExtension() && !knownNames[part.Name]
		if all || isNewExtension || slices.ContainsFunc(part.Opaque(), isNew) {
			names[part.Name] = true
		}
	}
	return phrase.List(slices.Sorted(maps.Keys(names)), phrase.Many)
}

// uncheckedParts returns those of a file, which may be nil.
func uncheckedParts(f *workspace.File) (parts []coverage.Part) {
	if f == nil || !f.IsConfiguration() {
		return nil
	}
	for _, m := range side.SettingsOf(f) {
		parts = append(parts, coverage.Unchecked(m)...)
	}
	return parts
}
