package routes

import (
	"fmt"
	"path/filepath"
	"slices"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/base/pairing"
	"github.com/edsctl/edsctl/internal/model/xdsfile"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/eds"
)

// listenerFiles is what the files of one side say about the listeners of a running proxy.
type listenerFiles struct {
	side        *side.Index
	proxy       *side.Proxy
	lds         string // the LDS file, if it is known to list all of the proxy's dynamic listeners
	emptyLDS    string // the LDS file, if it was found and has no listener
	hasTemplate bool   // an unpaired listener has a variable in its name or address
}

func listenerFilesOf(s *side.Index, p *side.Proxy, listeners []*listener, pairs []pairing.Pair[listener]) listenerFiles {
	isPaired := map[*listener]bool{}
	for _, pair := range pairs {
		isPaired[pair.Old], isPaired[pair.New] = pair.New != nil, pair.Old != nil
	}

	files := listenerFiles{side: s, proxy: p, emptyLDS: emptyLDSFile(s, p)}
	for _, l := range listeners {
		if l.isFromLDSFile() && (isPaired[l] || readsAt(s, p, l.at.File)) {
			files.lds = l.at.File
		}
		if !isPaired[l] && hasOpenIdentity(s, l) {
			files.hasTemplate = true
		}
	}

	if files.lds != "" && variableLine().Match(s.TemplateText(files.lds)) {
		files.lds = ""
	}
	return files
}

func emptyLDSFile(s *side.Index, p *side.Proxy) string {
	b := s.BootstrapOf(p)
	if b == nil {
		return ""
	}
	for _, ref := range s.Places[b].Resource.References {
		if ref.Kind == xdsfile.LDS && len(ref.Names) == 0 && !ref.IsTemplate && !ref.IsBroken() && p.LacksListeners() {
			return ref.File
		}
	}
	return ""
}

// emptyLDSLacks reports whether a running listener came through LDS, although the LDS file is empty.
func (f listenerFiles) emptyLDSLacks(l *listener) bool {
	return f.emptyLDS != "" && l.message != nil && !l.isStatic()
}

// reviewEmptyLDS reports such a listener. That is no failure, because an empty file is often a stub.
func (c *Comparer) reviewEmptyLDS(l *listener, file string, kind diff.Kind) {
	change := diff.Change{Kind: kind, Text: "only the proxy has it", Effect: diff.Computed, File: file, Line: 1, InOld: kind == result.KindListenerAdded}
	r := result.New(l.name, l.at.File, file, change)
	if change.InOld {
		r.OldFile, r.NewFile = file, l.at.File
	}

	message := fmt.Sprintf("the proxy loses listener %s if it gets %s, which has no listeners", result.TheSubject, file)
	r.AskReview(result.ReasonRemoved, change, message, "another program fills the file")
	c.Add(r)
}

// variableLine matches a variable on a line of its own, which may stand for further listeners.
var variableLine = lazy.Regexp(`(?m)^\s*\$\{?\w+\}?\s*$`)

// readsAt reports whether a proxy's bootstrap names an LDS file by the absolute path at which it lies. That is no placeholder.
func readsAt(s *side.Index, p *side.Proxy, file string) bool {
	source := s.BootstrapOf(p).GetDynamicResources().GetLdsConfig()
	return workspace.LiesAt(file, envoyapi.SourceFile(source))
}

// hasOpenIdentity reports whether the name or address of a listener may be another at run time. A variable port is read as 0.
func hasOpenIdentity(s *side.Index, l *listener) bool {
	if socket := l.message.GetAddress().GetSocketAddress(); socket != nil && socket.GetPortValue() == 0 {
		return true
	}
	return s.HasVariable(l.at.File, l.name) || s.HasVariable(l.at.File, l.address())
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
	return entry.Bootstrap == nil || proto.Equal(entry.Bootstrap.Message.GetNode(), f.side.BootstrapOf(f.proxy).GetNode())
}

func (l *listener) isFromLDSFile() bool {
	return l.message != nil && l.at.Resource != nil && l.at.Resource.Followed
}
