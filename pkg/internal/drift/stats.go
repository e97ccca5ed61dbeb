package drift

import (
	"cmp"
	"encoding/json"
	"net/url"
	"strings"
)

// statsPage does not pass usedonly, which would hide the connected_state of a proxy that never connected.
var statsPage = "/stats?filter=" + url.QueryEscape(`update_rejected$|connected_state$|cds\.version_text$`)

// parseStats reads the text or JSON form of /stats, and keeps the values that statsPage asks for.
func parseStats(data []byte) map[string]string {
	stats := map[string]string{}
	add := func(name, value string) {
		if strings.HasSuffix(name, ".update_rejected") || strings.HasSuffix(name, ".connected_state") || name == cdsVersionStat {
			stats[strings.Clone(name)] = strings.Clone(strings.Trim(strings.TrimSpace(value), `"`))
		}
	}
	var page struct {
		Stats []struct {
			Name  string
			Value json.RawMessage
		}
	}
	if json.Unmarshal(data, &page) == nil {
		for _, stat := range page.Stats {
			add(stat.Name, string(stat.Value))
		}
		return stats
	}
	for line := range strings.Lines(string(data)) {
		if name, value, ok := strings.Cut(strings.TrimSpace(line), ": "); ok {
			add(name, value)
		}
	}
	return stats
}

const cdsVersionStat = "cluster_manager.cds.version_text"

// statName replaces what Envoy does not allow in the name of a statistic.
var statName = strings.NewReplacer("://", "_", ":/", "_", ":", "_")

// readStats finds rejected updates and lost connections. statNames has the observability_name of clusters.
func (s *snapshot) readStats(data []byte, statNames map[string]string) {
	stats := parseStats(data)
	if len(stats) == 0 {
		s.note("no xDS statistics are available, so rejected updates and lost connections cannot be detected")
		return
	}
	s.cdsVersion = stats[cdsVersionStat]
	s.cdsRejected = cmp.Or(stats["cluster_manager.cds.update_rejected"], "0") != "0"
	// Without ADS, each subscription has a stream and a gauge of its own.
	gauges := stats["control_plane.connected_state"] + stats["cluster_manager.cds.control_plane.connected_state"]
	remote := false
	read := func(c *clusterConfig) {
		name := statNames[c.name]
		if name == "" && c.definition != nil {
			name = c.definition.Message.GetAltStatName()
		}
		prefix := "cluster." + statName.Replace(cmp.Or(name, c.name))
		gauges += stats[prefix+".control_plane.connected_state"]
		remote = remote || c.kind == kindEDS
		switch count, ok := stats[prefix+".update_rejected"]; {
		case ok && count != "0" && s.rejected[c.name] == "":
			s.rejected[c.name] = ""
		case !ok && c.isEDS():
			s.note("update_rejected is not reported for some clusters (see stats_matcher), so rejected updates may go unnoticed")
		}
	}
	for _, c := range s.clusters {
		read(&c.clusterConfig)
	}
	for _, c := range s.warming {
		read(c)
	}
	s.disconnected = strings.Contains(gauges, "0")
	if remote && gauges == "" {
		s.note("connected_state is not reported (REST, or stats_matcher), so a lost connection cannot be detected")
	}
}
