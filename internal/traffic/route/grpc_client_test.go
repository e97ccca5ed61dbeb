package route_test

import (
	"context"
	"fmt"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/xds"
	"google.golang.org/protobuf/types/known/anypb"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/edsctl/edsctl/internal/project/plan"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

const (
	httpFilter = `"@type": type.googleapis.com/envoy.extensions.filters.http.`
	router     = `{name: router, typed_config: {` + httpFilter + `router.v3.Router}}`
	cors       = `typed_config: {` + httpFilter + `cors.v3.Cors}`
	override   = `typed_per_filter_config: {cors: {` + httpFilter + `cors.v3.CorsPolicy}}`
	rds        = `rds: {route_config_name: main, config_source: {ads: {}}}`
	manager    = `"@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager, ` +
		rds + `, http_filters: [` + router + `]`
	badRegex = `{regex: "(?!a)"}`

	// The client dials "shop", whose route forwards nothing, so a call ends before any filter or cluster is used. That route
	// also shows that an empty header is present.
	grpcResources = `resources:
- {"@type": type.googleapis.com/envoy.config.listener.v3.Listener, name: shop, api_listener: {api_listener: {` + manager + `}}}
- {"@type": type.googleapis.com/envoy.config.route.v3.RouteConfiguration, name: "main", virtual_hosts: [
    {domains: [cart], routes: [{match: {path: /a}, route: {cluster: web}}]},
    {domains: [shop], routes: [{match: {prefix: /, headers: [{name: empty, present_match: true}]}, non_forwarding_action: {}}]}]}`
)

type grpcCase struct{ old, new string }

func inMatch(text string) grpcCase     { return grpcCase{"path: /a", text} }
func inHeader(text string) grpcCase    { return inMatch("path: /a, headers: [{name: a, " + text + "}]") }
func inAction(text string) grpcCase    { return grpcCase{"cluster: web", text} }
func inRetries(text string) grpcCase   { return inAction("cluster: web, retry_policy: {" + text + "}") }
func inSplit(text string) grpcCase     { return inAction("weighted_clusters: {clusters: [" + text + "]}") }
func inFront(of, text string) grpcCase { return grpcCase{of, text + ", " + of} }

var rejectedByGRPC = map[string]grpcCase{
	"listener without a name":  {"name: shop, ", ""},
	"no connection manager":    {manager, httpFilter + "router.v3.Router"},
	"trusted hops":             inFront(rds, "xff_num_trusted_hops: 1"),
	"IP detection":             inFront(rds, "original_ip_detection_extensions: [{name: a}]"),
	"no routes":                {rds + ", ", ""},
	"scoped routes":            {rds, "scoped_routes: {name: a}"},
	"RDS without a name":       {"route_config_name: main, ", ""},
	"RDS from another server":  {"ads: {}", "api_config_source: {api_type: GRPC}"},
	"invalid inline routes":    {rds, "route_config: {virtual_hosts: [{domains: [shop], routes: [{}]}]}"},
	"no filters":               {router, ""},
	"no router":                {"router.v3.Router", "fault.v3.HTTPFault"},
	"two routers":              inFront(router, strings.Replace(router, "router", "first", 1)),
	"filter without a name":    {"name: router, ", ""},
	"repeated filter name":     inFront(router, "{name: router, typed_config: {"+httpFilter+"fault.v3.HTTPFault}}"),
	"unknown filter":           inFront(router, "{name: a, "+cors+"}"),
	"server's filter":          inFront(router, "{name: a, typed_config: {"+httpFilter+"rbac.v3.RBAC}}"),
	"routes without a name":    {`name: "main", `, ""},
	"unknown plugin":           inFront("virtual_hosts", "cluster_specifier_plugins: [{extension: {name: a, "+cors+"}}]"),
	"undeclared plugin":        inAction("cluster_specifier_plugin: a"),
	"empty domain":             {"[cart]", `[""]`},
	"wildcard inside a domain": {"[cart]", "[c*t]"},
	"host without retries":     inFront("domains", "retry_policy: {num_retries: 0}"),
	"override in a host":       inFront("domains", override),
	"override in a route":      inFront("match", override),
	"override in a split":      inSplit("{name: a, weight: 1, " + override + "}"),
	"override of the router":   inFront("match", "typed_per_filter_config: {a: {"+httpFilter+"router.v3.Router}}"),
	"no match":                 {"match: {path: /a}, ", ""},
	"no path":                  inMatch(""),
	"separated prefix":         inMatch("path_separated_prefix: /a"),
	"path regex":               inMatch("safe_regex: " + badRegex),
	"unknown denominator":      inMatch("path: /a, runtime_fraction: {default_value: {denominator: 3}}"),
	"header without a matcher": inHeader("invert_match: true"),
	"header regex":             inHeader("string_match: {safe_regex: " + badRegex + "}"),
	"deprecated header regex":  inHeader("safe_regex_match: " + badRegex),
	"empty prefix":             inHeader(`prefix_match: ""`),
	"empty suffix":             inHeader(`string_match: {suffix: ""}`),
	"empty substring":          inHeader(`contains_match: ""`),
	"no pattern":               inHeader("string_match: {}"),
	"hash regex":               inAction("cluster_header: a, hash_policy: [{header: {header_name: a, regex_rewrite: {pattern: " + badRegex + "}}}]"),
	"no weights":               inSplit("{name: a}"),
	"weights overflow":         inSplit("{name: a, weight: 4294967295}, {name: b, weight: 1}"),
	"no retries":               inRetries("num_retries: 0"),
	"back-off without a base":  inRetries("retry_back_off: {max_interval: 1s}"),
	"back-off up to zero":      inRetries("retry_back_off: {base_interval: 1s, max_interval: 0s}"),
}

var acceptedByGRPC = map[string]grpcCase{
	"no stat_prefix or host names": {},
	"repeated domain":              {"[cart]", "[cart, cart]"},
	"upper-case domain":            {"[shop]", "[SHOP]"},
	"optional filter":              inFront(router, "{name: a, is_optional: true, "+cors+"}"),
	"gcp_authn override":           inFront("match", "typed_per_filter_config: {a: {"+httpFilter+"gcp_authn.v3.GcpAuthnFilterConfig}}"),
	"optional plugin":              inFront("virtual_hosts", "cluster_specifier_plugins: [{is_optional: true, extension: {name: a, "+cors+"}}]"),
	"large regex":                  inMatch(`safe_regex: {regex: "/a{200}"}`),
	"regex in a skipped route":     inMatch("query_parameters: [{name: a}], safe_regex: " + badRegex),
	"regex in a rewrite":           inAction("cluster: web, regex_rewrite: {pattern: " + badRegex + "}"),
	"empty exact value":            inHeader(`string_match: {exact: ""}`),
	"no cluster":                   inAction("retry_policy: {num_retries: 0}"),
	"one weight of zero":           inSplit("{name: a, weight: 1}, {name: b, " + override + "}"),
	"maximum below the base":       inRetries("retry_back_off: {base_interval: 2s, max_interval: 1s}"),
}

func TestVerdictsMatchTheGRPCClient(t *testing.T) {
	t.Parallel()
	for want, cases := range map[diag.VerdictKind]map[string]grpcCase{diag.Rejected: rejectedByGRPC, diag.Accept: acceptedByGRPC} {
		for name, c := range cases {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				text := strings.Replace(grpcResources, c.old, c.new, 1)
				loaded := eds.NewLoader(eds.Options{}).Load("xds.yaml", []byte(text), false)
				file := &eds.File{Name: loaded.Name, Configs: loaded.Configs}
				if got := clientVerdict(t, file); got != want {
					t.Errorf("grpc-go: got %s, want %s", got, want)
				}
				report := validate.RunFile(file, validate.Options{Clients: []diag.Client{diag.GRPC}, Deployments: plan.Alone(file)})
				got := diag.Accept
				if i := slices.IndexFunc(report.Resources, func(r validate.Resource) bool { return r.Verdicts[diag.GRPC].Kind != diag.Accept }); i >= 0 {
					got = report.Resources[i].Verdicts[diag.GRPC].Kind
				}
				if got != want {
					t.Errorf("validate: got %s, want %s: %+v", got, want, report.Resources)
				}
			})
		}
	}
}

