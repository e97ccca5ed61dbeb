package impact

import (
	"maps"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/model/coverage"
)

// UncheckedNotes names the new or changed extensions and unmodelled settings. Envoy can refuse them for reasons that validation
// does not know, such as a log that cannot be opened, so a comparison that otherwise finds no harm must mention them.
func (report *Report) UncheckedNotes() diag.Notes {
	return report.mayRejectNotes(report.uncheckedNames(true), ", because edsctl checks only part of them")
}

func (report *Report) mayRejectNotes(names, cause string) diag.Notes {
	if names == "" {
		return nil
	}
	client, advice := "Envoy", "run 'envoy --mode validate'"
	if coverage.OnlyGRPC(clientsOfFiles(report.changed...)) {
		client, advice = "gRPC", "try them on one client first"
	}
	return diag.Notes{{Code: codeUnchecked, Text: client + " may still reject the new settings of " + names + cause + "; " + advice}}
}

const codeUnchecked = "settings-unchecked"

// uncheckedNames lists the new or changed extensions and settings. Without all it keeps only those that are likely to be
// refused: an extension that is new to the configuration, or a part with a new script, key or path.
func (report *Report) uncheckedNames(all bool) string {
	var parts []coverage.Part
	for _, p := range report.changed {
		parts = append(parts, uncheckedParts(p.New)...)
	}
	if len(parts) == 0 {
		return ""
	}

	known, knownNames, knownValues := map[coverage.Identity]bool{}, map[string]bool{}, map[string]bool{}
	for _, p := range report.changed {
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
	if f == nil || !isConfiguration(f) {
		return nil
	}
	for _, m := range settingsOf(f) {
		parts = append(parts, coverage.Unchecked(m)...)
	}
	return parts
}
