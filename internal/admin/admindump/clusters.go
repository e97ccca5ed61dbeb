package admindump

import (
	"bytes"
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/lazy"
)

// ClusterSettings are the settings of a cluster that decide how its statistics are read.
type ClusterSettings struct {
	Name        string
	Type        string
	AltStatName string `json:"alt_stat_name"`
	Custom      *struct {
		Config struct {
			Type     string `json:"@type"`
			Clusters []string
		} `json:"typed_config"`
	} `json:"cluster_type"`
	EDS struct {
		Service string `json:"service_name"`
		Source  struct {
			ConfigSource
			Timeout string `json:"initial_fetch_timeout"`
		} `json:"eds_config"`
	} `json:"eds_cluster_config"`
	HealthChecks  []struct{} `json:"health_checks"`
	Socket        *struct{}  `json:"transport_socket"`
	SocketMatches []struct{} `json:"transport_socket_matches"`
	keepalives
}

// ReadCluster reads a cluster of a config dump. It leaves out what has the wrong type.
func ReadCluster(data json.RawMessage) *ClusterSettings {
	if !bytes.Contains(data, []byte(`"eds_cluster_config"`)) && camelKey().Match(data) {
		data = respelled(data)
	}
	var c ClusterSettings
	_ = json.Unmarshal(data, &c) // whoever decodes the whole cluster reports its errors
	return &c
}

var camelKey = lazy.Regexp(`"[a-z]+[A-Z]\w*"\s*:`)

// cluster is what the pages together show of one cluster.
type cluster struct {
	*ClusterSettings
	defined         bool // the dump has its settings
	static          bool // it is in the bootstrap
	active, warming bool // both are set during an update
	lastUpdated     string
	warmingSince    string
	hosts           hostCount
}

type hostCount int

const (
	hostsUnknown hostCount = iota
	noHosts
	someHosts
)

func countHosts(some bool) hostCount {
	if some {
		return someHosts
	}
	return noHosts
}

func (c *cluster) isEDS() bool { return c.Type == "EDS" }

func (c *cluster) service() string { return cmp.Or(c.EDS.Service, c.Name) }

// hasFixedHosts reports whether no update can remove a host of the cluster.
func (c *cluster) hasFixedHosts() bool {
	if !c.defined || !c.static {
		return false
	}
	return c.Custom == nil && cmp.Or(c.Type, "STATIC") == "STATIC"
}

// candidates returns the clusters of which one must exist for requests to this one to be served.
func (c *cluster) candidates() []string {
	if c.Custom != nil && strings.HasSuffix(c.Custom.Config.Type, ".aggregate.v3.ClusterConfig") {
		return c.Custom.Config.Clusters
	}
	return []string{c.Name}
}

const membershipTotal = "membership_total"

// collectClusters finds the clusters on the most detailed pages that list them.
func (in *inspection) collectClusters() {
	in.addDumpedClusters()
	for name, status := range in.hosts {
		c := in.activeCluster(name)
		if service := status.GetEdsServiceName(); !c.defined && service != "" {
			c.Type = "EDS"
			c.EDS.Service = service
		}
		c.hosts = noHosts
		for _, host := range status.GetHostStatuses() {
			c.hosts = max(c.hosts, countHosts(!host.GetHealthStatus().GetPendingDynamicRemoval()))
		}
		if statName := status.GetObservabilityName(); statName != "" {
			in.statNames[name] = statName
		}
	}
	in.addDumpedHosts()
	if len(in.clusters) == 0 && !in.dump.CDS.Present {
		for name := range in.stats[ClusterScope] {
			if !strings.HasSuffix(name, ".leds") {
				in.activeCluster(name)
			}
		}
	}
	for name, c := range in.clusters {
		if total := in.ClusterStats(name)[membershipTotal]; c.hosts == hostsUnknown && total.Name != "" {
			c.hosts = countHosts(total.Count() > 0)
		}
	}
}

func (in *inspection) activeCluster(name string) *cluster {
	if in.clusters[name] == nil {
		in.clusters[name] = &cluster{ClusterSettings: &ClusterSettings{Name: name}, active: true}
	}
	return in.clusters[name]
}

func (in *inspection) addDumpedClusters() {
	active := len(in.dump.Static) + len(in.dump.Active) + len(in.dump.Clusters)
	for i, e := range slices.Concat(in.dump.Static, in.dump.Active, in.dump.Clusters, in.dump.Warming) {
		settings := e.Settings
		if settings == nil {
			settings = ReadCluster(e.Cluster)
		}
		c := in.clusters[settings.Name]
		if c == nil {
			c = &cluster{ClusterSettings: settings, defined: true, lastUpdated: e.LastUpdated}
			c.static = i < len(in.dump.Static)
			c.active = i < active
			in.clusters[c.Name] = c
		}
		c.warming = i >= active
		if c.warming {
			c.warmingSince = e.LastUpdated
		}
		if c.AltStatName != "" {
			in.statNames[c.Name] = c.AltStatName
		}
		in.recordedRejection(clusterNamed(c.Name), "dynamic_active_clusters", e.ErrorState, c.active)
	}
}

var (
	assignmentName = lazy.Regexp(`"cluster_?[nN]ame"\s*:\s*("(?:[^"\\]|\\.)*")`)
	firstEndpoint  = lazy.Regexp(`"lb_?[eE]ndpoints"\s*:\s*\[\s*\{`)
)

// addDumpedHosts reads only the start of each assignment, since together they are most of a dump.
func (in *inspection) addDumpedHosts() {
	byService := map[string]hostCount{}
	for _, e := range in.dump.Endpoints {
		var name string
		if m := assignmentName().FindSubmatch(e.Assignment); m != nil && json.Unmarshal(m[1], &name) == nil {
			byService[name] = countHosts(firstEndpoint().Match(e.Assignment))
			in.recordedRejection(clusterNamed(name), "dynamic_endpoint_configs", e.ErrorState, true)
		}
	}
	if len(in.clusters) == 0 { // only the endpoints section was saved
		for name := range byService {
			in.activeCluster(name)
		}
	}
	for _, c := range in.clusters {
		c.hosts = cmp.Or(c.hosts, byService[c.service()])
	}
}
