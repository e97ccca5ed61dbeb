package monitor

import (
	"errors"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/load/source"
	"github.com/edsctl/edsctl/pkg/xds"
)

// Stages are named so that they sort in the order in which a client reaches them.
const (
	envoySubscribedStage = "08" // from here on, Envoy checks only subscribed resources
	grpcNamedStage       = "05" // from here on, grpc-go knows the resource's name
)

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

// envoyNACK returns the first error that Envoy meets. In state of the world it decodes every resource and checks its
// constraints; in delta only subscribed ones. Later checks skip duplicates and unsubscribed resources.
func envoyNACK(all []checked, ev *xds.Event) error {
	var late error
	for _, one := range all {
		text, f, rejected := one.rejectedBy(diag.Envoy)
		if !rejected {
			continue
		}

		early := false
		if f != nil {
			early = f.Clients[diag.Envoy].Stage < envoySubscribedStage
			text = xds.RefusalText(one.resource, text, f.Path)
		}

		item := &ev.Resources[one.index]
		isApplied := item.Asked && !item.Passed
		switch {
		case early && (item.Asked || one.resource.Source != eds.FromDelta):
			return &xds.DecodeError{Index: one.index, Text: text}
		case !early && isApplied && late == nil:
			late = errors.New(text)
		}
	}
	return late
}

// grpcNACK returns all errors that grpc-go finds. It reads every resource of a response, subscribed or not.
func grpcNACK(all []checked) error {
	var topLevel []string
	var named []xds.NamedRefusal
	for _, one := range all {
		switch text, f, rejected := one.rejectedBy(diag.GRPC); {
		case !rejected:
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

// checkClusters marks the clusters that Envoy would reject. It returns an error if Envoy rejects the whole response.
func (c *Checker) checkClusters(ev *xds.Event) error {
	var all []checked
	for i, cluster := range ev.Clusters {
		if cluster.Message != nil && cluster.Err == nil {
			all = append(all, checked{resource: source.ClusterResource(cluster.Message, i), index: i})
		}
	}
	c.validate(all)
	for _, one := range all {
		text, _, _ := one.rejectedBy(diag.Envoy)
		if text == "" {
			continue
		}
		cluster := &ev.Clusters[one.index]
		full, whole := xds.ClusterRefusalText(cluster, text)
		if whole {
			return &xds.DecodeError{Index: one.index, Text: full}
		}
		cluster.Err = errors.New(strings.TrimPrefix(full, "Error adding/updating cluster(s) "+cluster.Name+": "))
	}
	return nil
}
