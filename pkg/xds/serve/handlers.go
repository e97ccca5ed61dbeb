package serve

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
)

// handlers connect the discovery services that are served with go-control-plane's servers.
type handlers struct {
	sotw  sotw.Server
	delta delta.Server
	rest  rest.Server
}

// services are the discovery services that are served, with the names of their methods. All have the same messages, so
// one table does what five generated packages would, whose descriptors every start of edsctl would have to register.
var services = [...]struct {
	name               string
	typeURL            string // empty: each request tells
	sotw, delta, unary string // no unary: it is not served
}{
	{"envoy.service.discovery.v3.AggregatedDiscoveryService", "", "StreamAggregatedResources", "DeltaAggregatedResources", ""},
	{"envoy.service.cluster.v3.ClusterDiscoveryService", clusterURL, "StreamClusters", "DeltaClusters", "FetchClusters"},
	{"envoy.service.endpoint.v3.EndpointDiscoveryService", assignmentURL, "StreamEndpoints", "DeltaEndpoints", "FetchEndpoints"},
	{"envoy.service.listener.v3.ListenerDiscoveryService", listenerURL, "StreamListeners", "DeltaListeners", ""},
	{"envoy.service.route.v3.RouteDiscoveryService", routeURL, "StreamRoutes", "DeltaRoutes", ""},
}

type (
	sotwStream  = grpc.GenericServerStream[discoveryv3.DiscoveryRequest, discoveryv3.DiscoveryResponse]
	deltaStream = grpc.GenericServerStream[discoveryv3.DeltaDiscoveryRequest, discoveryv3.DeltaDiscoveryResponse]
)

func (h *handlers) register(server *grpc.Server) {
	for _, s := range services {
		desc := &grpc.ServiceDesc{ServiceName: s.name, Streams: []grpc.StreamDesc{
			{StreamName: s.sotw, ServerStreams: true, ClientStreams: true, Handler: func(_ any, stream grpc.ServerStream) error {
				return h.sotw.StreamHandler(&sotwStream{ServerStream: stream}, s.typeURL)
			}},
			{StreamName: s.delta, ServerStreams: true, ClientStreams: true, Handler: func(_ any, stream grpc.ServerStream) error {
				return h.delta.DeltaStreamHandler(&deltaStream{ServerStream: stream}, s.typeURL)
			}},
		}}
		if s.unary != "" {
			desc.Methods = []grpc.MethodDesc{{MethodName: s.unary, Handler: h.fetch(s.typeURL)}}
		}
		server.RegisterService(desc, nil)
	}
}

// fetch answers unary calls, of a server without interceptors. That nothing changed is an error there, as with
// go-control-plane.
func (h *handlers) fetch(typeURL string) grpc.MethodHandler {
	return func(_ any, ctx context.Context, decode func(any) error, _ grpc.UnaryServerInterceptor) (any, error) {
		req := &discoveryv3.DiscoveryRequest{}
		if err := decode(req); err != nil {
			return nil, err
		}
		req.TypeUrl = typeURL
		resp, err := h.rest.Fetch(ctx, req)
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
	url := map[string]string{"/v3/discovery:endpoints": assignmentURL, "/v3/discovery:clusters": clusterURL}[path.Clean(r.URL.Path)]
	if url == "" {
		http.Error(w, "no endpoint", http.StatusNotFound)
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
	req.TypeUrl = url
	resp, err := h.rest.Fetch(r.Context(), req)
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
