package rewrite

import (
	"slices"
	"strings"
	"testing"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/task/edit/author"
	"github.com/edsctl/edsctl/internal/text/hostfield"
	"github.com/edsctl/edsctl/pkg/selector"
	"github.com/edsctl/edsctl/pkg/validate"
)

// setText applies one setting to the endpoints that a selector picks.
func setText(t *testing.T, text, selection, field string, owner hostfield.Owner) (*author.Edited, error) {
	t.Helper()
	s, err := selector.Parse(selection)
	if err != nil {
		t.Fatal(err)
	}
	setting, err := hostfield.ParseSetting(field, owner)
	if err != nil {
		return nil, err
	}
	f := open(t, text, validate.Options{})
	return f.Edit(f.Resources, f.SetVerb(&Set{Selector: s, Owner: owner, Settings: []hostfield.Setting{setting}}))
}

// samplesIn returns PATH=VALUE for each scalar below a message, and for each field at which paths stop.
func samplesIn(message protoreflect.MessageDescriptor, prefix string) (samples []string) {
	for i := range message.Fields().Len() {
		field := message.Fields().Get(i)
		path := prefix + string(field.Name())
		switch inner := field.Message(); {
		case field.Name() == "filter_metadata":
			samples = append(samples, path+".my_team.my_key=7")
		case field.Kind() == protoreflect.BoolKind:
			samples = append(samples, path+"=true")
		case field.Enum() != nil:
			samples = append(samples, path+"="+string(field.Enum().Values().Get(1).Name()))
		case inner == nil, field.IsList(), field.IsMap(), inner.Name() == "UInt32Value", inner.Name() == "ConfigSource":
			samples = append(samples, path+"=7")
		default:
			samples = append(samples, samplesIn(inner, path+".")...)
		}
	}
	return samples
}

func TestEveryFieldIsSetAndRemovedOrRedirected(t *testing.T) {
	t.Parallel()
	texts := []string{
		strings.Replace(oneEndpoint, "name: a", "name:  a", 1), // not formatted, or long lines would be broken
		`cluster_name: a
endpoints:
- lb_endpoints: # of a
  - endpoint:
      address:
        socket_address:
          address: 10.0.0.1
          port_value: 80 # web
`,
		`{
  "clusterName": "a",
  "endpoints": [
    {
      "lbEndpoints": [
        {
          "endpoint": {
            "address": {"socketAddress": {"address": "10.0.0.1", "portValue": 80}}
          }
        }
      ]
    }
  ]
}
`,
	}
	messages := map[hostfield.Owner]hostfield.Message{hostfield.Host: &endpointv3.LbEndpoint{}, hostfield.Group: &endpointv3.LocalityLbEndpoints{}}
	for owner, message := range messages {
		for _, text := range texts {
			var written []string
			for _, sample := range samplesIn(message.ProtoReflect().Descriptor(), "") {
				set, err := setText(t, text, "all", sample, owner)
				if err != nil {
					advice := err.Error() + strings.Join(hint.Of(err), " ")
					if !slices.ContainsFunc([]string{"use move", "use replace", "editor"}, func(s string) bool { return strings.Contains(advice, s) }) {
						t.Errorf("%s: %v", sample, err)
					}
					continue
				}
				path, value, _ := strings.Cut(sample, "=")
				field, err := hostfield.Parse(path, owner)
				if err != nil {
					t.Fatal(err)
				}
				written = append(written, field.Name)
				target := (&Set{Owner: owner}).target(set.File.Resources[0].Assignment, selector.Ref{})
				if got := strings.Trim(field.Describe(target), `"`); got != value {
					t.Errorf("%s: got %s in\n%s", sample, got, set.Data)
				}
				if strings.HasPrefix(text, "{") && strings.Contains(strings.NewReplacer("my_team", "", "my_key", "").Replace(string(set.Data)), "_") {
					t.Errorf("%s: a key is not in camel case:\n%s", sample, set.Data)
				}
				removed, err := setText(t, string(set.Data), "all", path+"=none", owner)
				if err != nil {
					t.Fatalf("%s: %v in\n%s", path, err, set.Data)
				}
				if string(removed.Data) != text {
					t.Errorf("%s: the text is not restored:\n%s", path, removed.Data)
				}
			}
			for _, name := range append(hostfield.Names(owner), "metadata.my_team.my_key") {
				if !slices.Contains(written, name) && name != "address.pipe.mode" { // which needs a host with a pipe
					t.Errorf("%s is offered, but was not written", name)
				}
			}
		}
	}
}

