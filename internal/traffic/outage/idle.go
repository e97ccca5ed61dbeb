package outage

import (
	"slices"

	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/diag"
)

// isIdle is false for a cluster that no route names, because its routes may be elsewhere.
func (c Cluster) isIdle() bool {
	if c.Hosts.Cluster == nil || !c.Proxy.HasHostsOf(c.Hosts) { // the routes may be linked with another version of the hosts
		return false
	}

	name := c.Hosts.ClusterName()
	users := c.Proxy.UsersOf(name)
	var senders []deployment.Sender
	for _, user := range users {
		senders = append(senders, user.Senders(name)...)
	}
	if slices.ContainsFunc(senders, deployment.Sender.MayHaveWeight) {
		return false
	}

	for _, other := range c.Proxy.Peers() {
		if other.HasHostsOf(c.Hosts) {
			senders = append(senders, other.Senders(name)...)
		}
	}
	if len(senders) == 0 {
		return false
	}
	if slices.Contains(c.Clients, diag.GRPC) && !slices.ContainsFunc(senders, deployment.Sender.MayServeGRPC) {
		return false
	}

	maySend := func(p *deployment.Deployment) bool { return p.MaySendTo(c.Hosts) }
	return !slices.ContainsFunc(users, maySend) && !slices.ContainsFunc(c.Proxy.Peers(), maySend)
}
