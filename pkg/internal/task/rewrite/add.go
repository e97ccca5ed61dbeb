package rewrite

import (
	"net"
	"strings"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/pkg/author"
	"github.com/edsctl/edsctl/pkg/internal/base/hint"
	"github.com/edsctl/edsctl/pkg/internal/read/hostlist"
)

// Add is author.Add for endpoints as the user writes them. An address without a port gets the one that the assignment uses.
func Add(specs []string) (verb author.Verb, err error) {
	for _, spec := range specs {
		address, _, _ := strings.Cut(spec, ",")
		needsPort := hostlist.LacksPort(address)
		if needsPort {
			spec = net.JoinHostPort(strings.Trim(address, "[]"), "0") + spec[len(address):]
		}
		parsed, err := author.ParseEndpoint(spec)
		if err != nil {
			return verb, err
		}
		verb.Steps = append(verb.Steps, func(cla *endpointv3.ClusterLoadAssignment) (*author.Outcome, error) {
			hosts, err := withPorts([]*hostlist.Host{{Endpoint: parsed.Endpoint, NeedsPort: needsPort}}, cla)
			if err != nil {
				return nil, hint.With(err, "write it as HOST:PORT")
			}
			complete := *parsed
			complete.Endpoint = hosts[0].Endpoint
			return author.Add([]*author.EndpointSpec{&complete}).Steps[0](cla)
		})
	}
	return verb, nil
}
