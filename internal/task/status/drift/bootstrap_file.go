package drift

import (
	"cmp"
	"maps"
	"slices"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/eds"
)

// bootstrapFile has the static resources of a bootstrap, which a proxy takes only when it starts.
type bootstrapFile struct {
	*eds.Bootstrap
	hosts     map[string]*endpointSet // by cluster; empty for one that uses EDS
	listeners map[string]*listener    // by staticName
}

func bootstrapsIn(files []*workspace.File) (all []*bootstrapFile) {
	for _, f := range files {
		if f.Pages != nil || f.Unevaluated() {
			continue
		}
		for _, c := range f.Configs {
			b := c.Entry.Bootstrap
			isBootstrap := b != nil && c.Message == b.Message
			if isBootstrap && !c.Unchecked && !c.Entry.Unreadable {
				all = append(all, newBootstrapFile(b))
			}
		}
	}
	return all
}

func newBootstrapFile(b *eds.Bootstrap) *bootstrapFile {
	file := &bootstrapFile{b, map[string]*endpointSet{}, map[string]*listener{}}
	for _, c := range b.Clusters {
		file.hosts[c.Message.GetName()] = &endpointSet{}
		if policy.ClusterType(c.Message) != policy.TypeEDS {
			file.hosts[c.Message.GetName()] = newEndpointSet(c.Message.GetLoadAssignment(), eds.ShowsAll)
		}
	}
	for _, m := range b.Message.GetStaticResources().GetListeners() {
		file.listeners[staticName(m)] = decodedListener(m)
	}
	return file
}

// staticName identifies a listener of a bootstrap, where names are optional.
func staticName(m *listenerv3.Listener) string {
	return cmp.Or(m.GetName(), canonical.Address(m.GetAddress()))
}

// staticListenersByName returns the listeners that the proxy has from its bootstrap.
func (s *holdings) staticListenersByName() map[string]*listener {
	byName := map[string]*listener{}
	for _, l := range s.bootstrapListeners {
		if m := l.decode(); m != nil {
			byName[staticName(m)] = l
		}
	}
	return byName
}

// isInOtherCluster reports whether the proxy and a bootstrap both have a node.cluster, and they differ.
func (s *holdings) isInOtherCluster(b *eds.Bootstrap) bool {
	own := s.node.GetCluster()
	return own != "" && b.NodeCluster != "" && own != b.NodeCluster
}

// likeness counts the names that a proxy's bootstrap shares with the file. It is 0 if the file is for another proxy.
func (b *bootstrapFile) likeness(s *snapshot) (shared int) {
	if s.bootstrapText == nil || s.isInOtherCluster(b.Bootstrap) {
		return 0
	}

	for name := range b.hosts {
		if s.isStatic(name) {
			shared++
		}
	}
	for name := range s.staticListenersByName() {
		if b.listeners[name] != nil {
			shared++
		}
	}
	if shared > 0 && b.NodeID == s.node.GetId() {
		shared++
	}
	return shared
}

// ownBootstrap returns the one file that is most like the proxy's bootstrap, or nil.
func (s *snapshot) ownBootstrap(all []*bootstrapFile) (own *bootstrapFile) {
	var equals []string
	best := 1
	for _, b := range all {
		likeness := b.likeness(s)
		if likeness > best {
			best, equals = likeness, nil
		}
		if likeness == best {
			own, equals = b, append(equals, b.File)
		}
	}
	if len(equals) > 1 {
		s.note("the bootstrap was not compared, because any of these files may be the proxy's: " + listNames(equals))
		return nil
	}
	return own
}

// expectBootstrap records the static clusters with their hosts, and where the static listeners should lead. Other settings are
// left out, because Envoy redacts some and its flags override others.
func (s *snapshot) expectBootstrap(b *bootstrapFile) {
	for name, hosts := range b.hosts {
		own := s.config(name)
		isFromCDS := own != nil && !s.isStatic(name)
		if isFromCDS || !s.selects(name, name) {
			continue
		}
		s.offer.bootstrap[clusterNamed(name)] = b.File
		if own == nil || own.kind == kindOther {
			s.expected[name] = hosts
		}
	}

	for name, own := range s.clusters {
		if s.isStatic(name) && b.hosts[name] == nil && s.selects(name, own.service) {
			s.offer.bootstrap[clusterNamed(name)] = b.File
			s.expectNoCluster(name)
		}
	}

	if !s.showsListeners || len(s.names) > 0 {
		return
	}
	for _, name := range slices.AppendSeq(slices.Collect(maps.Keys(b.listeners)), maps.Keys(s.staticListenersByName())) {
		s.offer.bootstrap[listenerNamed(name)] = b.File
		s.expectedListeners[name] = b.listeners[name]
	}
}
