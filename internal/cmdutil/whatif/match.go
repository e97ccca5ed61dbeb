package whatif

import (
	"encoding/json"
	"fmt"
	"math"
	"strconv"
	"strings"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/text/hostfield"
)

// labelMatch is one value of --metadata-match.
type labelMatch struct {
	keyValue
	isExact bool // written KEY:=JSON, so the labels of the hosts do not decide its type
}

// parseMatch takes a list or an object for JSON. The key may be spelled in any way that create accepts for an envoy.lb label.
func parseMatch(s string) (labelMatch, error) {
	pair, err := parseKeyValue(s)
	if err != nil {
		return labelMatch{}, err
	}
	if isJSON(pair.Value) && !json.Valid([]byte(pair.Value)) {
		return labelMatch{}, fmt.Errorf("%s is not valid JSON (quote a string that starts with [ or {: %s)", pair.Value, strconv.Quote(pair.Value))
	}

	key, isExact := strings.CutSuffix(pair.Key, ":")
	if field, err := hostfield.Parse(key, hostfield.Host); err == nil && field.Label.Namespace == hostfield.SubsetNamespace {
		key = field.Label.Key
	}
	return labelMatch{keyValue{key, pair.Value}, isExact}, nil
}

// isJSON tells whether a value of metadata is written as a list or an object.
func isJSON(s string) bool { return strings.HasPrefix(s, "[") || strings.HasPrefix(s, "{") }

// matchFor are the criteria of --metadata-match for an assignment. A value is text where an endpoint has that text under
// the key, else what it looks like: a number, true or false, a list or an object in JSON, or text. Quotes make it text.
func (o *CallerFlags) matchFor(cla *endpointv3.ClusterLoadAssignment) map[string]any {
	if len(o.metadataMatch) == 0 {
		return nil
	}
	out := map[string]any{}
	for _, m := range o.metadataMatch {
		out[m.Key] = metadataValue(m.Value)
		if !m.isExact && hasLabel(cla, m.Key, m.Value) {
			out[m.Key] = m.Value
		}
	}
	return out
}

func hasLabel(cla *endpointv3.ClusterLoadAssignment, key, text string) bool {
	for _, group := range cla.GetEndpoints() {
		for _, e := range group.GetLbEndpoints() {
			value, ok := e.GetMetadata().GetFilterMetadata()["envoy.lb"].GetFields()[key].GetKind().(*structpb.Value_StringValue)
			if ok && value.StringValue == text {
				return true
			}
		}
	}
	return false
}

func metadataValue(s string) any {
	if unquoted, err := strconv.Unquote(s); err == nil {
		return unquoted
	}
	if f, err := strconv.ParseFloat(s, 64); err == nil && !math.IsNaN(f) && !math.IsInf(f, 0) {
		return f
	}
	if s == "true" || s == "false" {
		return s == "true"
	}
	var value any
	if isJSON(s) && json.Unmarshal([]byte(s), &value) == nil {
		return value
	}
	return s
}

// MatchForAll returns the metadata match for a route, which may lead to any of the assignments.
func (o *CallerFlags) MatchForAll(in []workspace.Assignment) map[string]any {
	all := &endpointv3.ClusterLoadAssignment{}
	for _, a := range in {
		all.Endpoints = append(all.Endpoints, a.Assignment.GetEndpoints()...)
	}
	return o.matchFor(all)
}
