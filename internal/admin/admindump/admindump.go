// Package admindump reads the pages of Envoy's admin interface, and finds the facts that they show about the proxy's state.
// It splits a config dump into its resources without decoding them. Its errors do not quote the dump, which may hold secrets.
package admindump

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/admin/hoststatus"
)

// The pages that together describe the endpoints of a proxy.
const (
	DumpPage     = "/config_dump?include_eds"
	ClustersPage = "/clusters?format=json"
)

// Dump holds the parts of a config dump that concern endpoints and the progress of updates.
type Dump struct {
	Bootstrap json.RawMessage
	Started   string // when the bootstrap was loaded
	// Static, Active and Warming are the clusters of the bootstrap, of CDS, and of CDS but not yet in use.
	Static, Active, Warming []Entry
	Clusters                []Entry // listed outside a section, so in any of those states
	Endpoints               []Entry

	CDS, LDS, RDS, ECDS Section
	StaticListeners     []ListenerState
	Listeners           []Listener // of LDS
	Routes              []Named    // of RDS
	Filters             []string   // the names of those that ECDS has configured
	WarmingSecrets      []Named
	OtherRejected       []Named // entries with an error_state that fit none of the lists above
}

// Entry is a cluster or an assignment with its update status.
type Entry struct {
	Cluster     json.RawMessage `json:"cluster"`
	Assignment  json.RawMessage `json:"endpoint_config"`
	LastUpdated string          `json:"last_updated"`
	ErrorState  *ErrorState     `json:"error_state"`
	// Settings may be set to ReadCluster(Cluster) by a caller that sees the same cluster in many proxies.
	Settings *ClusterSettings `json:"-"`
}

// ErrNotDump is returned for text that is something other than a config dump, as opposed to a damaged one.
var ErrNotDump = errors.New("not an Envoy config dump")

// sections is the JSON of a config dump.
type sections struct {
	Configs []section `json:"configs"`
}

type section struct {
	Type             string          `json:"@type"`
	Bootstrap        json.RawMessage `json:"bootstrap"`
	Static           []Entry         `json:"static_clusters"`
	Active           []Entry         `json:"dynamic_active_clusters"`
	Warming          []Entry         `json:"dynamic_warming_clusters"`
	StaticEndpoints  []Entry         `json:"static_endpoint_configs"`
	DynamicEndpoints []Entry         `json:"dynamic_endpoint_configs"`
	Version          string          `json:"version_info"`
	StaticListeners  []ListenerState `json:"static_listeners"`
	Listeners        []Listener      `json:"dynamic_listeners"`
	Routes           []Named         `json:"dynamic_route_configs"`
	WarmingSecrets   []Named         `json:"dynamic_warming_secrets"`
	Filters          []struct {
		Filter struct{ Name string } `json:"ecds_filter"`
	} `json:"ecds_filters"`

	// With ?resource=, the entries are listed in place of sections.
	Entry
	Name         string         `json:"name"`
	ActiveState  *ListenerState `json:"active_state"`
	WarmingState *ListenerState `json:"warming_state"`
	RouteConfig  *RouteConfig   `json:"route_config"`
}

// Split reads the JSON of /config_dump.
func Split(data []byte) (*Dump, error) {
	if !bytes.HasPrefix(bytes.TrimSpace(data), []byte("{")) {
		return nil, fmt.Errorf("%w: expected a JSON object", ErrNotDump)
	}
	var dump sections
	if err := json.Unmarshal(withProtoNames(data), &dump); err != nil {
		return nil, JSONError(err)
	}
	if dump.Configs == nil {
		return nil, fmt.Errorf(`%w: "configs" is missing`, ErrNotDump)
	}
	out := dump.split()
	fromEnvoy := slices.ContainsFunc(dump.Configs, func(c section) bool { return strings.Contains(c.Type, "/envoy.admin.") })
	if len(dump.Configs) > 0 && !fromEnvoy && len(out.Endpoints) == 0 {
		return nil, fmt.Errorf("%w: it has no envoy.admin section", ErrNotDump)
	}
	return out, nil
}

func (s sections) split() *Dump {
	out := &Dump{}
	for _, c := range s.Configs {
		if c.Bootstrap != nil {
			out.Bootstrap = c.Bootstrap
			out.Started = c.LastUpdated
		}
		out.addSection(c)
		out.addEntry(c)
	}
	return out
}

