package source

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	adminv3 "github.com/envoyproxy/go-control-plane/envoy/admin/v3"

	"github.com/edsctl/edsctl/pkg/document"
	"github.com/edsctl/edsctl/pkg/internal/read/admindump"
	"github.com/edsctl/edsctl/pkg/internal/read/delivery"
	"github.com/edsctl/edsctl/pkg/internal/read/envoyjson"
	"github.com/edsctl/edsctl/pkg/xds"
)

// InspectCSDS returns the facts in the resources that a gRPC process reports, and what such a report cannot show.
func InspectCSDS(resources ...xds.ClientResource) *admindump.State {
	state := &admindump.State{Unchecked: []admindump.Check{admindump.CheckConnection}, Limit: "CSDS does not report it"}
	state.Link = admindump.Link{HasKeepalive: true, MessageLimit: admindump.GRPCMessageLimit}

	kinds := map[string]admindump.SubjectKind{"Listener": admindump.OfListener, "RouteConfiguration": admindump.OfRoutes}
	for _, r := range resources {
		typeName := r.TypeURL[strings.LastIndex(r.TypeURL, ".")+1:]
		of := admindump.Subject{Kind: cmp.Or(kinds[typeName], admindump.OfCluster), Name: r.Name}
		if r.Resource != nil && r.Resource.Cluster != nil {
			of.Name = r.Resource.Cluster.Message.GetName()
		}

		evidence := admindump.Evidence{Page: "CSDS", Name: fmt.Sprintf("%s[%s].client_status", typeName, r.Name), Value: r.Status}
		var fact *admindump.Fact
		switch r.Status {
		case "NACKED":
			fact = state.Add(admindump.Rejected, of, evidence)
			fact.Detail = admindump.Reason(cmp.Or(r.Error, "no reason given"))
		case "REQUESTED", "DOES_NOT_EXIST", "TIMEOUT":
			fact = state.Add(admindump.NotReceived, of, evidence)
		case "RECEIVED_ERROR":
			fact = state.Add(admindump.NotReceived, of, evidence)
			fact.Detail = admindump.Reason(r.Error)
		default:
			continue
		}

		fact.Unusable = !r.Held
		if fact.Code == admindump.NotReceived && typeName != "ClusterLoadAssignment" {
			fact.Why = delivery.NoResource(strings.ReplaceAll(string(of.Kind), "_", " "), r.Name)
		}
	}
	return state
}

// SavedCSDS is InspectCSDS for the JSON or YAML of a ClientStatusResponse or ClientConfig. It returns nil for any other document.
func SavedCSDS(root document.Node) *admindump.State {
	var resources []xds.ClientResource
	for _, config := range append(envoyjson.Items(envoyjson.Child(root, "config")), root) {
		for _, entry := range envoyjson.Items(envoyjson.Child(config, "generic_xds_configs")) {
			resources = append(resources, xds.ClientResource{
				TypeURL: envoyjson.TextOf(entry, "type_url"), Name: envoyjson.TextOf(entry, "name"),
				Status: envoyjson.TextOf(entry, "client_status"), Error: envoyjson.TextOf(envoyjson.Child(entry, "error_state"), "details"),
				Held: envoyjson.Has(entry, "xds_config") || envoyjson.TextOf(entry, "version_info") != "",
			})
		}
	}
	// istiod reports on Envoys in the same form, but without a client_status.
	hasStatus := func(r xds.ClientResource) bool { return adminv3.ClientResourceStatus_value[r.Status] > 0 }
	if !slices.ContainsFunc(resources, hasStatus) {
		return nil
	}
	return InspectCSDS(resources...)
}
