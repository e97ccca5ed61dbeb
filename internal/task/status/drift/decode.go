package drift

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"hash/maphash"
	"maps"
	"slices"

	adminv3 "github.com/envoyproxy/go-control-plane/envoy/admin/v3"
	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/admin/hoststatus"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

type digest = [sha256.Size]byte

// decoder turns pages into snapshots that share their equal clusters.
type decoder struct {
	countRequests                          bool
	clusterLoader, dumpLoader, routeLoader *eds.Loader
	seed                                   maphash.Seed

	configs     memo[digest, *clusterConfig]
	settings    memo[digest, *admindump.ClusterSettings]
	assignments memo[digest, *endpointv3.ClusterLoadAssignment]
	routes      memo[digest, *routeConfig]
	listeners   memo[digest, *listener]
	clusters    memo[clusterKey, *cluster]
}

type clusterKey struct {
	config clusterConfig
	dumped *endpointv3.ClusterLoadAssignment
	detail eds.Detail
	hosts  uint64
}

func newDecoder(countRequests bool) *decoder {
	return &decoder{
		countRequests: countRequests, seed: maphash.MakeSeed(),
		clusterLoader: eds.NewLoader(eds.Options{Format: eds.JSON, Shape: eds.ShapeCluster}),
		dumpLoader:    eds.NewLoader(eds.Options{Format: eds.JSON, Shape: eds.ShapeConfigDump}),
		routeLoader:   eds.NewLoader(eds.Options{Format: eds.JSON, DigestUnknownTypes: true}),
	}
}

// decode fills in s.
func (d *decoder) decode(s *snapshot, p *admindump.Pages) error {
	dump := cmp.Or(p.Dump, &admindump.Dump{})
	s.started = dump.Started
	if dump.Bootstrap != nil {
		if err := s.readBootstrap(dump.Bootstrap); err != nil {
			return err
		}
	}

	configs, err := d.decodeConfigs(s, dump)
	if err != nil {
		return err
	}
	dumped, err := d.decodeAssignments(s, dump)
	if err != nil {
		return err
	}

	usesEDS := func(c clusterConfig) bool { return c.isEDS() }
	needsEndpoints := !dump.CDS.Present || slices.ContainsFunc(slices.Collect(maps.Values(configs)), usesEDS)
	if needsEndpoints && p.Hosts == nil && len(dumped) == 0 {
		return hint.Errorf("no endpoints found; save /config_dump?include_eds or /clusters")
	}

	d.decodeClusters(s, p, configs, dumped)
	d.decodeRoutes(s, dump)
	d.decodeListeners(s, dump)
	s.takeState(admindump.Inspect(p))
	s.noteDrops()
	s.noteDraining()
	return nil
}

// decodeClusters joins each cluster with its hosts, from /clusters or else from the dumped assignments.
func (d *decoder) decodeClusters(s *snapshot, p *admindump.Pages, configs map[string]clusterConfig, dumped map[string]*endpointv3.ClusterLoadAssignment) {
	if p.Hosts != nil {
		for _, status := range p.Hosts.GetClusterStatuses() {
			config, ok := configs[status.GetName()]
			if !ok {
				config = inferConfig(status, p.Hosts.HealthOnly)
			}
			c := d.fromHosts(config, dumped[config.service], status, p.Hosts.HealthOnly)
			s.clusters[c.name] = c
			if d.countRequests {
				s.countRequests(status)
			}
		}
	}

	if len(configs) == 0 && len(s.clusters) == 0 { // only the endpoints section was saved
		for name := range dumped {
			configs[name] = clusterConfig{name: name, service: name, viaCDS: true}
		}
	}
	for name, config := range configs {
		if cla := dumped[config.service]; s.clusters[name] == nil && (cla != nil || !config.isEDS()) {
			s.clusters[name] = d.fromDump(config, cla)
		}
	}
}

func (d *decoder) decodeConfigs(s *snapshot, dump *admindump.Dump) (map[string]clusterConfig, error) {
	configs := map[string]clusterConfig{}
	var entries []*admindump.Entry
	for _, list := range [][]admindump.Entry{dump.Static, dump.Active, dump.Warming} {
		for i := range list {
			entries = append(entries, &list[i])
		}
	}

	for i, entry := range entries {
		sum := sha256.Sum256(entry.Cluster)
		shared := d.configs.get(sum, func() *clusterConfig {
			for _, r := range d.clusterLoader.Load("config_dump", entry.Cluster, true).Resources {
				if r.Cluster != nil && r.Cluster.Message.GetName() != "" {
					return newConfig(&eds.Cluster{Message: r.Cluster.Message})
				}
			}
			return nil
		})
		if shared == nil {
			return nil, fmt.Errorf("cluster %d of the config dump is not valid", i+1)
		}
		entry.Settings = d.settings.get(sum, func() *admindump.ClusterSettings { return admindump.ReadCluster(entry.Cluster) })

		if i >= len(dump.Static)+len(dump.Active) {
			s.warming[shared.name] = shared
			continue
		}
		config := *shared
		config.viaCDS = i >= len(dump.Static)
		configs[config.name] = config
		if d.countRequests { // a large fleet has many
			s.created[config.name] = entry.LastUpdated
		}
	}
	return configs, nil
}

