package reload

import (
	"bytes"
	"maps"
	"os"
	"regexp"
	"slices"

	"github.com/edsctl/edsctl/pkg/document"
	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/xds/serve"
)

// clusterSyntax matches what a file needs to give a cluster to an assignment in another file.
var clusterSyntax = regexp.MustCompile(`(?i)(eds_?cluster|cds)_?config|\.Cluster\b`)

// findGaps lists the files that have been unusable since they were first seen, so that no last good version stands in for
// them. It also returns the other files. It must run before settle, which keeps back readable assignments too.
func (r *round) findGaps(files []*workspace.File) (gaps serve.Gaps, known map[string]bool) {
	unusable := map[string]bool{}
	for _, k := range r.kept {
		isBroken, isInput := r.broken[k.what.file]
		isRefused := k.what.name != ""
		if isBroken || isRefused || !isInput { // unlike a file that merely has no assignment
			unusable[k.what.file] = true
		}
	}
	known = map[string]bool{}
	lacksClusters := false
	for _, f := range files {
		data, isUnparsed := f.Data, false
		if f.Skipped && !r.source.known[f.Name] && input.Match([]string{"*.{yaml,yml,json}"}, f.Name) {
			data, _ = os.ReadFile(f.Name) // the workspace does not keep the text of a skipped file
			docs, err := document.Parse(data, document.Limits{})
			isUnparsed = err != nil || !slices.ContainsFunc(docs, hasContent)
		}
		if isUnparsed {
			unusable[f.Name] = true
		}
		for _, name := range append([]string{f.Name}, f.Followed...) {
			known[name] = !unusable[name] || r.source.known[name]
		}
		if !known[f.Name] && (isUnparsed || r.broken[f.Name]) {
			lacksClusters = lacksClusters || len(bytes.TrimSpace(data)) == 0 || clusterSyntax.Match(data)
		}
	}
	for _, file := range slices.Sorted(maps.Keys(unusable)) {
		if r.source.known[file] {
			known[file] = true
		} else {
			gaps.Files = append(gaps.Files, file)
		}
	}
	for _, o := range r.offers {
		if lacksClusters && o.good && o.assignment.Cluster == nil {
			gaps.Clusters = append(gaps.Clusters, o.name)
		}
	}
	return gaps, known
}

func hasContent(d *document.Document) bool { return d.Root.IsValid() }
