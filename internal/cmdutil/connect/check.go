package connect

import (
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/task/fetch/monitor"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/validate"
)

// NewChecker validates for the client of --client, or else for the one in o, which a preset, a gRPC bootstrap or --csds may
// have set. It updates o to match.
func NewChecker(options validate.Options, isClientGiven bool, o *xds.Options) *monitor.Checker {
	switch {
	case !isClientGiven && o.Client == diag.GRPC:
		options.Clients = []diag.Client{diag.GRPC}
	case len(options.Clients) == 1:
		o.Client = options.Clients[0]
	}
	o.EnvoyVersion = options.EnvoyVersion
	return &monitor.Checker{Client: o.Client, Options: options, Source: o.Dial.Target, NACKs: o.Ack == xds.AckValid, StaticClusters: o.StaticClusters}
}
