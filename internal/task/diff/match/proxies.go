package match

import (
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/pairing"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/pkg/eds"
)

// ProxyPair has the two versions of a proxy. One is nil if the proxy is added or removed.
type ProxyPair = pairing.Pair[side.Proxy]

// pairProxies gives no partner to the routes that a removed proxy leaves behind, or that an added one takes. They are not another
// version of that proxy.
func (c *Comparison) pairProxies() []ProxyPair {
	before, oldRoutes := separateRoutes(c.Old, RequestedRoutes(c.New))
	after, newRoutes := separateRoutes(c.New, RequestedRoutes(c.Old))

	oldKey := func(p *side.Proxy) pairing.Key { return proxyKey(c.Old, p) }
	newKey := func(p *side.Proxy) pairing.Key { return proxyKey(c.New, p) }
	pairs, before, after := c.pairByNode(before, after)
	pairs = append(pairs, ByKeys(before, after, oldKey, newKey)...)
	for _, p := range newRoutes {
		pairs = append(pairs, ProxyPair{New: p})
	}
	for _, p := range oldRoutes {
		pairs = append(pairs, ProxyPair{Old: p})
	}
	return pairs
}

// pairByNode pairs the proxies whose node is unique on both sides, if files are only positions. It also returns the others.
func (c *Comparison) pairByNode(before, after []*side.Proxy) (pairs []ProxyPair, was, now []*side.Proxy) {
	if !c.FilesArePositions {
		return nil, before, after
	}

	nodeOf := func(p *side.Proxy) string { return proxyKey(c.New, p).Owner }
	isPaired := map[*side.Proxy]bool{}
	for _, same := range grouping.By(slices.Concat(before, after), nodeOf) {
		if len(same) == 2 && same[0].Bootstrap != nil && slices.Contains(before, same[0]) && slices.Contains(after, same[1]) {
			pairs = append(pairs, ProxyPair{Old: same[0], New: same[1]})
			isPaired[same[0]], isPaired[same[1]] = true, true
		}
	}
	isLeft := func(p *side.Proxy) bool { return !isPaired[p] }
	return pairs, grouping.Where(before, isLeft), grouping.Where(after, isLeft)
}

func proxyKey(s *side.Index, p *side.Proxy) pairing.Key {
	key := pairing.Key{File: s.PairedName(p.File)}
	if b := p.Bootstrap; b != nil {
		key.Owner = b.NodeCluster + "/" + b.NodeID
	}
	if b := s.BootstrapOf(p); b != nil {
		key.File = s.PathOf(s.Places[b].Resource)
	}
	return key
}

// IsUntouched reports whether a pair of proxies is certain to be the same, as most in a repository are. Each must be described
// completely by one file and those that it references.
func (c *Comparison) IsUntouched(p ProxyPair, effects ClusterEffects) bool {
	was, now := c.Old.OwnFile(p.Old), c.New.OwnFile(p.New)
	if was == nil || now == nil {
		return false
	}
	return !effects.Changed[p.Old] && !effects.Changed[p.New] && side.SameText(was, now)
}

// ProxiesOf returns the proxy that had the cluster of an old resource, and its successor. Either may be nil.
func (c *Comparison) ProxiesOf(old *eds.Resource) ProxyPair {
	if old.Cluster == nil {
		return ProxyPair{}
	}

	id := side.ClusterIDOf(old)
	for _, p := range c.Proxies {
		if p.Old != nil && slices.ContainsFunc(p.Old.Clusters, func(own *eds.Resource) bool { return side.ClusterIDOf(own) == id }) {
			return p
		}
	}
	return ProxyPair{}
}

// BootstrapRemoved reports whether a whole proxy is gone, which is one reason for the gate and not one for each part.
func (c *Comparison) BootstrapRemoved(p ProxyPair) bool {
	isGone := p.New == nil && c.Old.BootstrapOf(p.Old) != nil
	comparesBootstraps := c.ComparesAll() && IncludesEnvoy(ClientsOfProxies(p))
	return isGone && c.BothWhole() && comparesBootstraps
}

// OutlivesProxy reports whether a file that a removed bootstrap loaded is still there, so that what it holds is not removed.
func (c *Comparison) OutlivesProxy(p ProxyPair, file string) bool {
	if !c.BootstrapRemoved(p) || file == p.Old.Bootstrap.File {
		return false
	}
	_, err := c.New.Tree.Stat(c.SamePath(file))
	return err == nil
}

// ClusterOutlivesProxy is OutlivesProxy for the cluster of an old resource.
func (c *Comparison) ClusterOutlivesProxy(old *eds.Resource) bool {
	return old.Cluster != nil && c.OutlivesProxy(c.ProxiesOf(old), old.Cluster.File)
}
