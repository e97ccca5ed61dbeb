package admindump

import (
	"cmp"
	"encoding/json"
	"strings"
)

// Section describes the part of a config dump for one resource type.
type Section struct {
	Present bool
	Version string // of the last accepted update
}

// ErrorState records why the last update of a resource was rejected.
type ErrorState struct {
	Details string `json:"details"`
	Failed  struct {
		Type        string `json:"@type"`
		Name        string `json:"name"`
		ClusterName string `json:"cluster_name"`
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
	Name       string      `json:"name"`
	Config     RouteConfig `json:"route_config"`
	ErrorState *ErrorState `json:"error_state"`
}

// subject returns what an entry with an error_state is about.
func (n Named) subject() Subject {
	failed := n.ErrorState.Failed
	kinds := map[string]SubjectKind{
		"Listener": OfListener, "RouteConfiguration": OfRoutes, "Cluster": OfCluster, "ClusterLoadAssignment": OfCluster,
	}
	kind := kinds[failed.Type[strings.LastIndex(failed.Type, ".")+1:]]
	return Subject{cmp.Or(kind, OfResource), cmp.Or(n.Name, failed.Name, failed.ClusterName)}
}

// Subscriptions are the settings of a bootstrap that say where configuration comes from and what the statistics show of it.
type Subscriptions struct {
	Dynamic struct {
		ADS *APISource   `json:"ads_config"`
		CDS ConfigSource `json:"cds_config"`
		LDS ConfigSource `json:"lds_config"`
	} `json:"dynamic_resources"`
	Stats struct {
		Matcher *StatsMatcher `json:"stats_matcher"`
	} `json:"stats_config"`
}

// ConfigSource says where a subscription gets its resources. It is the zero value if there is no subscription.
type ConfigSource struct {
	ADS  *struct{}              `json:"ads"`
	API  *APISource             `json:"api_config_source"`
	File *struct{ Path string } `json:"path_config_source"`
	Path string                 `json:"path"`
}

// IsRemote reports whether the resources come from a server.
func (c ConfigSource) IsRemote() bool { return c.ADS != nil || c.API != nil }

// IsFile reports whether the resources come from a file.
func (c ConfigSource) IsFile() bool { return c.File != nil || c.Path != "" }

func (c ConfigSource) isSet() bool { return c.IsRemote() || c.IsFile() }

// FilePath returns the file that the resources come from, or "".
func (c ConfigSource) FilePath() string {
	if c.File != nil {
		return c.File.Path
	}
	return c.Path
}

// APISource is a management server.
type APISource struct {
	Type     string        `json:"api_type"`
	REST     []string      `json:"cluster_names"`
	Delay    string        `json:"refresh_delay"`
	Timeout  string        `json:"request_timeout"`
	Services []GRPCService `json:"grpc_services"`
}
