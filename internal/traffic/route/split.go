package route

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/model/grpclib"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// splitter builds the split of one flow for one client.
type splitter struct {
	*simulate.Split
	chain   *chain
	client  diag.Client
	runtime map[string]*structpb.Value
	request *received // nil unless a request is followed
	host    *routev3.VirtualHost
	options *simulate.Options

	otherRoutes string // see Flow.OtherRoutes

	filters []string        // unmodelled ones that the requests passed
	path    []proto.Message // the configuration that applied to them

	abortsUncertain bool // see Node.AbortsUncertain
}

// individualHeadersGuard makes a repeated header match if any of its values does. Without it, the values are joined by commas.
const individualHeadersGuard = "envoy.reloadable_features.match_headers_individually"

// Runtime returns the runtime values that apply to routing: those of a bootstrap, which may be nil, and of the options.
func Runtime(b *eds.Bootstrap, o *simulate.Options) map[string]*structpb.Value {
	values := map[string]*structpb.Value{}
	maps.Copy(values, b.Runtime())
	for key, value := range o.Runtime {
		values[key] = eds.RuntimeText(value)
	}
	if o.EnvoyVersion != 0 && o.EnvoyVersion < 39 { // the release that introduced the guard
		values[individualHeadersGuard] = structpb.NewBoolValue(false)
	}
	return values
}

// Split divides the flow over its clusters. It finds them in o.Clusters, which may be nil.
func (f *Flow) Split(client diag.Client, runtime map[string]*structpb.Value, o *simulate.Options) *simulate.Split {
	split := f.split(client, runtime, o).Split
	if client != diag.GRPC || split.Verdict != nil {
		return split
	}

	for _, library := range o.Libraries.Selected()[1:] {
		own := f.split(client, runtime, o.ForLibrary(library)).Split
		isSame := own.Unavailable == split.Unavailable && reflect.DeepEqual(own.Targets, split.Targets)
		if own.Verdict == nil && !isSame {
			split.Others = append(split.Others, simulate.LibrarySplit{Library: library, Split: own})
		}
	}
	return split
}

// grpc returns the client, if that is gRPC.
func (s *splitter) grpc() grpclib.Client {
	return grpclib.Client{Library: s.options.Libraries.First(), Env: s.options.Getenv}
}

func (f *Flow) split(client diag.Client, runtime map[string]*structpb.Value, o *simulate.Options) *splitter {
	c := f.chain
	s := &splitter{chain: c, client: client, host: f.host, options: o, otherRoutes: f.OtherRoutes, Split: &simulate.Split{
		Name: f.Name, File: f.File(),
		Route: &simulate.Route{RouteConfig: c.Config.GetName(), VirtualHost: f.host.GetName(), Matches: []simulate.RouteMatch{}},
	}}
	if client == diag.Envoy {
		s.runtime = runtime
	}
	if c.Listener != nil {
		s.Route.Listener = c.Name
	}
	if f.request != nil && c.isHTTP() {
		s.request = c.receive(*f.request, client)
		s.request.library = o.Libraries.First()
		s.Route.Request = f.request.Method + " " + f.Name
		if f.request.hadFragment && client == diag.Envoy {
			s.note("fragment", "the fragment is left out, as clients do; Envoy responds with 400 to a path that contains #")
		}
	}

	if s.Verdict = c.representative().verdict(client, o, f.isAssumedAccepted); s.Verdict != nil {
		return s
	}
	if client == diag.Envoy && !s.admits(f.entry) {
		return s
	}
	if client == diag.GRPC {
		s.noteUncheckedGRPCFilters()
	}

	s.passConnectionFilters()
	s.path = []proto.Message{c.HTTP, c.TCP}
	if f.request != nil {
		s.path = append(s.path, c.Listener, c.Config)
	}
	s.followFlow(f)
	s.path = append(s.path, s.host)
	s.noteUnmodelled()
	return s
}

// followFlow sends the traffic that a chain has admitted through its TCP proxy or its routes.
func (s *splitter) followFlow(f *Flow) {
	c := f.chain
	switch {
	case c.TCP != nil:
		s.proxyTCP()
	case !c.isHTTP():
		s.untraced(1, "listener %s has no HTTP connection manager or TCP proxy, and other proxies are not modelled", c.Name)
	case c.HTTP.GetScopedRoutes() != nil:
		s.Untraced = 1
		s.ask(diag.NeedsListener, "scoped_routes", "listener %s uses scoped_routes, which is not modelled, but each of its route configurations can be followed by name", c.Name)
	case c.Config == nil:
		s.untraced(1, "route configuration %q is not in the input; add its RDS file or use a config dump", c.HTTP.GetRds().GetRouteConfigName())
	case f.request != nil:
		s.followRequest()
	case !s.hostIsModelled():
	case f.rivals != nil:
		s.followRivals(f.rivals)
	default:
		s.followRoute(f.index)
	}
}

