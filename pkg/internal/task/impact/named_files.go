package impact

import (
	"path/filepath"
	"regexp"
	"slices"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/envoyapi"
	"github.com/edsctl/edsctl/pkg/internal/base/pairing"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
)

// listenerFiles is what the files of one side say about the listeners of a running proxy.
type listenerFiles struct {
	side        *side
	proxy       *proxy
	lds         string // the LDS file, if it is known to list all of the proxy's dynamic listeners
	hasTemplate bool   // an unpaired listener has a variable in its name or address
}

func (s *side) listenerFilesOf(p *proxy, listeners []*listener, pairs []pairing.Pair[listener]) listenerFiles {
	isPaired := map[*listener]bool{}
	for _, pair := range pairs {
		isPaired[pair.Old], isPaired[pair.New] = pair.New != nil, pair.Old != nil
	}

	files := listenerFiles{side: s, proxy: p}
	for _, l := range listeners {
		if l.isFromLDSFile() && (isPaired[l] || s.readsAt(p, l.at.file)) {
			files.lds = l.at.file
		}
		if !isPaired[l] && s.hasOpenIdentity(l) {
			files.hasTemplate = true
		}
	}

	if files.lds != "" && variableLine.Match(s.source(files.lds)) {
		files.lds = ""
	}
	return files
}

// variableLine matches a variable on a line of its own, which may stand for further listeners.
var variableLine = regexp.MustCompile(`(?m)^\s*\$\{?\w+\}?\s*$`)

// readsAt reports whether a proxy's bootstrap names an LDS file by the absolute path at which it lies. That is no placeholder.
func (s *side) readsAt(p *proxy, file string) bool {
	source := s.bootstrapOf(p).GetDynamicResources().GetLdsConfig()
	return workspace.LiesAt(file, envoyapi.SourceFile(source))
}

// hasOpenIdentity reports whether the name or address of a listener may be another at run time. A variable port is read as 0.
func (s *side) hasOpenIdentity(l *listener) bool {
	if socket := l.message.GetAddress().GetSocketAddress(); socket != nil && socket.GetPortValue() == 0 {
		return true
	}
	return s.hasVariable(l.at.file, l.name) || s.hasVariable(l.at.file, l.address())
}

// mayHide reports whether a running listener that the files lack may come from a template, a management server, or a file that
// replaces the LDS file.
func (f listenerFiles) mayHide(l *listener) bool {
	switch {
	case f.hasTemplate:
		return true
	case l.isStatic():
		return false
	case f.lds == "":
		return true
	}

	isNamesake := func(c *eds.Config) bool {
		other, isListener := c.Message.(*listenerv3.Listener)
		return isListener && other.GetName() == l.name && f.mayBeReplacedBy(c.Entry)
	}
	return slices.ContainsFunc(f.side.Files, func(file *workspace.File) bool {
		return !file.Referenced && slices.ContainsFunc(file.Configs, isNamesake)
	})
}

// mayBeReplacedBy reports whether an entry lies in another directory than the LDS file, and is not meant for another node.
func (f listenerFiles) mayBeReplacedBy(entry *eds.Resource) bool {
	if filepath.Dir(entry.File) == filepath.Dir(f.lds) {
		return false
	}
	return entry.Bootstrap == nil || proto.Equal(entry.Bootstrap.Message.GetNode(), f.side.bootstrapOf(f.proxy).GetNode())
}

func (l *listener) isFromLDSFile() bool {
	return l.message != nil && l.at.resource != nil && l.at.resource.Followed
}

// reviewBrokenSources reports the LDS and RDS files of the old side that a running proxy on the new side cannot have loaded.
// The files of a new side are validated instead.
func (c *fileComparer) reviewBrokenSources() {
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

func (c *fileComparer) reviewBrokenFilesOf(old *eds.Resource) {
	for _, ref := range old.References {
		if ref.IsBroken() && !isUncompared(c.report.all(), ref.File) {
			u := uncompared{Field: reasonUnparsed, File: ref.File, Line: ref.Problem.Span.Start.Line, InOld: true}
			c.add(u.reviewBecause(ref.File, "its old version cannot be loaded: "+ref.Problem.Message))
		}
	}
}
