package impact

import (
	"strings"

	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/text/redact"
)

// UnfitSamples returns, for each side, the templates that have to be loaded again without samples. Either their other version
// could not be sampled, so that all their resources would seem added or removed, or a plain file has gained a placeholder,
// which is a mistake.
func UnfitSamples(before, after side.Side) (names [2][]string) {
	if !before.Workspace.HasSamples() && !after.Workspace.HasSamples() { // pairing thousands of files is slow
		return names
	}
	for oldName, newName := range match.PairFiles(before, after, nil).NewNames {
		was, now := before.Workspace.Sampled(oldName), after.Workspace.Sampled(newName)
		onlyOldSampled := was != nil && now == nil
		onlyNewSampled := was == nil && now != nil
		switch {
		case onlyOldSampled && after.IsUnevaluated(newName):
			names[0] = append(names[0], oldName)
		case onlyNewSampled && (before.IsUnevaluated(oldName) || !now.Declared):
			names[1] = append(names[1], newName)
		}
	}
	return names
}

// WithPlaceholders returns a report in which the samples of some sides are replaced by the placeholders that they stand for.
func WithPlaceholders[T any](report T, sides ...side.Side) T {
	if restorer := placeholderRestorer(sides...); restorer != nil {
		return redact.Replace(report, restorer)
	}
	return report
}

// placeholderRestorer turns the samples of some sides back into their placeholders. It is nil if there are none.
func placeholderRestorer(sides ...side.Side) *strings.Replacer {
	var pairs []string
	for _, s := range sides {
		for _, f := range s.Files {
			for _, name := range result.FileNames(f) {
				for _, sample := range s.SamplesOf(name) {
					if sample.IsDistinct() {
						pairs = append(pairs, sample.Value, sample.Text)
					}
					if shown, source := sample.AsDuration(); shown != "" {
						pairs = append(pairs, shown, source)
					}
				}
			}
		}
	}
	if len(pairs) == 0 {
		return nil
	}
	return strings.NewReplacer(pairs...)
}