// admits reports whether the request is followed into the filter chain.
func (s *splitter) admits(e entry) bool {
	name := s.chain.ListenerName()
	switch {
	case e.byMatcher:
		s.Untraced = 1
		s.ask(diag.NeedsListener, "filter_chain_matcher", "the filter_chain_matcher of listener %s is not modelled, but a chain such as %s can be followed by name", name, s.chain.Name)
	case e.refusal != "":
		s.Unavailable = 1
		s.note("connection-closed", "listener %s closes the connection: %s", name, e.refusal)
	default:
		s.Notes = append(s.Notes, e.notes...)
		return true
	}
	s.Route.Listener, s.Route.RouteConfig = name, ""
	return false
}

// verdict returns why the client does not use the chain, or nil if it does. Of several libraries, it speaks for the one that gives
// the shares: validation has the verdict of all, and the gate needs the shares despite an old rejection by another.
func (c *chain) verdict(client diag.Client, o *simulate.Options, isAssumedAccepted bool) *diag.Verdict {
	switch {
	case client == diag.Envoy:
		return nil
	case !c.isHTTP():
		return &diag.Verdict{Kind: diag.NotApplicable, Message: "gRPC supports HTTP routes only"}
	case c.isOnlyForEnvoy:
		return &diag.Verdict{Kind: diag.NotApplicable, Message: "gRPC clients use only API listeners"}
	case isAssumedAccepted:
		return nil
	}
	if why := c.grpcRejection(grpclib.Client{Library: o.Libraries.First(), Env: o.Getenv}); why != "" {
		return &diag.Verdict{Kind: diag.Rejected, Message: why}
	}
	return nil
}

// grpcRejection says why a client rejects the chain's routes, or returns "".
func (c *chain) grpcRejection(client grpclib.Client) string {
	if why, isKnown := c.grpcRejections.Load(client.Library); isKnown {
		return why.(string)
	}

	why := ""
	problems := GRPCProblems(c.Config, nil, client)
	if i := slices.IndexFunc(problems, func(p diag.Problem) bool { return !p.FailsRequests }); i >= 0 {
		why = problems[i].Message
	}
	c.grpcRejections.Store(client.Library, why)
	return why
}

func (s *splitter) followRequest() {
	if answer := s.request.answer; answer != nil {
		s.Route.Matches = append(s.Route.Matches, *answer)
		s.LocalReply = 1
		return
	}

	config := s.chain.Config
	if s.host = findHost(config, s.request, s.client); s.host == nil {
		if config.GetVhds() != nil {
			s.untraced(1, "no virtual host in the input matches %s, and those from VHDS are not known", s.request.host)
			return
		}
		var domains []string
		for _, host := range config.GetVirtualHosts() {
			domains = append(domains, host.GetDomains()...)
		}
		s.noRoute(1, fmt.Sprintf("no virtual host matches %s (domains: %s)", s.request.host, phrase.List(domains, phrase.Many)))
		return
	}

	s.Route.VirtualHost = s.host.GetName()
	s.step("host %s selects virtual host %s (domains: %s)", s.request.host, s.host.GetName(), phrase.List(s.host.GetDomains(), phrase.Many))

	scheme, _ := s.request.header("x-forwarded-proto")
	requiresTLS := s.client == diag.Envoy && s.host.GetRequireTls() != routev3.VirtualHost_NONE
	if requiresTLS && scheme != "https" {
		if s.host.GetRequireTls() == routev3.VirtualHost_EXTERNAL_ONLY && !s.request.external {
			s.note("require_tls", "require_tls is EXTERNAL_ONLY, and the request is assumed to be external")
		}
		s.Route.Matches = append(s.Route.Matches, *reply("require_tls", "not HTTPS", "redirect"))
		s.LocalReply = s.passFilters(1, destination{})
		return
	}

	if s.hostIsModelled() {
		s.matchRoutes()
	}
}

// hostIsModelled reports whether the virtual host picks from its list of routes. If not, all requests are untraced.
func (s *splitter) hostIsModelled() bool {
	if s.host.GetMatcher() != nil {
		s.untraced(1, "virtual host %s uses a matcher tree, which is not modelled", s.host.GetName())
	} else if len(s.host.GetRouteSpecifiers())+len(s.chain.Config.GetRouteSpecifiers()) > 0 {
		s.untraced(1, "route_specifiers can replace the routes of virtual host %s and are not modelled", s.host.GetName())
	}
	return s.Untraced == 0
}

// matchRoutes tries the routes in order until they have taken all requests.
func (s *splitter) matchRoutes() {
	rest := anyNumber(1)
	for i, r := range s.host.GetRoutes() {
		label := fmt.Sprintf("%s (%s)", routeName(r, i), describeMatch(r.GetMatch()))
		if field := grpcIgnores(r); s.client == diag.GRPC && field != "" {
			s.step("%s: gRPC skips routes with %s", label, field)
			continue
		}
		m := s.matcher()
		if failed := m.mismatch(r.GetMatch()); failed != "" {
			s.step("%s: the %s does not match", label, failed)
			continue
		}
		var taken draw
		taken, rest = s.applyFraction(r, rest)
		if len(m.undecided) > 0 {
			s.untraced(taken.share, "cannot tell whether route %s matches: it depends on %s", routeName(r, i), strings.Join(m.undecided, " and "))
		} else {
			s.step("%s matches %s of the requests", label, phrase.ExactPercent(taken.share))
			s.act(r, i, taken)
		}
		if rest.share == 0 {
			return
		}
	}
	s.passOn(rest)
}

