package hostlist_test

import (
	"testing"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/text/hostfield"
)

func TestSpellings(t *testing.T) {
	t.Parallel()
	for spelling, want := range map[string]string{
		"load_balancing_weight":                     hostfield.Weight,
		"healthStatus":                              hostfield.Health,
		"endpoint.hostname":                         "hostname",
		"endpoint.healthCheckConfig.portValue":      "health_check_config.port_value",
		"metadata.filter_metadata.envoy.lb.myLabel": "metadata.envoy.lb.myLabel",
		"metadata.filterMetadata.acme.rack":         "metadata.acme.rack",
	} {
		if field, err := hostfield.Parse(spelling, hostfield.Host); err != nil || field.Name != want {
			t.Errorf("%s: got %q, %v; want %q", spelling, field.Name, err, want)
		}
	}
}

func TestRefusedSettings(t *testing.T) {
	t.Parallel()
	for _, text := range []string{
		"weight", "weight=0", "weight:=1.5", "health=FINE", "hostname:=8", "hostname:=a", "hostname.x=a", "health_check_config=1",
		"health_check_config.disable_active_health_check=1", "metadata.envoy.lb=none", "metadata.x=1", "endpoint=none", "proximity=1",
		"load_balancing_weight.value=1",
	} {
		if _, err := hostfield.ParseSetting(text, hostfield.Host); err == nil {
			t.Errorf("%s was accepted", text)
		}
	}
}

// FuzzParseSetting checks that a removal undoes whatever a setting writes.
func FuzzParseSetting(f *testing.F) {
	for _, text := range []string{"weight=2", "health:=\"draining\"", "metadata.a.b:=[1]", "health_check_config.address.pipe.path=/a", "proximity=0", "metadata=none"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		empty := map[hostfield.Owner]hostfield.Message{hostfield.Host: &endpointv3.LbEndpoint{}, hostfield.Group: &endpointv3.LocalityLbEndpoints{}}
		for owner, m := range empty {
			s, err := hostfield.ParseSetting(text, owner)
			if err != nil {
				continue
			}
			s.Write(m, hostfield.Surroundings{})
			hostfield.Setting{Field: s.Field, Removes: true}.Write(m, hostfield.Surroundings{})
			if proto.Size(m) > 0 || s.Describe(m) != "none" {
				t.Errorf("%q leaves %v", text, m)
			}
		}
	})
}
