package reload

import (
	"bytes"
	"maps"
	"os"
	"slices"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/serve/server"
	"github.com/edsctl/edsctl/internal/text/document"
)

// clusterSyntax matches what a file needs to give a cluster to an assignment in another file.
var clusterSyntax = lazy.Regexp(`(?i)(eds_?cluster|cds)_?config|\.Cluster\b`)

// findGaps lists the files that have been unusable since they were first seen, so that no last good version stands in for
// them. It also returns the other files. It must run before settle, which keeps back readable assignments too.
func (r *round) findGaps(files []*workspace.File) (gaps server.Gaps, known map[string]bool) {
	unusable := map[string]bool{}
	for _, k := range r.kept {
		isBroken, isInput := r.broken[k.what.file]
		isRefused := k.what.name != ""
		if isBroken || isRefused || !isInput { // unlike a file that merely has no assignment
			unusable[k.what.file] = true
		}
	}

	known = map[string]bool{}
	lacksClusters := r.isStarting
	for _, f := range files {
		data, isUnparsed := f.Data, false
		if f.Skipped && !r.source.known[f.Name] && isYAMLOrJSON(f.Name) {
			data, _ = os.ReadFile(f.Name) // the workspace does not keep the text of a skipped file
			docs, err := document.Parse(data, document.Limits{})
			isUnparsed = err != nil || !slices.ContainsFunc(docs, hasContent)
		}
		r.texts[f.Name] = data
		if isUnparsed {
			unusable[f.Name] = true
		}

		for _, name := range append([]string{f.Name}, f.Followed...) {
			known[name] = !unusable[name] || r.source.known[name]
		}
		isBroken := isUnparsed || r.broken[f.Name]
		if isBroken && !known[f.Name] {
			lacksClusters = lacksClusters || len(bytes.TrimSpace(data)) == 0 || clusterSyntax().Match(data)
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

// standIns names the assignments that only new clients get: the empty ones while the server starts, and those from a copy of
// an unusable file. It must run after findOwners.
func (r *round) standIns(unusable []string) (names []string) {
	for _, o := range r.offers {
		if !o.good {
			continue
		}

		owner := r.owners[o.name]
		isOwners := func(other offer) bool { return other.good && other.name == o.name && other.file == owner }
		ownerIsUnusable := owner != o.file && slices.Contains(unusable, owner)
		isCopy := ownerIsUnusable && declares(r.texts[owner], o.name) && !slices.ContainsFunc(r.offers, isOwners)
		isUnfinished := r.isStarting && owner == o.file && !hasHosts(o.assignment.Message)
		if isCopy || isUnfinished {
			names = append(names, o.name)
		}
	}
	return names
}

// nameSyntax matches the name of an assignment in a text that may not parse.
var nameSyntax = lazy.Regexp(`cluster_?[nN]ame["']?\s*:\s*["']?([^\s"',}]+)`)

func declares(text []byte, name string) bool {
	return slices.ContainsFunc(nameSyntax().FindAllSubmatch(text, -1), func(match [][]byte) bool { return string(match[1]) == name })
}

func sameGaps(a, b server.Gaps) bool {
	sameCluster := func(a, b *clusterv3.Cluster) bool { return proto.Equal(a, b) }
	return slices.Equal(a.Files, b.Files) && slices.Equal(a.Clusters, b.Clusters) && slices.Equal(a.Assignments, b.Assignments) &&
		maps.EqualFunc(a.Readable, b.Readable, sameCluster)
}

func isYAMLOrJSON(file string) bool { return input.Match([]string{"*.{yaml,yml,json}"}, file) }

func hasContent(d *document.Document) bool { return d.Root.IsValid() }
