package admindump

import "encoding/json"

// Section describes the part of a config dump for one resource type.
type Section struct {
	Present bool
	Version string // of the last accepted update
}

// ErrorState records why the last update of a resource was rejected.
type ErrorState struct {
	Details string `json:"details"`
	Failed  struct {
		Name string `json:"name"`
	} `json:"failed_configuration"`
}

// Listener is a listener with its update status.
type Listener struct {
	Name       string         `json:"name"`
	Active     *ListenerState `json:"active_state"`
	Warming    *ListenerState `json:"warming_state"`
	ErrorState *ErrorState    `json:"error_state"`
}

// ListenerState is one version of a listener.
type ListenerState struct {
	Listener json.RawMessage `json:"listener"`
}

// Named is a route configuration or a secret with its update status.
type Named struct {
	Name   string `json:"name"`
	Config struct {
		Name string `json:"name"`
	} `json:"route_config"`
	ErrorState *ErrorState `json:"error_state"`
}

// RouteSubscription is a route configuration that a listener requests through RDS.
type RouteSubscription struct {
	Name   string       `json:"route_config_name"`
	Source ConfigSource `json:"config_source"`
}

// RouteSubscriptions returns what the listener's connection managers request.
func (l ListenerState) RouteSubscriptions() []RouteSubscription {
	type chain struct {
		Filters []struct {
			Config struct{ RDS RouteSubscription } `json:"typed_config"`
		}
	}
	var listener struct {
		Chains  []chain `json:"filter_chains"`
		Default chain   `json:"default_filter_chain"`
	}
	_ = json.Unmarshal(l.Listener, &listener) // a third-party filter may give "rds" another meaning
	var out []RouteSubscription
	for _, c := range append(listener.Chains, listener.Default) {
		for _, f := range c.Filters {
			if f.Config.RDS.Name != "" {
				out = append(out, f.Config.RDS)
			}
		}
	}
	return out
}

// ConfigSource says where a subscription gets its resources. It is the zero value if there is no subscription.
type ConfigSource struct {
	ADS  *struct{}  `json:"ads"`
	API  *APISource `json:"api_config_source"`
	File *struct{}  `json:"path_config_source"`
	Path string     `json:"path"`
}

// IsRemote reports whether the resources come from a server.
func (c ConfigSource) IsRemote() bool { return c.ADS != nil || c.API != nil }

// IsFile reports whether the resources come from a file.
func (c ConfigSource) IsFile() bool { return c.File != nil || c.Path != "" }

// APISource is a management server.
type APISource struct {
	Type     string   `json:"api_type"`
	REST     []string `json:"cluster_names"`
	Services []struct {
		Envoy struct {
			Cluster string `json:"cluster_name"`
		} `json:"envoy_grpc"`
	} `json:"grpc_services"`
}
