package admindump

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/controlplane"
)

// References are the other resources that a listener needs.
type References struct {
	Routes       []RouteSubscription
	InlineRoutes []string // the names of the route configurations that the listener itself holds
	Clusters     []string // of inline routes and TCP proxies
	// Filters are those whose configuration comes from ECDS. The value is false if the listener starts with a default.
	Filters     map[string]bool
	OnDemand    bool // the listener can request a cluster when it is first used
	HidesRoutes bool // it may use route configurations that are not in Routes
}

// RouteSubscription is a route configuration that a listener requests through RDS.
type RouteSubscription struct {
	Name   string       `json:"route_config_name"`
	Source ConfigSource `json:"config_source"`
}

// RouteConfig is a route configuration, reduced to its destinations.
type RouteConfig struct {
	Name  string          `json:"name"`
	Hosts []virtualHost   `json:"virtual_hosts"`
	Whole json.RawMessage `json:"-"`
}

type virtualHost struct {
	Name    string
	Domains []string
	Routes  []struct{ Route destination }
}

func (h virtualHost) clusters() (clusters []string) {
	for _, r := range h.Routes {
		clusters = append(clusters, r.Route.clusters()...)
	}
	return clusters
}

// UnmarshalJSON also keeps the whole text.
func (c *RouteConfig) UnmarshalJSON(data []byte) error {
	type fields RouteConfig
	c.Whole = slices.Clone(data)

	err := json.Unmarshal(data, (*fields)(c))
	if wrongType, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		// encoding/json does not add the enclosing fields to the error of a method.
		wrongType.Field = strings.TrimSuffix("route_config."+wrongType.Field, ".")
	}
	return err
}

// Clusters returns the clusters that the routes send requests to, apart from those of spare virtual hosts.
func (c RouteConfig) Clusters(spare controlplane.SpareHosts) []string {
	var out []string
	for _, host := range c.Hosts {
		if !spare.Has(c.Name, host.Name) {
			out = append(out, host.clusters()...)
		}
	}
	return out
}

// destination is the part that a route's action and a TCP proxy have in common.
type destination struct {
	Cluster  string
	Weighted struct {
		Clusters []struct {
			Name   string
			Weight json.Number
		}
	} `json:"weighted_clusters"`
}

func (d destination) clusters() []string {
	var out []string
	if d.Cluster != "" {
		out = append(out, d.Cluster)
	}
	for _, c := range d.Weighted.Clusters {
		if c.Name != "" && c.Weight != "" && c.Weight != "0" {
			out = append(out, c.Name)
		}
	}
	return out
}

// filter is a network or HTTP filter.
type filter struct {
	Name      string
	Discovery *struct {
		Optional bool `json:"apply_default_config_without_warming"`
	} `json:"config_discovery"`
	Config struct {
		destination
		Type     string `json:"@type"`
		RDS      RouteSubscription
		Scopes   *struct{}   `json:"scoped_routes"`
		Routes   RouteConfig `json:"route_config"`
		Filters  []filter    `json:"http_filters"`
		OnDemand *struct{}   `json:"on_demand"`
	} `json:"typed_config"`
}

// References returns what the listener's filters refer to.
func (l ListenerState) References() References {
	type chain struct{ Filters []filter }
	var listener struct {
		Filters []filter  `json:"listener_filters"`
		Chains  []chain   `json:"filter_chains"`
		Default chain     `json:"default_filter_chain"`
		API     *struct{} `json:"api_listener"`
	}
	_ = json.Unmarshal(l.Listener, &listener) // a third-party filter may give these fields other types
	out := References{Filters: map[string]bool{}, HidesRoutes: listener.API != nil}
	out.add(listener.Filters)
	for _, c := range append(listener.Chains, listener.Default) {
		out.add(c.Filters)
		if n := len(c.Filters); n > 0 && hidesRoutes(c.Filters[n-1]) {
			out.HidesRoutes = true
		}
	}
	return out
}

// hidesRoutes reports whether the last filter of a chain may subscribe to routes that its own text does not name.
func hidesRoutes(f filter) bool {
	namesRoutes := f.Config.RDS.Name != "" || f.Config.Routes.Whole != nil // unlike scoped routes, ECDS or a TypedStruct
	return !namesRoutes && !strings.HasSuffix(f.Config.Type, ".TcpProxy")
}

func (r *References) add(filters []filter) {
	for _, f := range filters {
		if f.Discovery != nil {
			r.Filters[f.Name] = !f.Discovery.Optional
		}
		if f.Config.RDS.Name != "" {
			r.Routes = append(r.Routes, f.Config.RDS)
		}
		if f.Config.Routes.Whole != nil {
			r.InlineRoutes = append(r.InlineRoutes, f.Config.Routes.Name)
		}
		if strings.HasSuffix(f.Config.Type, ".TcpProxy") {
			r.Clusters = append(r.Clusters, f.Config.clusters()...)
		}
		r.Clusters = append(r.Clusters, f.Config.Routes.Clusters(nil)...)
		r.OnDemand = r.OnDemand || f.Config.OnDemand != nil || strings.HasSuffix(f.Config.Type, ".OnDemand")
		r.add(f.Config.Filters)
	}
}
