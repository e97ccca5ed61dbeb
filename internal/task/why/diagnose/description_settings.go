package diagnose

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/model/failover"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
	"github.com/edsctl/edsctl/internal/traffic/lb/envoy"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/selector"
)

// Envoy's defaults.
const (
	defaultConnectTimeout    = 5 * time.Second
	defaultDNSRefreshRate    = 5 * time.Second
	defaultNoTrafficInterval = time.Minute
)

// Settings are those that decide which hosts a cluster has and uses.
type Settings struct {
	General   []Setting
	Source    []Setting
	Balancing []Setting
	Checks    []Setting // empty without health checks
	Ejection  []Setting // empty without outlier detection
	Rules     []Setting // those of outlier detection that are enforced
}

// Setting is a field with its value, or only the name of a choice.
type Setting struct {
	Name, Value string
	IsDefault   bool
}

// settingsOf describes a resource that has its cluster. members are those of an aggregate cluster.
func settingsOf(r *eds.Resource, members []string) *Settings {
	c := r.Cluster.Message
	s := &Settings{General: []Setting{{Name: cmp.Or(c.GetClusterType().GetName(), c.GetType().String())}}}
	if r.IsAggregate() { // the settings of its members apply
		s.Source = []Setting{{Name: "its member clusters", Value: phrase.List(members, phrase.Many)}}
		return s
	}

	s.General = append(s.General, durationSetting("connect_timeout", c.GetConnectTimeout(), defaultConnectTimeout))
	s.Source = sourceSettings(r)
	s.Balancing = append(policySettings(c), healthSettings(r)...)
	if len(c.GetHealthChecks()) > 0 { // Envoy allows only one
		s.Checks = checkSettings(r, c.GetHealthChecks()[0])
		s.Checks = appendIf(s.Checks, c.GetIgnoreHealthOnHostRemoval(), "ignore_health_on_host_removal")
	}
	if c.GetOutlierDetection() != nil {
		s.Rules, s.Ejection = outlierSettings(failover.OutlierOf(c, r.Surroundings().Runtime()))
		s.Ejection = appendIf(s.Ejection, c.GetOutlierDetection().GetAlwaysEjectOneHost().GetValue(), "always_eject_one_host")
	}
	return s
}

func sourceSettings(r *eds.Resource) []Setting {
	c := r.Cluster.Message
	switch {
	case usesEDS(r):
		return edsSettings(c)
	case selector.UsesDNS(r):
		l := dnsLookupOf(r.Cluster)
		return appendIf([]Setting{
			{Name: "DNS", Value: phrase.List(l.Names, phrase.Few)},
			{"dns_lookup_family", l.Family, l.Family == "AUTO"},
			durationSetting("dns_refresh_rate", l.RefreshRate, defaultDNSRefreshRate),
		}, l.RespectsTTL, "respect_dns_ttl")
	case subscription.HasInlineHosts(c):
		return []Setting{{Name: "the cluster's load_assignment"}}
	}
	return nil
}

func edsSettings(c *clusterv3.Cluster) (out []Setting) {
	entry, _ := subscription.OfCluster(c)
	switch api := entry.API(); {
	case entry.File() != "":
		out = append(out, Setting{Name: "file", Value: entry.File()})
	case api != nil:
		out = append(out, Setting{Name: "server", Value: subscription.ServerName(api)}, Setting{Name: "api_type", Value: api.GetApiType().String()})
	case entry.Source.GetAds() != nil:
		out = append(out, Setting{Name: "ADS"})
	}

	out = appendDuration(out, "refresh_delay", entry.API().GetRefreshDelay())
	out = appendDuration(out, "initial_fetch_timeout", entry.Source.GetInitialFetchTimeout())
	if entry.Name != c.GetName() {
		out = append(out, Setting{Name: "service_name", Value: entry.Name})
	}
	return out
}

func policySettings(c *clusterv3.Cluster) []Setting {
	balancing := policy.ForEnvoy(c, envoyapi.NewestEnvoy)
	picker := balancing.Picker()
	isDefault := !balancing.FromExtension && c.GetLbPolicy() == clusterv3.Cluster_ROUND_ROBIN
	out := []Setting{{Name: strings.Join(balancing.Chain(), " > "), IsDefault: isDefault}}

	switch {
	case picker.Hash == nil:
	case picker.Name == "maglev":
		out = append(out, Setting{"table_size", fmt.Sprint(picker.Hash.Table()), picker.Hash.TableSize == nil})
	default:
		minimum, _ := picker.Hash.RingSizes()
		out = append(out, Setting{"minimum_ring_size", fmt.Sprint(minimum), picker.Hash.MinimumRingSize == nil})
	}
	if slow := picker.SlowStart; slow != nil {
		out = append(out, Setting{Name: "slow_start_window", Value: inSeconds(time.Duration(slow.WindowMillis) * time.Millisecond)})
	}
	if balancing.Subset != nil {
		out = append(out, Setting{"subsets with fallback_policy", balancing.Subset.Fallback, balancing.Subset.Fallback == "NO_FALLBACK"})
	}

	out = appendIf(out, balancing.LocalityWeights(), "locality_weighted_lb_config")
	out = appendIf(out, picker.ZoneAware.Path != nil, "zone_aware_lb_config")
	return appendIf(out, picker.ZoneAware.FailTrafficOnPanic, "fail_traffic_on_panic")
}

