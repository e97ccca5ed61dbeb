package lint

import (
	"time"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/pkg/diag"
)

// stagePoll is where the first poll of a REST source ends, after Envoy has loaded its configuration.
const stagePoll diag.Stage = "16-poll"

const (
	zeroDelayWords = "a refresh_delay below 1ms crashes Envoy after its first poll"
	zeroDelayCrash = "Caught Floating point exception"
)

// sourceStarts checks what happens when Envoy starts the subscription of a config source, which --mode validate never does.
// It leaves out the sources that Envoy ignores or starts on demand, such as lrs_server.
func (k configCheck) sourceStarts(v envoyapi.Visit) {
	source, ok := v.Message.(*corev3.ConfigSource)
	if !ok || v.Field == nil {
		return
	}
	if k.lenient && passesThrough(v.Path, "tls_certificate_sds_secret_configs") { // inline certificates win
		return
	}

	switch v.Field.Name() {
	case "eds_config": // bySource has the errors of an EDS cluster
		isEDS := k.c.Cluster != nil && policy.ClusterType(k.c.Cluster.Message) == policy.TypeEDS
		if isEDS && !comesByCDS(k.c) {
			k.needsADS(source, v.Path)
		}
	case "cds_config", "lds_config", "sds_config", "rtds_config", "config_source", "rds_config_source", "scoped_rds_config_source":
		k.needsADS(source, v.Path)
		k.needsDelay(source, v.Path)
	}
}

// needsADS only warns, because --config-yaml can supply the ads_config.
func (k configCheck) needsADS(source *corev3.ConfigSource, at diag.Path) {
	if source.GetAds() != nil && k.c.Bootstrap != nil && !k.c.Bootstrap.HasADS {
		k.warn(problemf("config-source-invalid", at.Field("ads"), "the source is ads, but the bootstrap has no ads_config: Envoy exits unless an override adds one"))
	}
}

func (k configCheck) needsDelay(source *corev3.ConfigSource, at diag.Path) {
	if !hasZeroDelay(source) {
		return
	}

	p := problemf("config-source-invalid", at.Field("api_config_source.refresh_delay"), zeroDelayWords)
	if k.lenient {
		k.warn(p)
		return
	}
	p.Envoy = diag.Override{Effect: new(diag.Crash), Stage: stagePoll, Message: zeroDelayCrash}
	k.report(p)
}

// hasZeroDelay reports whether the refresh_delay of a REST source is 0 in whole milliseconds, by which Envoy divides.
func hasZeroDelay(source *corev3.ConfigSource) bool {
	api := source.GetApiConfigSource()
	if api.GetApiType() != corev3.ApiConfigSource_REST || api.GetRefreshDelay() == nil {
		return false
	}
	delay := api.GetRefreshDelay().AsDuration()
	return 0 <= delay && delay < time.Millisecond
}
