// Package gatecases has sound changes that look like outages, and outages that look like those changes. The gate's tests check
// their verdicts, and conformance/gate checks what Envoy does with them.
package gatecases

import (
	"cmp"
	_ "embed"
	"encoding/json"
	"fmt"
	"net/http"

	"sigs.k8s.io/yaml"
)

//go:embed cases.yaml
var casesText []byte

// Case is a change, and a request that the old version serves.
type Case struct {
	Name     string
	Old, New Version // New has only the parts that change
	Request  struct {
		Method, Path string
		Headers      http.Header
	}
	Generated []string // the clusters whose file NAME.yaml exists where Envoy runs, but not in the repository
	Lost      bool     // the new version does not serve the request
	Verdict   string   // under --gate harm --max-shift 100%
	Reason    string   // the message of one of the verdict's reasons, if it matters
}

// Version has the parts of a bootstrap that differ between the cases.
type Version struct{ Routes, Filters, Clusters json.RawMessage }

// All returns the cases.
func All() ([]Case, error) {
	var file struct {
		Anchors any
		Cases   []Case
	}
	err := yaml.UnmarshalStrict(casesText, &file)
	return file.Cases, err
}

// Bootstraps returns both versions. They listen on the Unix socket in.sock, and their hosts are 1.sock and 2.sock.
func (c Case) Bootstraps() (before, after string) {
	write := func(v Version) string {
		return fmt.Sprintf(bootstrap,
			cmp.Or(string(v.Routes), string(c.Old.Routes)),
			cmp.Or(string(v.Filters), string(c.Old.Filters), onlyRouter),
			cmp.Or(string(v.Clusters), string(c.Old.Clusters)))
	}
	return write(c.Old), write(c.New)
}

const onlyRouter = `[{name: router, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}}]`

const bootstrap = `node: {id: gate, cluster: gate}
admin: {address: {socket_address: {address: 127.0.0.1, port_value: 0}}}
static_resources:
  listeners:
  - name: in
    address: {pipe: {path: in.sock}}
    filter_chains:
    - filters:
      - name: http
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
          stat_prefix: in
          route_config: {virtual_hosts: [{name: all, domains: ["*"], routes: %s}]}
          http_filters: %s
  clusters: %s
`
