package rewrite

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/task/edit/author"
	"github.com/edsctl/edsctl/internal/text/hostlist"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/validate"
)

// weightsAfter returns the locality weights after an edit, with 0 for none.
func weightsAfter(edited *author.Edited, err error) string {
	if err != nil {
		return "refused"
	}
	return strings.Trim(fmt.Sprint(grouping.Map(edited.File.Resources[0].Assignment.GetEndpoints(), canonical.LocalityWeight)), "[]")
}

// listOf turns the hosts of fileOf into a list for syncText.
func listOf(hosts string) string {
	list := "ip,zone,priority,locality_weight"
	for host := range strings.FieldsSeq(hosts) {
		number, keys, _ := strings.Cut(host, ",")
		values := map[string]string{"priority": "0"}
		for pair := range strings.SplitSeq(keys, ",") {
			key, value, _ := strings.Cut(pair, "=")
			values[key] = value
		}
		list += fmt.Sprintf(" @%s,%s,%s,%s", number, values["zone"], values["priority"], values["locality_weight"])
	}
	return list
}

func TestWeightOfANewLocality(t *testing.T) {
	const equal = "1,zone=a,locality_weight=5 2,zone=b,locality_weight=5"
	const unequal = "1,zone=a,locality_weight=80 2,zone=b,locality_weight=20"
	const standby = " 3,zone=c,priority=1,locality_weight=7"
	const dr = "9,zone=dr,priority=1"
	for _, tt := range []struct{ name, hosts, added, byAdd, bySync string }{
		{"opens a priority", equal, dr, "5 5 5", "5 5 5"},
		{"beside unequal weights", unequal, dr, "80 20 1", "80 20 1"},
		{"without weights", "1,zone=a", dr, "0 0", "0 0"},
		{"its own weight", equal, dr + ",locality_weight=3", "5 5 3", "5 5 3"},
		{"that of a later host", equal, dr + " 8,zone=dr,priority=1,locality_weight=3", "5 5 3", "5 5 3"},
		{"two open a priority", unequal, dr + " 8,zone=e,priority=1", "80 20 1 1", "80 20 1 1"},
		{"the first has a weight", unequal, dr + ",locality_weight=3 8,zone=e,priority=1", "80 20 3 3", "80 20 3 3"},
		{"joins a standby", unequal + standby, dr, "80 20 7 7", "80 20 7 7"},
		{"joins a standby without weights", equal + " 3,zone=c,priority=1", dr, "5 5 0 0", "5 5 0 0"},
		{"joins unequal standbys", equal + standby + " 4,zone=d,priority=1,locality_weight=2", dr, "5 5 7 2 0", "refused"},
		{"joins priority 0", equal, "9,zone=dr,priority=0", "5 5 0", "5 5 5"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			added := grouping.Map(strings.Fields(tt.added), func(spec string) *hostlist.Host {
				h, err := hostlist.ParseSpec("10.0.0." + spec)
				if err != nil {
					t.Fatal(err)
				}
				return h
			})
			text := fileOf(t, tt.hosts, "")

			f := open(t, text, validate.Options{Clients: []diag.Client{diag.Envoy}})
			if got := weightsAfter(f.Edit(f.Resources, f.AddVerb(&Add{Hosts: added}))); got != tt.byAdd {
				t.Errorf("add gives %s, want %s", got, tt.byAdd)
			}

			_, edited, err := syncText(t, text, listOf(tt.hosts+" "+tt.added), 2)
			if got := weightsAfter(edited, err); got != tt.bySync {
				t.Errorf("sync gives %s (%v), want %s", got, err, tt.bySync)
			}
		})
	}
}

func TestNewWeightComesWithALocality(t *testing.T) {
	for hosts, want := range map[string]bool{"1,zone=a,locality_weight=5 2,zone=b,locality_weight=5": true, "1,zone=a 2,zone=b": false} {
		h, err := hostlist.ParseSpec("10.0.0.9,priority=1")
		if err != nil {
			t.Fatal(err)
		}

		f := open(t, fileOf(t, hosts, ""), validate.Options{Clients: []diag.Client{diag.Envoy}})
		edited, err := f.Edit(f.Resources, f.AddVerb(&Add{Hosts: []*hostlist.Host{h}}))
		if err != nil {
			t.Fatal(err)
		}

		standby := edited.File.Resources[0].Assignment.GetEndpoints()[2]
		if got := standby.GetLocality() != nil; got != want {
			t.Errorf("beside %s, the new group is %v", hosts, standby)
		}
	}
}
