package source

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/traffic/served"
)

// Once any client has requested listeners, Nacos 3.0 stops its pushes to live proxies if a service has no healthy instance.
const sparesNacos = "edsctl does not request them from Nacos, because that can stop its updates to live proxies"

// isNacos judges by the names of the clusters, or else by those of the assignments. istiod can import services from Nacos, but
// has other clusters too.
func (f *fetch) isNacos() bool {
	names := served.Names(f.knownClusters())
	if len(names) == 0 {
		names = f.requests.names()
	}

	isForeign := func(name string) bool { return !strings.HasSuffix(name, ".nacos") }
	return len(names) > 0 && !slices.ContainsFunc(names, isForeign)
}
