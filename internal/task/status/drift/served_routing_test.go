package drift

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/traffic/served"
)

// typedADS answers with version "2" and the JSON fields of each type's resources. It is silent about a type with a nil entry, and
// ends the stream for one without an entry.
type typedADS struct {
	discoveryv3.UnimplementedAggregatedDiscoveryServiceServer
	resources map[served.Type][]string
}

func (a typedADS) StreamAggregatedResources(stream discoveryv3.AggregatedDiscoveryService_StreamAggregatedResourcesServer) error {
	for {
		request, err := stream.Recv()
		if err != nil {
			return err
		}
		url := request.GetTypeUrl()
		resources, known := a.resources[served.Type(url)]
		if !known {
			return fmt.Errorf("no cache for %s", url)
		}
		if resources == nil || request.GetResponseNonce() != "" {
			continue
		}
		response := &discoveryv3.DiscoveryResponse{TypeUrl: url, VersionInfo: "2", Nonce: "n"}
		for _, fields := range resources {
			packed := &anypb.Any{}
			if err := protojson.Unmarshal(fmt.Appendf(nil, `{"@type": %q, %s}`, url, fields), packed); err != nil {
				return err
			}
			response.Resources = append(response.Resources, packed)
		}
		if err := stream.Send(response); err != nil {
			return err
		}
	}
}

const (
	servedWeb    = `"name": "web", "type": "EDS", "eds_cluster_config": {"eds_config": {"ads": {}}}`
	servedRoutes = `"name": "main", "virtual_hosts": [{"name": "a", "domains": ["a"]}]`
	viaRDS       = `"rds": {"route_config_name": "main", "config_source": {"ads": {}}}`
	servedIn     = `"name": "in", "address": {"pipe": {"path": "in"}}, "filter_chains": [{"filters": [{"name": "http", "typed_config": {
		"@type": "type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager",
		"stat_prefix": "in", ` + viaRDS + `}}]}]`
)

func inlineRouteTo(cluster string) string {
	return `"route_config": {"virtual_hosts": [{"name": "a", "domains": ["*"], "routes": [
		{"match": {"prefix": "/"}, "route": {"cluster": "` + cluster + `"}}]}]}`
}

func TestServedRouting(t *testing.T) {
	t.Parallel()
	const lds, rds, cds = served.Listeners, served.Routes, served.Clusters
	edited := func(text string, oldNew ...string) []string {
		return []string{strings.NewReplacer(oldNew...).Replace(text)}
	}
	refused := []string{"refused"}
	held := withRoutes(hostA)
	rejectedRoutes := held.stat("http.in.rds.main.update_rejected: 1")
	rejectedListener := held.stat("listener_manager.lds.update_rejected: 1")
	noRoutes := held.edit("main.update_success: 1", "main.update_success: 0")
	noListeners := held.stat("listener_manager.lds.update_success: 0", "listener_manager.lds.init_fetch_timeout: 1")
	otherRoutes := edited(servedRoutes, `["a"]`, `["b"]`)
	invalid := edited(servedIn, `"name": "http"`, `"name": ""`)
	for _, tt := range []struct {
		name       string
		pages      envoyPages
		changed    served.Type
		resources  []string
		want, text string
	}{
		{"other routes", held, rds, otherRoutes, "stale differs:main=no_push", ""},
		{"routes under another name", noRoutes, rds, edited(servedRoutes, `"main"`, `"local"`), "stale not_received:main=not_served", `has "local"`},
		{"earlier routes were rejected", rejectedRoutes, rds, edited(servedRoutes), "in_sync", recovered},
		{"valid routes were rejected", rejectedRoutes, rds, otherRoutes, "rejected rejected:main differs:main", ""},
		{"invalid routes", rejectedRoutes, rds, edited(servedRoutes, `["a"]`, `["a", "a"]`), "rejected rejected:main differs:main", "[route-invalid]"},
		{"no answer for routes", rejectedRoutes, rds, nil, "rejected rejected:main", "sent no route configuration"},
		{"no cache for routes that never came", noRoutes, rds, refused, "stale not_received:main=not_served", "serve RDS"},
		{"no cache for routes", held.stat("control_plane.connected_state: 0"), rds, refused, "disconnected disconnected:=not_served", "serve RDS"},

		{"other listener settings", held, lds, edited(servedIn, `"stat_prefix": "in"`, `"stat_prefix": "x"`), "stale differs:in=no_push", `version "l1"`},
		{"another route configuration", held, lds, edited(servedIn, "main", "next"), "stale differs:in=no_push", `version "l1"`},
		{"the same inline route", held.edit(viaRDS, inlineRouteTo("web")), lds, edited(servedIn, viaRDS, inlineRouteTo("web")), "in_sync", ""},
		{
			"another inline route", held.edit(viaRDS, inlineRouteTo("web"), `"l1"`, `"2"`), lds, edited(servedIn, viaRDS, inlineRouteTo("next")),
			"stale differs:in=version_reused", "",
		},
		{"renamed listener", held, lds, edited(servedIn, `"in"`, `"new"`), "stale differs:in=no_push differs:new=no_push", ""},
		{"unnamed listener", held, lds, edited(servedIn, `"name": "in",`, ""), "in_sync", ""},
		{"the server has no listeners", held, lds, []string{}, "in_sync", "listeners were not compared"},
		{"listener for gRPC", held, lds, []string{servedIn, `"name": "shop", "api_listener": {}`}, "in_sync", ""},
		{"all listeners removed", held.edit("active_state", "draining_state"), lds, []string{}, "stale no_listeners:LDS=not_served", "no listeners"},
		{"an earlier listener was rejected", rejectedListener, lds, edited(servedIn), "in_sync", ""},
		{"invalid listener", rejectedListener, lds, invalid, "rejected rejected:in differs:in", "[config-constraint]"},
		{"listeners from a file", rejectedListener.edit(`"lds_config": {"ads": {}}`, `"lds_config": {"path": "x"}`), lds, invalid, "in_sync rejected_earlier:LDS", ""},
		{"no answer for listeners", rejectedListener, lds, nil, "in_sync rejected_earlier:LDS", "listeners were not compared"},
		{"a new stream gets the listeners", noListeners, lds, edited(servedIn), "stale not_received:LDS=request_ignored", ""},
		{"a new stream gets none either", noListeners, lds, nil, "stale not_received:LDS", ""},

		{"a cluster twice", held.stat("cluster_manager.cds.update_rejected: 1"), cds, []string{servedWeb, servedWeb}, "rejected rejected:CDS", `cluster "web": `},
		{"only ADS", held.stat("cluster.web.control_plane.connected_state: 0"), cds, edited(servedWeb), "disconnected disconnected:web=not_served", "the EDS service"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				resources := map[served.Type][]string{lds: {servedIn}, rds: {servedRoutes}, cds: {servedWeb}, served.Assignments: {`"cluster_name": "web"`}}
				resources[tt.changed] = tt.resources
				if slices.Equal(tt.resources, refused) {
					delete(resources, tt.changed)
				}
				ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
				defer cancel()
				s := tt.pages.snapshot(t)
				s.err = (&ControlPlane{Options: startADS(t, typedADS{resources: resources})}).expect(ctx, s)
				got, text := explanations(reportOf(s))
				if text += notesOf(s); got != tt.want || !strings.Contains(text, tt.text) {
					t.Errorf("got %q with %q, want %q with %q", got, text, tt.want, tt.text)
				}
			})
		})
	}
}