func (d *decoder) decodeAssignments(s *snapshot, dump *admindump.Dump) (map[string]*endpointv3.ClusterLoadAssignment, error) {
	out := map[string]*endpointv3.ClusterLoadAssignment{}
	for i, entry := range dump.Endpoints {
		cla := d.assignments.get(sha256.Sum256(entry.Assignment), func() *endpointv3.ClusterLoadAssignment {
			section := fmt.Appendf(nil, `{"dynamic_endpoint_configs": [{"endpoint_config": %s}]}`, entry.Assignment)
			for _, r := range d.dumpLoader.Load("config_dump", section, true).Resources {
				// A newer or custom Envoy may report fields and types that edsctl does not know.
				if r.Kind() == eds.KindAssignment && !slices.ContainsFunc(r.Problems, func(p diag.Problem) bool { return p.Rule == "value-type" }) {
					return r.Assignment
				}
			}
			return nil
		})
		if cla == nil {
			return nil, fmt.Errorf("endpoint_config %d of the config dump is not valid", i+1)
		}
		out[cla.GetClusterName()] = cla
	}
	return out, nil
}

func newConfig(definition *eds.Cluster) *clusterConfig {
	m := definition.Message
	c := &clusterConfig{name: m.GetName(), service: m.GetName(), kind: kindOther, definition: definition}
	if e, usesEDS := subscription.OfCluster(m); usesEDS {
		c.kind, c.service = kindEDS, e.Name
		if ReadsFile(m) {
			c.kind = kindFileEDS
		}
	}
	return c
}

// ReadsFile reports whether a cluster takes its assignment from a file.
func ReadsFile(m *clusterv3.Cluster) bool {
	return m.GetEdsClusterConfig().GetEdsConfig().GetPathConfigSource() != nil || edsFile(m) != ""
}

// edsFile returns the file from which a cluster reads its assignment, or "".
func edsFile(m *clusterv3.Cluster) string {
	e, _ := subscription.OfCluster(m)
	return e.File()
}

// inferConfig describes a cluster of which only /clusters is known. Filtered output lacks added_via_api.
func inferConfig(status *adminv3.ClusterStatus, filtered bool) clusterConfig {
	c := clusterConfig{name: status.GetName(), service: status.GetName(), viaCDS: status.GetAddedViaApi() || filtered}
	if service := status.GetEdsServiceName(); service != "" {
		c.kind, c.service = kindEDS, service
	}
	return c
}

// fromHosts takes the hosts from /clusters, which tells EDS health from local checks, and the rest from the dump, if any.
func (d *decoder) fromHosts(config clusterConfig, dumped *endpointv3.ClusterLoadAssignment, status *adminv3.ClusterStatus, healthOnly bool) *cluster {
	shown := eds.ShowsAll
	if dumped == nil {
		shown &^= eds.ShowsPolicy
		if healthOnly {
			shown &^= eds.ShowsPlacement
		}
	}

	var hash maphash.Hash
	hash.SetSeed(d.seed)
	endpoints := make([]endpoint, len(status.GetHostStatuses()))
	for i, host := range status.GetHostStatuses() {
		endpoints[i] = endpoint{
			address: simulate.EnvoyAddress(host.GetAddress()), place: placeOf(host.GetPriority(), host.GetLocality()), weight: max(1, host.GetWeight()),
			health: reportedHealth(hoststatus.EDSHealth(host)), effective: reportedHealth(hoststatus.EffectiveHealth(host)),
			pendingRemoval: host.GetHealthStatus().GetPendingDynamicRemoval(),
		}
		maphash.WriteComparable(&hash, endpoints[i])
	}

	return d.clusters.get(clusterKey{config, dumped, shown, hash.Sum64()}, func() *cluster {
		set := reportedSet(dumped, shown)
		inDump := set.byAddress()
		for i, host := range status.GetHostStatuses() {
			e := &endpoints[i]
			if known, ok := takeFirst(inDump, e.address); ok {
				e.host, e.place, e.weight, e.metadata = known.host, known.place, known.weight, known.metadata
			} else {
				e.host = &endpointv3.Endpoint{Address: host.GetAddress(), Hostname: host.GetHostname()}
			}
		}
		set.endpoints = endpoints
		return &cluster{config, set}
	})
}

// fromDump is for a dump without /clusters, where a failed health check looks like an UNHEALTHY from EDS.
func (d *decoder) fromDump(config clusterConfig, dumped *endpointv3.ClusterLoadAssignment) *cluster {
	shown := eds.ShowsAll &^ eds.ShowsDraining
	if c := config.definition; c == nil || len(c.Message.GetHealthChecks()) > 0 || c.Message.GetOutlierDetection() != nil {
		shown &^= eds.ShowsHealth
	}
	return d.clusters.get(clusterKey{config: config, dumped: dumped, detail: shown}, func() *cluster {
		return &cluster{config, reportedSet(dumped, shown)}
	})
}
