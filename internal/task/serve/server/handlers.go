package server

import (
	"context"
	"errors"
	"io"
	"net/http"
	"path"

	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"github.com/envoyproxy/go-control-plane/pkg/cache/types"
	"github.com/envoyproxy/go-control-plane/pkg/server/delta/v3"
	"github.com/envoyproxy/go-control-plane/pkg/server/rest/v3"
	"github.com/envoyproxy/go-control-plane/pkg/server/sotw/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
)

// handlers connect the discovery services that are served with go-control-plane's servers.
type handlers struct {
	sotw  sotw.Server
	delta delta.Server
	rest  rest.Server

	translator *translator
}

// services lists the discovery services and their methods. All use the same messages on the wire.
var services = [...]struct {
	version            envoyapi.APIVersion // of the assignments, unless a request names another
	name               string
	typeURL            string // empty: each request tells
	sotw, delta, unary string // no unary: it is not served
}{
	{envoyapi.V3, "envoy.service.discovery.v3.AggregatedDiscoveryService", "", "StreamAggregatedResources", "DeltaAggregatedResources", ""},
	{envoyapi.V3, "envoy.service.cluster.v3.ClusterDiscoveryService", clusterURL, "StreamClusters", "DeltaClusters", "FetchClusters"},
	{envoyapi.V3, "envoy.service.endpoint.v3.EndpointDiscoveryService", assignmentURL, "StreamEndpoints", "DeltaEndpoints", "FetchEndpoints"},
	{envoyapi.V3, "envoy.service.listener.v3.ListenerDiscoveryService", listenerURL, "StreamListeners", "DeltaListeners", ""},
	{envoyapi.V3, "envoy.service.route.v3.RouteDiscoveryService", routeURL, "StreamRoutes", "DeltaRoutes", ""},
	{envoyapi.V3Alpha, "envoy.api.v3alpha.EndpointDiscoveryService", assignmentURL, "StreamEndpoints", "DeltaEndpoints", "FetchEndpoints"},
	{envoyapi.V3Alpha, "envoy.service.discovery.v3alpha.AggregatedDiscoveryService", "", "StreamAggregatedResources", "DeltaAggregatedResources", ""},
	{envoyapi.V2, "envoy.api.v2.EndpointDiscoveryService", assignmentURL, "StreamEndpoints", "DeltaEndpoints", "FetchEndpoints"},
	{envoyapi.V2, "envoy.service.discovery.v2.AggregatedDiscoveryService", "", "StreamAggregatedResources", "DeltaAggregatedResources", ""},
}

// restPaths are the paths of the REST API.
var restPaths = map[string]struct {
	version envoyapi.APIVersion
	typeURL string
}{
	"/v3/discovery:clusters":       {envoyapi.V3, clusterURL},
	"/v3/discovery:endpoints":      {envoyapi.V3, assignmentURL},
	"/v3alpha/discovery:endpoints": {envoyapi.V3Alpha, assignmentURL},
	"/v2/discovery:endpoints":      {envoyapi.V2, assignmentURL},
}

type (
	sotwStream  = grpc.GenericServerStream[discoveryv3.DiscoveryRequest, discoveryv3.DiscoveryResponse]
	deltaStream = grpc.GenericServerStream[discoveryv3.DeltaDiscoveryRequest, discoveryv3.DeltaDiscoveryResponse]
)

func (h *handlers) register(server *grpc.Server) {
	for _, s := range services {
		desc := &grpc.ServiceDesc{ServiceName: s.name, Streams: []grpc.StreamDesc{
			{StreamName: s.sotw, ServerStreams: true, ClientStreams: true, Handler: h.translator.handler(s.version, func(stream grpc.ServerStream) error {
				return h.sotw.StreamHandler(&sotwStream{ServerStream: stream}, s.typeURL)
			})},
			{StreamName: s.delta, ServerStreams: true, ClientStreams: true, Handler: h.translator.handler(s.version, func(stream grpc.ServerStream) error {
				return h.delta.DeltaStreamHandler(&deltaStream{ServerStream: stream}, s.typeURL)
			})},
		}}
		if s.unary != "" {
			desc.Methods = []grpc.MethodDesc{{MethodName: s.unary, Handler: h.unary(s.typeURL, s.version)}}
		}
		server.RegisterService(desc, nil)
	}
}

// fetch answers one poll, in the version that the request names or else in the given one.
func (h *handlers) fetch(ctx context.Context, req *discoveryv3.DiscoveryRequest, typeURL string, version envoyapi.APIVersion) (proto.Message, error) {
	version, _ = requestedVersion(req.GetTypeUrl(), version)
	req.TypeUrl = typeURL
	resp, err := h.rest.Fetch(ctx, req)
	if err != nil {
		return nil, err
	}
	return h.translator.response(resp, version)
}

// unary handles unary calls, without interceptors. As in go-control-plane, an unchanged version is an error.
func (h *handlers) unary(typeURL string, version envoyapi.APIVersion) grpc.MethodHandler {
	return func(_ any, ctx context.Context, decode func(any) error, _ grpc.UnaryServerInterceptor) (any, error) {
		req := &discoveryv3.DiscoveryRequest{}
		if err := decode(req); err != nil {
			return nil, err
		}
		resp, err := h.fetch(ctx, req, typeURL, version)
		if err != nil {
			return nil, status.Error(codes.Unknown, err.Error())
		}
		return resp, nil
	}
}

// maxBody bounds the body of a poll: an Envoy's has some 77 kB.
const maxBody = 16 << 20

// ServeHTTP answers polls as go-control-plane's gateway does.
func (h *handlers) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	route, ok := restPaths[path.Clean(r.URL.Path)]
	if !ok {
		http.Error(w, "unknown path", http.StatusNotFound)
		return
	}
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxBody))
	if err != nil {
		http.Error(w, "cannot read body", http.StatusBadRequest)
		return
	}
	req := &discoveryv3.DiscoveryRequest{}
	if err := (protojson.UnmarshalOptions{DiscardUnknown: true}).Unmarshal(body, req); err != nil {
		http.Error(w, "cannot parse JSON body: "+err.Error(), http.StatusBadRequest)
		return
	}
	resp, err := h.fetch(r.Context(), req, route.typeURL, route.version)
	var skip *types.SkipFetchError
	switch {
	case errors.As(err, &skip):
		w.WriteHeader(http.StatusNotModified)
		return
	case err != nil:
		http.Error(w, "fetch error: "+err.Error(), http.StatusInternalServerError)
		return
	}
	data, err := protojson.MarshalOptions{UseProtoNames: true}.Marshal(resp)
	if err != nil {
		http.Error(w, "marshal error: "+err.Error(), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	_, _ = w.Write(data)
}