// healthSettings returns those that decide what happens when hosts are unhealthy.
func healthSettings(r *eds.Resource) []Setting {
	threshold, isDefault := hostload.PanicThreshold(r.Cluster.Message, r.Surroundings().Runtime())
	out := []Setting{{"healthy_panic_threshold", fmt.Sprint(threshold, "%"), isDefault}}
	if countHosts(r.Assignment) == 0 || !r.Shows().Has(eds.ShowsPolicy) {
		return out
	}

	// A dump has the factor even if the assignment did not.
	factor := cmp.Or(r.Assignment.GetPolicy().GetOverprovisioningFactor().GetValue(), envoy.DefaultOverprovisioningFactor)
	return append(out, Setting{"overprovisioning_factor", fmt.Sprint(factor), factor == envoy.DefaultOverprovisioningFactor})
}

func checkSettings(r *eds.Resource, check *corev3.HealthCheck) []Setting {
	out := appendDuration([]Setting{checkRequest(r, check)}, "interval", check.GetInterval())
	out = append(out, durationSetting("no_traffic_interval", check.GetNoTrafficInterval(), defaultNoTrafficInterval))
	out = appendDuration(out, "no_traffic_healthy_interval", check.GetNoTrafficHealthyInterval())
	out = appendDuration(out, "unhealthy_interval", check.GetUnhealthyInterval())
	out = appendDuration(out, "unhealthy_edge_interval", check.GetUnhealthyEdgeInterval())
	out = appendDuration(out, "healthy_edge_interval", check.GetHealthyEdgeInterval())
	out = appendDuration(out, "timeout", check.GetTimeout())
	return append(out,
		Setting{Name: "unhealthy_threshold", Value: fmt.Sprint(check.GetUnhealthyThreshold().GetValue())},
		Setting{Name: "healthy_threshold", Value: fmt.Sprint(check.GetHealthyThreshold().GetValue())})
}

// checkRequest says what a health check sends, without the query, headers and payload, which can hold secrets.
func checkRequest(r *eds.Resource, check *corev3.HealthCheck) Setting {
	switch http, grpc := check.GetHttpHealthCheck(), check.GetGrpcHealthCheck(); {
	case http != nil:
		path, _, _ := strings.Cut(http.GetPath(), "?")
		if host := failover.CommonCheckHost(r, http.GetHost()); host != "" {
			return Setting{Name: "HTTP", Value: host + path}
		}
		return Setting{Name: "HTTP", Value: path + " with a Host that depends on the endpoint"}
	case grpc != nil:
		authority := cmp.Or(failover.CommonCheckHost(r, grpc.GetAuthority()), "an authority that depends on the endpoint")
		return Setting{Name: "gRPC", Value: fmt.Sprintf("service %q at %s", grpc.GetServiceName(), authority)}
	case check.GetTcpHealthCheck() != nil:
		return Setting{Name: "TCP"}
	}
	return Setting{Name: check.GetCustomHealthCheck().GetName()}
}

func outlierSettings(o failover.Outlier) (rules, limits []Setting) {
	for _, rule := range o.EnforcedRules() {
		s := Setting{Name: rule.Name, IsDefault: rule.Enforcing.IsDefault}
		if rule.Threshold != nil {
			s = Setting{rule.Name, fmt.Sprint(rule.Threshold.Value), rule.Threshold.IsDefault}
		}
		rules = append(rules, s)
		if rule.Enforcing.Value < 100 {
			limits = append(limits, Setting{Name: "enforcing_" + rule.Name, Value: fmt.Sprint(rule.Enforcing.Value)})
		}
	}

	return rules, append(limits,
		Setting{"max_ejection_percent", fmt.Sprint(o.MaxEjectionPercent.Value), o.MaxEjectionPercent.IsDefault},
		Setting{"interval", inSeconds(o.Interval.Value), o.Interval.IsDefault},
		Setting{"base_ejection_time", inSeconds(o.BaseEjectionTime.Value), o.BaseEjectionTime.IsDefault})
}

func durationSetting(name string, configured *durationpb.Duration, otherwise time.Duration) Setting {
	if configured == nil {
		return Setting{name, inSeconds(otherwise), true}
	}
	return Setting{Name: name, Value: inSeconds(configured.AsDuration())}
}

// appendDuration appends a setting only if it is configured.
func appendDuration(list []Setting, name string, configured *durationpb.Duration) []Setting {
	if configured == nil {
		return list
	}
	return append(list, Setting{Name: name, Value: inSeconds(configured.AsDuration())})
}

func appendIf(list []Setting, isOn bool, name string) []Setting {
	if !isOn {
		return list
	}
	return append(list, Setting{Name: name})
}

// inSeconds writes a duration as Envoy's configuration does.
func inSeconds(d time.Duration) string {
	return strconv.FormatFloat(float64(d)/float64(time.Second), 'f', -1, 64) + "s"
}
