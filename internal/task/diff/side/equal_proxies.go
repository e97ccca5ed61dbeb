package side

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"path"
	"reflect"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// FirstEqual returns the first proxy of the side that sends requests exactly as p does. It returns nil if no other does.
func (s *Index) FirstEqual(p *Proxy) *Proxy {
	if s.equalProxies == nil {
		s.equalProxies = findEqualProxies(s)
	}
	return s.equalProxies[p]
}

// findEqualProxies maps proxies to the first that differs from them only in node.id. It leaves out those without an equal.
func findEqualProxies(s *Index) map[*Proxy]*Proxy {
	candidates := slices.DeleteFunc(slices.Clone(s.AllProxies), func(p *Proxy) bool {
		return p.Routing == nil || s.OwnFile(p) == nil || s.BootstrapOf(p) == nil || getsClustersFromServer(p.Bootstrap)
	})

	firsts := map[*Proxy]*Proxy{}
	for _, alike := range grouping.By(candidates, func(p *Proxy) proxyText { return textOf(s, p) }) {
		first := alike[0]
		for _, p := range alike[1:] {
			if sameSettings(first, p) && sameClusters(first, p) {
				firsts[first], firsts[p] = first, first
			}
		}
	}
	return firsts
}

// getsClustersFromServer reports whether a proxy may have other clusters than one with the same text.
func getsClustersFromServer(b *eds.Bootstrap) bool { return b.HasCDS && b.CDSFile == "" }

// proxyText is equal for the proxies whose files differ only in the first occurrence of their ids. If the ids differ, that is
// where they are defined.
type proxyText struct {
	beforeID, afterID [sha256.Size]byte
	format, followed  string
	isUnnamed         bool
}

func textOf(s *Index, p *Proxy) proxyText {
	f := s.OwnFile(p)
	before, after, _ := bytes.Cut(f.Data, []byte(p.Bootstrap.NodeID))
	return proxyText{sha256.Sum256(before), sha256.Sum256(after), path.Ext(f.Name), fmt.Sprintf("%q", f.Followed), s.Unnamed[f.Name]}
}

// sameSettings compares what equal texts leave open: settings can depend on a file's path, and a YAML alias can repeat the id.
func sameSettings(a, b *Proxy) bool {
	validation := func(p *Proxy) validate.Options {
		o := p.Routing.Validation
		o.Getenv, o.Deployments, o.Responses = nil, nil, nil // those of the whole side
		return o
	}
	withoutID := func(p *Proxy) proto.Message {
		bootstrap := envoyapi.ShallowCopy(p.Bootstrap.Message)
		if bootstrap.Node != nil {
			bootstrap.Node = envoyapi.ShallowCopy(bootstrap.Node)
			bootstrap.Node.Id = ""
		}
		return bootstrap
	}
	return reflect.DeepEqual(validation(a), validation(b)) && proto.Equal(withoutID(a), withoutID(b))
}

// sameClusters reports whether the clusters of two proxies with equal texts are equal, and get the same assignments.
func sameClusters(a, b *Proxy) bool {
	differs := func(c *eds.Cluster) bool {
		x, y := a.Assignment(c.Message.GetName()), b.Assignment(c.Message.GetName())
		if x == nil || y == nil {
			return x != y
		}
		isInline := x.File == a.File && y.File == b.File
		isShared := x.File == y.File && x.Name == y.Name && x.Start() == y.Start()
		return !isInline && !isShared || !proto.Equal(ClusterOf(x), ClusterOf(y))
	}
	return !slices.ContainsFunc(slices.Concat(a.Bootstrap.Clusters, a.Bootstrap.CDSClusters), differs)
}