func TestListenersInFiles(t *testing.T) {
	t.Parallel()
	file := func(listeners ...string) string {
		typed := fmt.Sprintf(`{"@type": %q, `, served.Listeners)
		return `{"resources": [` + typed + strings.Join(listeners, "}, "+typed) + "}]}"
	}
	second := strings.ReplaceAll(servedIn, `"in"`, `"new"`)
	onPort := func(port int) string {
		return strings.Replace(servedIn, `"pipe": {"path": "in"}`, fmt.Sprintf(`"socket_address": {"address": "::", "port_value": %d}`, port), 1)
	}
	fromFile := healthyPages.edit(`"lds_config": {"ads": {}}`, `"lds_config": {"path": "x"}`)
	onSocket := fromFile.edit(`"pipe": {"path": "in"}`, `"socket_address": {"address": "::", "port_value": 80}`)
	for _, tt := range []struct {
		name       string
		pages      envoyPages
		file, want string
	}{
		{"equal", fromFile, file(servedIn), "in_sync"},
		{"other routes", healthyPages, file(strings.ReplaceAll(servedIn, "main", "next")), "stale differs:in=not_deployed"},
		{"another filter", fromFile, file(strings.Replace(servedIn, `"name": "http"`, `"name": "web"`, 1)), "stale differs:in=not_deployed"},
		{"another pipe", fromFile, file(strings.Replace(servedIn, `"path": "in"`, `"path": "out"`, 1)), "stale differs:in=not_deployed"},
		{"another setting", fromFile, file(strings.Replace(servedIn, `"rds"`, `"server_name": "edge", "rds"`, 1)), "stale differs:in=not_deployed"},
		{"the same socket", onSocket, file(onPort(80)), "in_sync"},
		{"another port", onSocket, file(onPort(81)), "stale differs:in=not_deployed"},
		{"another IP address", onSocket, file(strings.Replace(onPort(80), "::", "::1", 1)), "stale differs:in=not_deployed"},
		{"a variable IP address", onSocket, file(strings.Replace(onPort(80), "::", "${POD_IP}", 1)), "in_sync"},
		{"a variable port", onSocket, file(onPort(0)), "in_sync"},
		{"one more in its LDS file", fromFile, file(servedIn, second), "stale differs:new=not_deployed"},
		{"one that may be for another node", healthyPages, file(servedIn, second), "in_sync"},
	} {
		if got, _ := explanations(compareWithShared(t, tt.pages, tt.file)); got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestListenersOfReplicas(t *testing.T) {
	t.Parallel()
	fleet := []*snapshot{healthyPages.edit(viaRDS, inlineRouteTo("web")).snapshot(t), healthyPages.snapshot(t), healthyPages.snapshot(t)}
	expectConsensus(fleet)
	report := reportOf(fleet...)
	if got, _ := explanations(report); got != "stale differs:in" || report.Proxies[1].State != InSync {
		t.Errorf("got %q, and %s for the majority", got, report.Proxies[1].State)
	}
}