func (s *splitter) matcher() *matcher {
	individually, set := eds.RuntimeFlag(s.runtime[individualHeadersGuard])
	isGuardOff := set && !individually
	return &matcher{request: s.request, client: s.client, joinHeaders: s.client == diag.GRPC || isGuardOff}
}

// passOn fails the requests that no route took.
func (s *splitter) passOn(rest draw) {
	if rest.share > 0 {
		reason := fmt.Sprintf("%s of the requests match no route of virtual host %s", phrase.ExactPercent(rest.share), s.host.GetName())
		if s.client == diag.GRPC && len(s.host.GetRoutes()) > 0 {
			reason = cmp.Or(UnusableByGRPC(s.host), reason)
		}
		s.noRoute(rest.share, reason)
	}
}

// skips reports whether the client skips a route of a flow, which then has no shares.
func (s *splitter) skips(r *routev3.Route) bool {
	if field := grpcIgnores(r); s.client == diag.GRPC && field != "" {
		s.Verdict = &diag.Verdict{Kind: diag.NotApplicable, Message: "gRPC skips routes with " + field}
	}
	return s.Verdict != nil
}

// followRoute splits the requests that one route takes, whatever they look like.
func (s *splitter) followRoute(index int) {
	if s.client == diag.GRPC && s.chain.isAPIListener() && UnusableByGRPC(s.host) != "" {
		s.passOn(anyNumber(1))
		return
	}
	r := s.host.GetRoutes()[index]
	if s.skips(r) {
		return
	}
	taken, _ := s.applyFraction(r, anyNumber(1))
	if r.GetMatch().GetRuntimeFraction() != nil {
		s.note("runtime_fraction", "runtime_fraction limits this route to %s of the requests that match it; the shares are fractions of those it takes", phrase.ExactPercent(taken.share))
	}
	hasFraction := func(r *routev3.Route) bool { return r.GetMatch().GetRuntimeFraction() != nil }
	if s.client == diag.Envoy && r.GetRoute().GetWeightedClusters() != nil && slices.ContainsFunc(s.host.GetRoutes()[:index], hasFraction) {
		s.note("shared-number", "an earlier runtime_fraction uses the same random number as these weights and skews them for requests that match both routes; run 'edsctl simulate --route' to see by how much")
	}
	if taken.share == 0 {
		taken = anyNumber(1)
	}
	taken.share = 1
	s.act(r, index, taken)
}

// applyFraction divides the requests that meet a route's other conditions into those it takes and those it passes on.
func (s *splitter) applyFraction(r *routev3.Route, d draw) (taken, rest draw) {
	config := r.GetMatch().GetRuntimeFraction()
	if config == nil {
		return d, anyNumber(0)
	}
	f := readFraction(config, s.runtime)
	if s.client == diag.GRPC { // draws a new number each time
		return anyNumber(d.share * f.value()), anyNumber(d.share * (1 - f.value()))
	}
	if key := config.GetRuntimeKey(); key != "" && s.runtime[key] == nil {
		s.ask(diag.NeedsRuntime, "runtime-default", "runtime key %s is not set, so runtime_fraction has its default of %s", key, phrase.ExactPercent(f.value()))
	}
	if taken, rest = d.divide(f); differs(taken.share, d.share*f.value()) {
		s.note("shared-number", sharedNumberNote)
	}
	return taken, rest
}

const sharedNumberNote = "Envoy uses one random number per request for every runtime_fraction and for weighted_clusters, so their percentages do not multiply"

func differs(a, b float64) bool { return max(a-b, b-a) > 1e-9 }

func (s *splitter) noRoute(share float64, reason string) {
	if s.otherRoutes != "" {
		s.untraced(share, "%s, but %s", reason, s.otherRoutes)
		return
	}
	s.Unavailable += s.passFilters(share, destination{})
	if s.client == diag.GRPC {
		s.note("no-route", "%s; gRPC fails with UNAVAILABLE", reason)
	} else {
		s.note("no-route", "%s; Envoy responds with 404", reason)
	}
}

func (s *splitter) untraced(share float64, format string, args ...any) {
	s.Untraced += share
	s.note("untraced", format, args...)
}

func (s *splitter) note(code, format string, args ...any) { s.ask("", code, format, args...) }

// ask adds a note that more input would resolve.
func (s *splitter) ask(needs diag.Input, code, format string, args ...any) {
	n := diag.Notef(code, format, args...)
	n.Needs = needs
	s.Notes.Add(n)
}

func (s *splitter) step(format string, args ...any) {
	s.Steps = append(s.Steps, simulate.Step{Stage: "route", Text: fmt.Sprintf(format, args...)})
}
