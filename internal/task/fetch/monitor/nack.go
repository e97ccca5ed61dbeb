package monitor

import (
	"errors"
	"slices"

	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/traffic/served"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/validate"
)

// grpcNamedStage is the stage from which grpc-go knows a resource's name. Stages sort in the order in which it reaches them.
const grpcNamedStage = "05"

// rejectedBy returns a client's error text and the deciding finding. The finding is nil if its rule is turned off.
func (c *checked) rejectedBy(client diag.Client) (text string, decider *diag.Finding, rejected bool) {
	v := c.Resources[0].Verdicts[client]
	if !isRejection(v) {
		return "", nil, false
	}
	if i := slices.IndexFunc(c.Findings, func(f diag.Finding) bool { return f.Rule == v.Rule }); i >= 0 {
		decider = &c.Findings[i]
	}
	return v.Message, decider, decider != nil || v.Message != ""
}

// envoyNACK returns the first error that Envoy meets in an EDS response.
func envoyNACK(faults []validate.Fault) error {
	if len(faults) == 0 {
		return nil
	}

	first := faults[0]
	text := xds.RefusalText(first.Resource, first.Message, first.Cause.Path)
	if first.Early {
		return &xds.DecodeError{Index: first.Index, Text: text}
	}
	return errors.New(text)
}

// grpcNACK returns all errors that grpc-go finds. It reads every resource of a response, subscribed or not.
func grpcNACK(all []checked) error {
	var topLevel []string
	var named []xds.NamedRefusal
	for _, one := range all {
		switch text, f, rejected := one.rejectedBy(diag.GRPC); {
		case !rejected:
		case one.Resources[0].Verdicts[diag.GRPC].Rule == served.RuleTooLarge: // it ends the stream instead
		case f == nil:
			named = append(named, xds.NamedRefusal{Name: one.resource.Name, Text: text})
		case f.Clients[diag.GRPC].Stage < grpcNamedStage:
			topLevel = append(topLevel, text)
		default:
			named = append(named, xds.NamedRefusal{Name: one.resource.Name, Text: xds.DumpGRPC(one.resource, text, f.Path)})
		}
	}
	return xds.RefusalGRPC(topLevel, named)
}