func (d *Dump) addSection(c section) {
	hasClusters := len(c.Static)+len(c.Active)+len(c.Warming) > 0
	untypedListeners := c.Type == "" && len(c.Listeners) > 0
	untypedRoutes := c.Type == "" && len(c.Routes) > 0

	switch present := (Section{true, c.Version}); {
	case strings.HasSuffix(c.Type, ".ClustersConfigDump") || hasClusters:
		d.CDS = present
	case strings.HasSuffix(c.Type, ".ListenersConfigDump") || untypedListeners:
		d.LDS = present
		d.StaticListeners = append(d.StaticListeners, c.StaticListeners...)
		d.Listeners = append(d.Listeners, c.Listeners...)
	case strings.HasSuffix(c.Type, ".RoutesConfigDump") || untypedRoutes:
		d.RDS = present
		d.Routes = append(d.Routes, c.Routes...)
	case strings.HasSuffix(c.Type, ".EcdsConfigDump"):
		d.ECDS = present
		for _, f := range c.Filters {
			d.Filters = append(d.Filters, f.Filter.Name)
		}
	}

	d.WarmingSecrets = append(d.WarmingSecrets, c.WarmingSecrets...)
	d.Static = append(d.Static, c.Static...)
	d.Active = append(d.Active, c.Active...)
	d.Warming = append(d.Warming, c.Warming...)
	d.Endpoints = append(d.Endpoints, slices.Concat(c.StaticEndpoints, c.DynamicEndpoints)...)
}

func (d *Dump) addEntry(c section) {
	switch {
	case c.Assignment != nil:
		d.Endpoints = append(d.Endpoints, c.Entry)
	case c.Cluster != nil:
		d.Clusters = append(d.Clusters, c.Entry)
	case c.ActiveState != nil || c.WarmingState != nil:
		d.Listeners = append(d.Listeners, Listener{c.Name, c.ActiveState, c.WarmingState, c.ErrorState})
	case c.RouteConfig != nil:
		d.Routes = append(d.Routes, Named{c.Name, *c.RouteConfig, c.ErrorState})
	case c.ErrorState != nil:
		d.OtherRejected = append(d.OtherRejected, Named{Name: c.Name, ErrorState: c.ErrorState})
	}
}

// JSONError rewords an error of encoding/json without Go types or input values.
func JSONError(err error) error {
	if wrongType, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		if wrongType.Field == "" {
			return errors.New("a value has the wrong type")
		}
		return fmt.Errorf("field %q has the wrong type", wrongType.Field)
	}
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		if strings.Contains(syntax.Error(), "unexpected end") {
			return fmt.Errorf("the JSON is truncated after %d bytes", syntax.Offset)
		}
		return fmt.Errorf("invalid JSON at byte %d", syntax.Offset)
	}
	return err
}

// HasNoClusters reports whether a dump shows that its proxy has no active cluster, so that its /clusters page is empty. d may be nil.
func (d *Dump) HasNoClusters() bool {
	return d != nil && d.Bootstrap != nil && len(d.Static)+len(d.Active)+len(d.Clusters) == 0
}

// IsEmptyPage reports whether a page has no content. Envoy writes {} for a /clusters page in JSON that has no cluster.
func IsEmptyPage(data []byte) bool {
	text := string(bytes.TrimSpace(data))
	return text == "" || text == "{}"
}

// ErrNotClusters is returned for text that is something other than the output of /clusters.
var ErrNotClusters = errors.New("not the output of Envoy's /clusters")

// Clusters reads the output of /clusters. Unlike hoststatus.Parse, it rejects unrelated JSON.
func Clusters(data []byte) (*hoststatus.Report, error) {
	trimmed := bytes.TrimSpace(data)
	isJSON := bytes.HasPrefix(trimmed, []byte("{")) || bytes.HasPrefix(trimmed, []byte("["))
	if !isJSON && !hoststatus.IsText(data) {
		return nil, ErrNotClusters
	}

	report, err := hoststatus.Parse(data)
	hasClusters := err == nil && len(report.GetClusterStatuses()) > 0
	if hasClusters || !isJSON {
		return report, err
	}

	var value any
	if err := json.Unmarshal(data, &value); err != nil {
		return nil, JSONError(err)
	}
	if err != nil {
		return report, err
	}

	fields, isObject := value.(map[string]any)
	onlyOtherFields := len(fields) > 0 && fields["cluster_statuses"] == nil // an Envoy without clusters prints {}
	if !isObject || onlyOtherFields {
		return nil, ErrNotClusters
	}
	return report, nil
}