func TestLabelTypes(t *testing.T) {
	t.Parallel()
	const (
		lb  = "metadata.envoy.lb."
		tls = "metadata.envoy.transport_socket_match.tls"
	)
	numbered := plainCluster + "lb_subset_config: {fallback_policy: DEFAULT_SUBSET, default_subset: {n: 1}, subset_selectors: [{keys: [v]}]}\n"
	secure := plainCluster + "transport_socket_matches: [{name: s, match: {tls: true}}]\n"
	for _, tt := range []struct{ name, hosts, cluster, setting, want string }{
		{"no precedent", "1 2", "", lb + "n=8", `"8"`},
		{"other hosts", "1 2," + lb + "n:=1 3", "", lb + "n=8", "8"},
		{"others disagree", "1 2," + lb + "n:=1 3," + lb + "n=1", "", lb + "n=8", `"8"`},
		{"text of another type", "1 2," + lb + "n:=1", "", lb + "n=true", `"true"`},
		{"others before itself", "1," + lb + "n=8 2," + lb + "n:=1", "", lb + "n=8", "8"},
		{"only itself", "1," + lb + "n:=1 2", "", lb + "n=8", "8"},
		{"default subset before hosts", "1 2," + lb + "n=1", numbered, lb + "n=8", "8"},
		{"socket match", "1," + tls + "=true", secure, tls + "=TRUE", "true"},
		{"exact", "1", secure, tls + `:="true"`, `"true"`},
		{"the word none", "1", "", lb + `v:="none"`, `"none"`},
		{"canary", "1", "", lb + "canary=true", "true"},
		{"canary as a string key", "1 2," + lb + `canary:="false"`, "", lb + "canary=true", `"true"`},
		{"key with dots", "1", "", lb + "app.kubernetes.io/name=web", `"web"`},
		{"key in another spelling", "1," + lb + "myKey=a", "", lb + "my_key=b", `"b"`},
		{"list", "1," + lb + "v:=[1]", "", lb + "v=[2]", "[2]"},
	} {
		edited, err := setText(t, fileOf(t, tt.hosts, tt.cluster), "10.0.0.1", tt.setting, hostfield.Host)
		if err != nil {
			t.Errorf("%s: %v", tt.name, err)
			continue
		}
		setting, err := hostfield.ParseSetting(tt.setting, hostfield.Host)
		if err != nil {
			t.Fatal(err)
		}
		if got := setting.Describe(edited.File.Resources[0].Assignment.Endpoints[0].LbEndpoints[0]); got != tt.want {
			t.Errorf("%s: got %s, want %s", tt.name, got, tt.want)
		}
	}
}

// The cases were observed on Envoy 1.40.
func TestDoubledHosts(t *testing.T) {
	t.Parallel()
	const check = "health_check_config."
	isKept := func(u Unapplied) bool { return u.Rule == "removed-host-kept" }
	for _, tt := range []struct {
		hosts, cluster, setting string
		isDoubled               bool
	}{
		{"1", checkedCluster, check + "port_value=9000", true},
		{"1", checkedCluster, check + "hostname=b", true},
		{"1,health=DRAINING", checkedCluster, check + "port_value=9000", true},
		{"1,health=UNHEALTHY", checkedCluster, check + "port_value=9000", false},
		{"1", checkedCluster, check + "port_value=80", false},
		{"1", checkedCluster, check + "disable_active_health_check=true", false},
		{"1", forgetful, check + "port_value=9000", false},
		{"1", plainCluster, check + "port_value=9000", false},
	} {
		text := fileOf(t, tt.hosts, tt.cluster)
		edited, err := setText(t, text, "all", tt.setting, hostfield.Host)
		if err != nil {
			t.Fatal(err)
		}
		f := open(t, text, validate.Options{})
		if warnings := grouping.Where(f.Unapplied(f.Parse(edited.Data)), isKept); len(warnings) > 0 != tt.isDoubled {
			t.Errorf("%s, %s: got %v", tt.hosts, tt.setting, warnings)
		}
	}
}
