package admindump

import (
	"cmp"
	"slices"

	adminv3 "github.com/envoyproxy/go-control-plane/envoy/admin/v3"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
)

// SavedCSDS is InspectCSDS for the JSON or YAML of a ClientStatusResponse or ClientConfig. It also returns the resources that
// the process holds, each once. The state is nil for any other document.
func SavedCSDS(root document.Node) (state *State, held []document.Node) {
	var clients [][]ClientEntry
	var all []document.Node
	userAgent := ""
	for _, config := range append(envoyjson.Items(envoyjson.Child(root, "config")), root) {
		entries := envoyjson.Items(envoyjson.Child(config, "generic_xds_configs"))
		own := envoyjson.TextOf(envoyjson.Child(config, "node"), "user_agent_name")
		userAgent = cmp.Or(userAgent, own)
		if own == "envoy" { // a control plane's report on a proxy
			return nil, nil
		}
		clients = append(clients, savedEntries(entries))
		all = append(all, entries...)
	}

	// istiod reports on Envoys in the same form, but with a config_status instead.
	hasStatus := func(e ClientEntry) bool { return adminv3.ClientResourceStatus_value[e.effectiveStatus()] > 0 }
	if !slices.ContainsFunc(slices.Concat(clients...), hasStatus) {
		return nil, nil
	}

	state = InspectCSDS(clients...)
	state.UserAgent = userAgent
	return state, distinctResources(all)
}

func savedEntries(nodes []document.Node) []ClientEntry {
	users := map[string]string{}
	for _, n := range nodes {
		if config := envoyjson.Descend(n, "xds_config", "eds_cluster_config"); config.IsValid() {
			cluster := envoyjson.TextOf(n, "name")
			service := cmp.Or(envoyjson.TextOf(config, "service_name"), cluster)
			users[service] = min(cluster, cmp.Or(users[service], cluster))
		}
	}

	return grouping.Map(nodes, func(n document.Node) ClientEntry {
		name, failure := envoyjson.TextOf(n, "name"), envoyjson.Child(n, "error_state")
		return ClientEntry{
			TypeURL: envoyjson.TextOf(n, "type_url"), Name: name, Status: envoyjson.TextOf(n, "client_status"), Cluster: users[name],
			ConfigStatus: envoyjson.TextOf(n, "config_status"),
			Error:        envoyjson.TextOf(failure, "details"), FailedVersion: envoyjson.TextOf(failure, "version_info"),
			Held: envoyjson.IsMapping(envoyjson.Child(n, "xds_config")) || envoyjson.TextOf(n, "version_info") != "",
		}
	})
}

// distinctResources returns one resource of each type and name, and each different version of an assignment. Every channel has
// its own client, and most hold the same.
func distinctResources(entries []document.Node) (resources []document.Node) {
	type identity struct{ typeURL, name, content string }
	seen := map[identity]bool{}
	var digester envoyjson.Digester
	for _, n := range entries {
		body := envoyjson.Child(n, "xds_config")
		id := identity{typeURL: envoyjson.TextOf(body, "@type"), name: envoyjson.TextOf(n, "name")}
		if envoyjson.Has(body, "cluster_name") {
			id.content = digester.Digest(body)
		}
		if envoyjson.IsMapping(body) && !seen[id] {
			seen[id] = true
			resources = append(resources, body)
		}
	}
	return resources
}
