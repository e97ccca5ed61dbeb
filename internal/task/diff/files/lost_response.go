package files

import (
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/eds"
)

// reviewLostResponses reports each file whose assignments are no longer in a discovery response. Without a revision, the sides
// may just be two forms of the same content.
func (c *Comparer) reviewLostResponses() {
	if c.Checkout == nil {
		return
	}

	reported := map[string]bool{}
	for _, u := range c.Updates {
		if !losesResponse(u.Pair) || !match.IncludesEnvoy(u.Clients()) {
			continue
		}
		if reported[u.New.File] || failsAsRejected(&c.Report, u.New.File) {
			continue
		}

		file := u.New.File
		reported[file] = true
		const text = "no longer has its assignment in a discovery response, so Envoy would load no hosts from it"
		change := result.Uncompared{Field: result.ReasonLostResponse, Text: text, File: file, Line: u.New.Start().Line}
		c.Add(change.ReviewWith(file, file+" "+text, "no Envoy loads it as an EDS file", ""))
	}
}

func losesResponse(p diff.Pair) bool {
	if p.Old == nil || p.New == nil {
		return false
	}
	return p.Old.Shape == eds.ShapeResponse && workspace.LacksResponse(p.New)
}
