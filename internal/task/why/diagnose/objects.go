package diagnose

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/admin/delivery"
	"github.com/edsctl/edsctl/internal/base/controlplane"
	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/selector"
)

// ingress is a configuration that a controller generates. Its users cannot edit it, so a fix must name their Kubernetes objects.
type ingress struct {
	*controlplane.Plane
	deployment *deployment.Deployment
	routes     map[string][]controlplane.Object // those that lead to each cluster
	broken     []controlplane.Object            // those with a route that has no usable backend
}

// newIngress returns nil unless a known ingress controller has generated the deployment.
func newIngress(d *deployment.Deployment) *ingress {
	if d.IngressController() == nil {
		return nil
	}
	in := &ingress{Plane: d.IngressController(), deployment: d, routes: map[string][]controlplane.Object{}}
	for _, chain := range d.Chains() {
		in.addRoutes(chain)
	}
	return in
}

func (in *ingress) addRoutes(chain *deployment.Chain) {
	for _, host := range chain.Config.GetVirtualHosts() {
		for _, r := range host.GetRoutes() {
			owner, plane := controlplane.Owner(r)
			if controlplane.Broken(r) != nil && !slices.Contains(in.broken, owner) {
				in.broken = append(in.broken, owner)
			}
			for _, cluster := range envoyapi.ClustersOf(r.GetRoute()) {
				if plane != nil && !slices.Contains(in.routes[cluster], owner) {
					in.routes[cluster] = append(in.routes[cluster], owner)
				}
			}
		}
	}
}

// pointToObjects restates the fixes for generated configuration in terms of Kubernetes objects.
func (d *diagnosis) pointToObjects() {
	for _, generated := range d.inv.Deployments {
		in := newIngress(generated)
		if in == nil {
			continue
		}
		for _, c := range d.Causes {
			if c.proxy != generated.File && (len(c.Evidence) == 0 || c.Evidence[0].File != generated.File) {
				continue
			}
			if c.counts == directError && len(in.broken) > 0 {
				c.Fix = controlplane.ReadStatus(d.KubectlFlags, in.broken...)
			} else if fix, command := in.fix(c, d.Request); fix != "" {
				c.Fix = fix + ": " + command + d.KubectlFlags
			}
		}
		if !d.Failed() {
			d.gap("the routes and backends that "+in.Name+" has refused, which only their objects show", describeAll(in.RouteKind)+d.KubectlFlags)
		}
	}
}

func describeAll(kind string) string { return "kubectl describe " + strings.ToLower(kind) + " -A" }

// fix returns the advice for a cause and the command that shows the object, or "" to keep the cause's own.
func (in *ingress) fix(c *Cause, request *route.Request) (fix, command string) {
	switch {
	case c.Code == disconnected && slices.Contains([]delivery.Code{"", delivery.CodeServerDown}, c.Explanation):
		return fmt.Sprintf("check that the pods of %s are ready and reachable, and read their log", in.Name), "kubectl -n " + in.Namespace + " get pods"
	case c.Code == noListener && c.stage == atRoute, c.counts == noFilterChain, c.closesConnection:
		if owner, ok := in.listenerOwner(request); ok {
			return "check that " + owner.String() + " serves this host and port, and that its status reports no error, such as a missing TLS Secret", owner.Describe()
		}
		const format = "check that the %s for this host and port exists, and that its status reports no error, such as a missing TLS Secret"
		return fmt.Sprintf(format, in.ListenerKind), describeAll(in.ListenerKind)
	case c.Code == noRoute:
		const format = "check that an %s has this host and path; if %s has refused it, its status says why"
		return fmt.Sprintf(format, in.RouteKind, in.Name), describeAll(in.RouteKind)
	case c.counts == directError, c.counts == noCluster:
		return fmt.Sprintf("look for an %s whose status reports an unusable backend", in.RouteKind), describeAll(in.RouteKind)
	case c.kind == admindump.OfCluster && c.outage == nil:
		return in.fixCluster(c)
	}
	return "", ""
}

// listenerOwner finds the object behind the host of a request, which may be nil. Its routes outlive a removed listener.
func (in *ingress) listenerOwner(request *route.Request) (controlplane.Object, bool) {
	if request == nil {
		return controlplane.Object{}, false
	}
	for _, config := range slices.Concat(in.deployment.RouteConfigs(), in.deployment.RetiredRouteConfigs()) {
		host := route.HostFor(config.Message, request.Host)
		if owner, ok := in.ListenerOwner(host); ok && slices.Contains(host.GetDomains(), request.Host) {
			return owner, true
		}
	}
	return controlplane.Object{}, false
}

func (in *ingress) fixCluster(c *Cause) (fix, command string) {
	service, object := in.service(c.Subject)
	if service == "" || c.Code == clusterMissing {
		return "", ""
	}
	host, err := netip.ParseAddrPort(c.host)
	findPod := "kubectl get pods -A --field-selector status.podIP=" + host.Addr().WithZone("").String()
	notReady := c.Code == healthStatus || slices.Equal(c.Because, []Code{healthStatus})
	switch {
	case c.Code == noHosts, c.counts == noHealthyHost, notReady:
		return "check that " + service + " selects pods, and that they are ready", object.Describe()
	case err != nil:
		return c.Fix + "; the cluster is generated for " + service, object.Describe()
	case c.counts == connectFailed:
		const format = "check that the pod at %s is running and listens on port %d, the targetPort of %s"
		return fmt.Sprintf(format, host.Addr(), host.Port(), service), findPod
	}
	return fmt.Sprintf("%s; %s is a pod of %s", c.Fix, host.Addr(), service), findPod
}

// service describes the Service behind an EDS cluster, and returns it or an object that names it. The text is "" if it is unknown.
func (in *ingress) service(cluster string) (string, controlplane.Object) {
	r, routes := in.deployment.Assignment(cluster), in.routes[cluster]
	if r == nil || selector.UsesDNS(r) {
		return "", controlplane.Object{}
	}
	if service, ok := controlplane.ContourService(r.Name); ok && in.Plane == controlplane.Contour && len(routes) > 0 {
		return service.String(), service
	}
	if rule, ok := controlplane.ParseRuleCluster(cluster); ok { // also that of a TCP proxy, which has no metadata
		routes = []controlplane.Object{rule.Route}
	}
	if len(routes) == 0 {
		return "", controlplane.Object{}
	}
	return "the Service behind " + routes[0].String(), routes[0]
}
