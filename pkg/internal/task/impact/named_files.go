package impact

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/pairing"
)

// hasOwnLDSFile reports whether a listener from an LDS file pairs with one of a running proxy. Otherwise the proxy's listeners
// may come from a management server, or from a sidecar that replaces the file.
func hasOwnLDSFile(pairs []pairing.Pair[listener]) bool {
	return slices.ContainsFunc(pairs, func(p pairing.Pair[listener]) bool {
		if p.Old == nil || p.New == nil {
			return false
		}
		return p.Old.isFromLDSFile() || p.New.isFromLDSFile()
	})
}

func (l *listener) isFromLDSFile() bool {
	return l.message != nil && l.at.resource != nil && l.at.resource.Followed
}

// reviewBrokenSources reports the LDS and RDS files of the old side that a running proxy on the new side cannot have loaded.
// The files of a new side are validated instead.
func (c *comparison) reviewBrokenSources() {
	isRunning := map[*eds.Bootstrap]bool{}
	for _, p := range c.proxies {
		if c.was.bootstrapOf(p.Old) != nil && c.now.dumped(p.New) {
			isRunning[p.Old.Bootstrap] = true
		}
	}

	for _, f := range c.was.Files {
		for _, config := range f.Configs {
			if isRunning[config.Entry.Bootstrap] {
				c.reviewBrokenFilesOf(config.Entry)
			}
		}
	}
}

func (c *comparison) reviewBrokenFilesOf(old *eds.Resource) {
	for _, ref := range old.References {
		if ref.IsBroken() && !isUncompared(c.report.all(), ref.File) {
			u := uncompared{Field: reasonUnparsed, File: ref.File, Line: ref.Problem.Span.Start.Line, InOld: true}
			c.add(u.reviewBecause(ref.File, "its old version cannot be loaded: "+ref.Problem.Message))
		}
	}
}