// clientVerdict serves a file to grpc-go, and makes a call.
func clientVerdict(t *testing.T, file *eds.File) diag.VerdictKind {
	t.Helper()
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	ctx, cancel := context.WithTimeout(metadata.AppendToOutgoingContext(t.Context(), "empty", ""), time.Minute)
	defer cancel()
	ads := &oneShotServer{resources: map[string][]*anypb.Any{}, onNACK: cancel}
	for _, c := range file.Configs {
		packed, err := anypb.New(c.Message)
		must(err)
		ads.resources[packed.GetTypeUrl()] = []*anypb.Any{packed}
	}
	socket, err := net.Listen("tcp", "127.0.0.1:0")
	must(err)
	server := grpc.NewServer()
	discoveryv3.RegisterAggregatedDiscoveryServiceServer(server, ads)
	go func() { _ = server.Serve(socket) }() // Stop ends it
	defer server.Stop()

	const bootstrap = `{"xds_servers": [{"server_uri": "passthrough:///%s", "channel_creds": [{"type": "insecure"}]}], "node": {"id": "test"}}`
	resolver, err := xds.NewXDSResolverWithConfigForTesting(fmt.Appendf(nil, bootstrap, socket.Addr()))
	must(err)
	conn, err := grpc.NewClient("xds:///shop", grpc.WithResolvers(resolver), grpc.WithTransportCredentials(insecure.NewCredentials()))
	must(err)
	defer func() { must(conn.Close()) }()
	call := func() string {
		return fmt.Sprint(conn.Invoke(ctx, "/shop.Shop/Buy", &emptypb.Empty{}, &emptypb.Empty{}))
	}
	outcome := call()
	// The resolver clears its addresses before it reports why.
	for strings.Contains(outcome, "produced zero addresses") && ctx.Err() == nil {
		time.Sleep(10 * time.Millisecond)
		outcome = call()
	}
	switch {
	case strings.Contains(outcome, "matched route does not have a supported route action"):
		return diag.Accept
	case strings.Contains(outcome, "could not find VirtualHost"):
		return diag.Rejected
	}
	<-ctx.Done()
	if ctx.Err() != context.Canceled {
		t.Fatalf("the client sent no NACK: %s", outcome)
	}
	return diag.Rejected
}

// oneShotServer answers the first request for each type.
type oneShotServer struct {
	discoveryv3.UnimplementedAggregatedDiscoveryServiceServer
	resources map[string][]*anypb.Any
	onNACK    func()
}

func (s *oneShotServer) StreamAggregatedResources(stream discoveryv3.AggregatedDiscoveryService_StreamAggregatedResourcesServer) error {
	for {
		request, err := stream.Recv()
		switch url := request.GetTypeUrl(); {
		case request.GetErrorDetail() != nil:
			s.onNACK()
		case err == nil && request.GetResponseNonce() == "":
			err = stream.Send(&discoveryv3.DiscoveryResponse{TypeUrl: url, VersionInfo: "1", Nonce: "1", Resources: s.resources[url]})
		}
		if err != nil {
			return err
		}
	}
}
