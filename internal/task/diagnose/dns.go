package diagnose

import (
	"fmt"
	"slices"

	dnsv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/clusters/dns/v3"
	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/selector"
)

// lookup is what a DNS cluster asks its resolver for.
type lookup struct {
	names  []string
	family string

	refreshRate *durationpb.Duration
	respectsTTL bool
}

func lookupOf(cluster *eds.Cluster) lookup {
	c := cluster.Message
	l := lookup{family: c.GetDnsLookupFamily().String()}
	l.refreshRate, l.respectsTTL = c.GetDnsRefreshRate(), c.GetRespectDnsTtl() //nolint:staticcheck // deprecated, but still in use
	config, _ := envoyapi.Unpack(c.GetClusterType().GetTypedConfig())          // validation reports one that is invalid
	if dns, ok := config.(*dnsv3.DnsCluster); ok {
		l.refreshRate, l.respectsTTL = dns.GetDnsRefreshRate(), dns.GetRespectDnsTtl()
		l.family = "AUTO"
		if dns.GetDnsLookupFamily() != 0 {
			l.family = dns.GetDnsLookupFamily().String()
		}
	}
	for _, name := range configuredAddresses(cluster) {
		if name != "" && !slices.Contains(l.names, name) {
			l.names = append(l.names, name)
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

func (l lookup) String() string {
	names := "its name"
	if len(l.names) > 0 {
		names = phrase.QuotedList(l.names, phrase.Few)
	}
	return fmt.Sprintf("%s with dns_lookup_family %s", names, l.family)
}

// fix advises another family only if the cluster excludes one.
func (l lookup) fix() string {
	const check = "check that the name resolves where the proxy runs"
	switch l.family {
	case "V4_ONLY":
		return check + "; if it has only IPv6 addresses, set dns_lookup_family: V4_PREFERRED"
	case "V6_ONLY":
		return check + "; if it has only IPv4 addresses, set dns_lookup_family: AUTO"
	}
	return check
}

// lookupFor returns the lookup of a name by the first cluster in the input that has it.
func (d *diagnosis) lookupFor(name string) (l lookup, found bool) {
	for _, a := range d.inv.Assignments {
		if !selector.UsesDNS(a.Resource) {
			continue
		}
		if l = lookupOf(a.Cluster); slices.Contains(l.names, name) {
			return l, true
		}
	}
	return lookup{}, false
}
