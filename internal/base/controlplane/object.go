package controlplane

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/base/phrase"
)

// Object is a Kubernetes object from which a control plane has generated configuration.
type Object struct{ Kind, Namespace, Name string }

func (o Object) String() string { return o.Kind + " " + o.Namespace + "/" + o.Name }

// Describe returns the command that shows the object and its status.
func (o Object) Describe() string {
	return fmt.Sprintf("kubectl -n %s describe %s %s", o.Namespace, strings.ToLower(o.Kind), o.Name)
}

var objectName = lazy.Regexp(`^[a-zA-Z0-9][-.a-zA-Z0-9]*$`)

// isValid keeps arbitrary text out of commands that users paste into a shell.
func (o Object) isValid() bool {
	return objectName().MatchString(o.Kind) && objectName().MatchString(o.Namespace) && objectName().MatchString(o.Name)
}

func objectIn(metadata *structpb.Struct, prefix string) Object {
	text := func(key string) string { return metadata.GetFields()[prefix+key].GetStringValue() }
	return Object{text("kind"), text("namespace"), text("name")}
}

// Owner returns the object that defines a route, and the control plane that translated it. That is nil if the route names none.
func Owner(r *routev3.Route) (Object, *Plane) {
	metadata := r.GetMetadata().GetFilterMetadata()
	if o := objectIn(metadata["envoy.access_loggers.file"], "io.projectcontour."); o.isValid() {
		return o, Contour
	}
	for _, resource := range metadata["envoy-gateway"].GetFields()["resources"].GetListValue().GetValues() {
		if o := objectIn(resource.GetStructValue(), ""); o.isValid() {
			return o, EnvoyGateway
		}
	}
	if o, _ := cutRoute(r.GetName()); o.isValid() {
		return o, EnvoyGateway
	}
	return Object{}, nil
}

// ListenerOwner returns the object that defines the port and the certificate of a virtual host.
func (p *Plane) ListenerOwner(host *routev3.VirtualHost) (Object, bool) {
	owner, _ := Owner(&routev3.Route{Metadata: host.GetMetadata()})
	if !owner.isValid() && len(host.GetRoutes()) > 0 { // Contour sorts the most general route last
		owner, _ = Owner(host.GetRoutes()[len(host.GetRoutes())-1])
	}
	return owner, owner.Kind == p.ListenerKind
}

// BrokenRoute is a route that its control plane has replaced with an error response.
type BrokenRoute struct {
	Placeholder
	Owner   Object
	Message string
}

// Broken returns nil unless a route has a placeholder response. A deliberate one differs only by a body or another status.
func Broken(r *routev3.Route) *BrokenRoute {
	response := r.GetDirectResponse()
	if response == nil || response.GetBody() != nil || response.GetBodyFormat() != nil {
		return nil
	}
	owner, plane := Owner(r)
	if plane == nil {
		return nil
	}
	placeholder, ok := plane.PlaceholderStatuses[response.GetStatus()]
	if !ok {
		return nil
	}
	m := r.GetMatch()
	path := cmp.Or(m.GetPath(), m.GetPathSeparatedPrefix(), m.GetSafeRegex().GetRegex(), m.GetPrefix(), "/")
	const format = "the route for %s in %s responds with an empty %d, which %s generates for %s"
	return &BrokenRoute{placeholder, owner, fmt.Sprintf(format, path, owner, response.GetStatus(), plane.Name, placeholder.Reason)}
}

// Fix says where to find the cause. kubectlFlags is appended to each command.
func (b *BrokenRoute) Fix(kubectlFlags string) string {
	fix := ReadStatus(kubectlFlags, b.Owner)
	if b.Policies != "" {
		fix += "; if it has no error, check the attached policies: kubectl describe " + b.Policies + " -A" + kubectlFlags
	}
	return fix
}

// ReadStatus tells the user how to see the status of one or more objects.
func ReadStatus(kubectlFlags string, objects ...Object) string {
	var names, commands []string
	for _, o := range objects {
		names = append(names, o.String())
		commands = append(commands, o.Describe()+kubectlFlags)
	}
	commands = commands[:min(len(commands), phrase.Few)]
	return "look for the cause in the status of " + phrase.List(names, phrase.Few) + ": " + strings.Join(commands, "; ")
}

// ContourService returns the Service of one of Contour's assignments, which is named NAMESPACE/SERVICE[/PORT_NAME].
func ContourService(assignment string) (Object, bool) {
	namespace, rest, _ := strings.Cut(assignment, "/")
	name, _, _ := strings.Cut(rest, "/")
	o := Object{"Service", namespace, name}
	return o, o.isValid()
}

var routeKinds = map[string]string{
	"httproute": "HTTPRoute", "grpcroute": "GRPCRoute", "tcproute": "TCPRoute", "tlsroute": "TLSRoute", "udproute": "UDPRoute",
}

// cutRoute splits one of Envoy Gateway's names after KIND/NAMESPACE/NAME. For any other name, the object is not valid.
func cutRoute(name string) (o Object, rest string) {
	kind, rest, _ := strings.Cut(name, "/")
	o.Kind = routeKinds[kind]
	o.Namespace, rest, _ = strings.Cut(rest, "/")
	o.Name, rest, _ = strings.Cut(rest, "/")
	return o, rest
}

// RuleRef selects backendRefs of a Gateway API route. A negative index selects all rules, or all backends of a rule.
type RuleRef struct {
	Route         Object
	Rule, Backend int
}

var ruleSuffix = lazy.Regexp(`^rule/(-1|\d{1,4})(?:/backend/(\d{1,4}))?$`)

// ParseRuleCluster parses the name that Envoy Gateway gives the cluster of a rule: KIND/NAMESPACE/NAME/rule/N[/backend/N].
func ParseRuleCluster(name string) (RuleRef, bool) {
	route, rest := cutRoute(name)
	m := ruleSuffix().FindStringSubmatch(rest)
	if m == nil || !route.isValid() {
		return RuleRef{}, false
	}
	ref := RuleRef{Route: route, Backend: -1}
	ref.Rule, _ = strconv.Atoi(m[1]) // the pattern allows only small numbers
	if m[2] != "" {
		ref.Backend, _ = strconv.Atoi(m[2])
	}
	return ref, true
}
