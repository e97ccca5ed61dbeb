package cli

import (
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/edsctl/edsctl/internal/text/envoyjson"
)

// traffic is what test servers have received: a line for each stream or HTTP request, with its headers.
type traffic struct {
	mu    sync.Mutex
	lines []string
}

func (tr *traffic) add(what string, headers map[string][]string) {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	tr.lines = append(tr.lines, fmt.Sprint(what, " ", headers))
}

func (tr *traffic) text() string {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	return strings.Join(tr.lines, "\n")
}

func (tr *traffic) count(text string) (n int) {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	for _, line := range tr.lines {
		if strings.Contains(line, text) {
			n++
		}
	}
	return n
}

// ofStreams records streams, and refuses those whose method contains one of the texts.
func (tr *traffic) ofStreams(refused ...string) grpc.ServerOption {
	return grpc.StreamInterceptor(func(server any, stream grpc.ServerStream, info *grpc.StreamServerInfo, handle grpc.StreamHandler) error {
		headers, _ := metadata.FromIncomingContext(stream.Context())
		tr.add(info.FullMethod, headers)
		if slices.ContainsFunc(refused, func(text string) bool { return strings.Contains(info.FullMethod, text) }) {
			return status.Error(codes.Unimplemented, "not implemented")
		}
		return handle(server, stream)
	})
}

func (tr *traffic) ofRequests(handle http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		tr.add(r.Method+" "+r.URL.Path, r.Header)
		handle(w, r)
	}
}

// atAddress returns the HOST:PORT of a go-control-plane.
func (s resourceSet) atAddress(t *testing.T, kind serverKind, options ...grpc.ServerOption) string {
	t.Helper()
	return strings.TrimPrefix(serveSnapshot(t, s.asSnapshot(t), kind, options...), "xds://")
}

// asJSON returns the resources of each service as they are written, including unknown fields.
func (s resourceSet) asJSON(t *testing.T) map[string][]any {
	t.Helper()
	all := map[string][]any{}
	for service, text := range s.responses() {
		response, err := envoyjson.Untyped([]byte(text))
		if err != nil {
			t.Fatal(err)
		}
		all[service] = response.(map[string]any)["resources"].([]any)
	}
	return all
}

// overREST answers polls, with 404 if it has nothing to send.
func (s resourceSet) overREST(t *testing.T, heedsNames bool) http.HandlerFunc {
	t.Helper()
	all := s.asJSON(t)
	services := map[string]string{"listeners": "lds", "routes": "rds", "clusters": "cds", "endpoints": "eds"}
	return func(w http.ResponseWriter, r *http.Request) {
		var request struct {
			Names []any `json:"resource_names"`
		}
		_ = json.NewDecoder(r.Body).Decode(&request) // a request without a body asks for everything
		resources := slices.DeleteFunc(slices.Clone(all[services[strings.TrimPrefix(r.URL.Path, "/v3/discovery:")]]), func(resource any) bool {
			fields := resource.(map[string]any)
			isNamed := slices.Contains(request.Names, fields["name"]) || slices.Contains(request.Names, fields["cluster_name"])
			return heedsNames && len(request.Names) > 0 && !isNamed
		})
		if len(resources) == 0 {
			http.NotFound(w, r)
			return
		}
		_ = json.NewEncoder(w).Encode(map[string]any{"version_info": "1", "resources": resources}) // the client reports a short reply
	}
}

// asAdmin answers like an Envoy that has the clusters and assignments.
func (s resourceSet) asAdmin(t *testing.T) http.HandlerFunc {
	t.Helper()
	all := s.asJSON(t)
	return adminWithDump(
		dumpSection("ClustersConfigDump", "dynamic_active_clusters", "cluster", all["cds"]),
		dumpSection("EndpointsConfigDump", "dynamic_endpoint_configs", "endpoint_config", all["eds"]),
	)
}

func dumpSection(kind, list, field string, resources []any) map[string]any {
	var entries []any
	for _, resource := range resources {
		entries = append(entries, map[string]any{field: resource})
	}
	return map[string]any{"@type": "type.googleapis.com/envoy.admin.v3." + kind, list: entries}
}

// adminWithDump answers like an Envoy whose config dump has the sections.
func adminWithDump(sections ...map[string]any) http.HandlerFunc {
	pages := map[string]any{
		"/server_info": map[string]any{"command_line_options": map[string]any{}},
		"/clusters":    map[string]any{},
		"/config_dump": map[string]any{"configs": sections},
	}
	return func(w http.ResponseWriter, r *http.Request) {
		if pages[r.URL.Path] == nil {
			http.NotFound(w, r)
			return
		}
		_ = json.NewEncoder(w).Encode(pages[r.URL.Path]) // the client reports a short reply
	}
}

// serveHTTPS returns the address of a server without HTTP/2, the flag that trusts its certificate, and the option with which a
// gRPC server presents the same one.
func serveHTTPS(t *testing.T, handle http.HandlerFunc) (address, trust string, sameCertificate grpc.ServerOption) {
	t.Helper()
	server := httptest.NewUnstartedServer(handle)
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	t.Cleanup(server.Close)
	authority := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	trust = "--cacert=" + saveIn(t, t.TempDir(), "ca.pem", string(authority))
	return server.Listener.Addr().String(), trust, grpc.Creds(credentials.NewServerTLSFromCert(&server.TLS.Certificates[0]))
}
