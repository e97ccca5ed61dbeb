package route

import (
	"encoding/json"
	"strings"

	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/pkg/diag"
)

// The settings that decide which requests a route takes.
const (
	MatchSetting    = "match"
	FractionSetting = "runtime_fraction"
)

// Settings describes, by name, what decides the split of a flow from Table.Flows, for comparison with another version.
func (f *Flow) Settings(runtime map[string]*structpb.Value) map[string]string {
	split, settings := f.Split(diag.Envoy, runtime), map[string]string{}
	for _, m := range split.Route.Matches {
		if settings[MatchSetting] = m.Match; len(split.Targets) == 0 {
			settings["action"] = m.Action
		}
	}
	if f.host != nil && f.index >= 0 {
		if config := f.host.GetRoutes()[f.index].GetMatch().GetRuntimeFraction(); config != nil {
			settings[FractionSetting] = percent(readFraction(config, runtime).value())
		}
	}
	for _, t := range split.Targets {
		name, weight := "cluster "+t.Cluster, "all requests"
		if match, err := json.Marshal(t.MetadataMatch); err == nil && len(t.MetadataMatch) > 0 {
			name += " " + string(match)
		}
		if split.Route.Matches[0].Action == weightedAction {
			weight = t.Why
		}
		settings[name] = strings.TrimPrefix(settings[name]+" and "+weight, " and ")
	}
	return settings
}
