package diagnose

import (
	"fmt"
	"slices"

	dnsv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/clusters/dns/v3"
	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/eds"
)

// This file says what a DNS cluster asks its resolver for.

// dnsLookup is what a DNS cluster asks its resolver for.
type dnsLookup struct {
	Names  []string
	Family string

	RefreshRate *durationpb.Duration
	RespectsTTL bool
}

// dnsLookupOf returns the lookup of a cluster.
func dnsLookupOf(cluster *eds.Cluster) dnsLookup {
	c := cluster.Message
	l := dnsLookup{Family: c.GetDnsLookupFamily().String()}
	l.RefreshRate, l.RespectsTTL = c.GetDnsRefreshRate(), c.GetRespectDnsTtl() //nolint:staticcheck // deprecated, but still in use
	config, _ := envoyapi.Unpack(c.GetClusterType().GetTypedConfig())          // validation reports one that is invalid
	if dns, ok := config.(*dnsv3.DnsCluster); ok {
		l.RefreshRate, l.RespectsTTL = dns.GetDnsRefreshRate(), dns.GetRespectDnsTtl()
		l.Family = "AUTO"
		if dns.GetDnsLookupFamily() != 0 {
			l.Family = dns.GetDnsLookupFamily().String()
		}
	}
	for _, name := range configuredAddresses(cluster) {
		if name != "" && !slices.Contains(l.Names, name) {
			l.Names = append(l.Names, name)
		}
	}
	return l
}

// configuredAddresses returns the addresses in a cluster's load_assignment.
func configuredAddresses(cluster *eds.Cluster) (addresses []string) {
	for _, group := range cluster.Message.GetLoadAssignment().GetEndpoints() {
		for _, e := range group.GetLbEndpoints() {
			addresses = append(addresses, e.GetEndpoint().GetAddress().GetSocketAddress().GetAddress())
		}
	}
	return addresses
}

func (l dnsLookup) String() string {
	names := "its name"
	if len(l.Names) > 0 {
		names = phrase.QuotedList(l.Names, phrase.Few)
	}
	return fmt.Sprintf("%s with dns_lookup_family %s", names, l.Family)
}

// Fix advises another family only if the cluster excludes one.
func (l dnsLookup) Fix() string {
	const check = "check that the name resolves where the proxy runs"
	switch l.Family {
	case "V4_ONLY":
		return check + "; if it has only IPv6 addresses, set dns_lookup_family: V4_PREFERRED"
	case "V6_ONLY":
		return check + "; if it has only IPv4 addresses, set dns_lookup_family: AUTO"
	}
	return check
}
