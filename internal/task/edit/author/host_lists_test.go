package author

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/text/hostfield"
	"github.com/edsctl/edsctl/internal/text/hostlist"
)

// parseEndpoint reads a spec such as "10.0.0.1:80,weight=2,zone=a".
func parseEndpoint(spec string) (*EndpointSpec, error) {
	host, err := hostlist.ParseSpec(spec)
	if err != nil {
		return nil, err
	}
	return specOfHost(host), nil
}

// parseTable reads a list of hosts, and returns it with their specs.
func parseTable(text string) (*hostlist.List, []*EndpointSpec, error) {
	list, err := hostlist.Parse([]byte(text))
	if err != nil {
		return nil, nil, err
	}
	if err := list.FillPort(""); err != nil {
		return nil, nil, err
	}
	return list, grouping.Map(list.Hosts, specOfHost), nil
}

// specOfHost completes a host of which no cluster or neighbour is known.
func specOfHost(h *hostlist.Host) *EndpointSpec {
	h.Write(h.Endpoint, hostfield.Surroundings{})
	return &EndpointSpec{Endpoint: h.Endpoint, Place: Place(h.Place), LocalityWeight: h.LocalityWeight}
}

func TestReadTable(t *testing.T) {
	t.Parallel()
	tests := []struct {
		name, text string
		want       []string
		err        string
	}{
		{"comma", "\ufeff# a comment\naddress,port,weight,zone,priority,health\n10.0.0.1,80,2,a,0,HEALTHY\n::1,81,,b,1,\nunix:/a,82,,,,draining\n", []string{
			"priority 0, locality /a: 10.0.0.1:80 w2 HEALTHY", "priority 0: /a DRAINING", "priority 1, locality /b: [::1]:81",
		}, ""},
		{"tab, address with port", "address\thostname\n10.0.0.1:80\th\n[::1]:80\t\n", []string{"priority 0: 10.0.0.1:80 h, [::1]:80"}, ""},
		{"quotes", "address,metadata.envoy.lb.version\n10.0.0.1:80,\"a,b\"\n", []string{"priority 0: 10.0.0.1:80"}, ""},
		{"no address", "port,weight\n", nil, `line 1: expected a header with an "address" column`},
		{"unknown column", "address,wieght\n", nil, `unknown column "wieght"`},
		{"twice", "address,address\n", nil, "both give the address"},
		{"bad cell", "address,weight\n10.0.0.1:80,1\n10.0.0.2:80,0\n", nil, `line 3: weight "0"`},
		{"bad port", "address,port\n10.0.0.1,http\n", nil, `line 2: port "http"`},
		{"not UTF-8", "address,zone\n10.0.0.1:80,a\n10.0.0.2:80,\xff\n", nil, `line 3: column "zone": "\xff" is not valid UTF-8`},
		{"ragged", "address,port\n10.0.0.1\n", nil, "line 2: expected 2 cells"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			_, specs, err := parseTable(tt.text)
			if tt.err != "" {
				if err == nil || !strings.Contains(err.Error(), tt.err) {
					t.Fatalf("error %v, want %q", err, tt.err)
				}
				return
			}
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(tt.want, summary(t, specs)); diff != "" {
				t.Errorf("(-want +got)\n%s", diff)
			}
		})
	}
}

var savedTables = []struct {
	name, text  string
	line, notes int
}{
	{"semicolons", "sep=;\r\naddress;port;zone\r\n10.0.0.1;80;a\r\n", 3, 0},
	{"title and empty rows", "Backends,,\n,,\nAddress,PORT, Zone \n,,\n10.0.0.1,80,a\n,,\n", 5, 1},
	{"extra columns", "#,IP Address,Owner,Port,Zone,\n1,10.0.0.1,J\xfcrgen,80,a\n", 2, 2},
	{"alias beside the name", "host,address,zone\nweb,10.0.0.1:80,a\n", 2, 1},
	{"pandas", ",address,port,zone\n0,10.0.0.1,80.0,a\n", 2, 0},
	{"upper-case metadata", "ADDRESS,ZONE,METADATA.ENVOY.LB.V\n10.0.0.1:80,a,1\n", 2, 1},
	{"CR", "address,port,zone\r10.0.0.1:80,80,a\u200b\raddress,port,zone\r", 2, 0},
	{"UTF-16", "\xff\xfe" + strings.Join(strings.Split("address\tzone\n10.0.0.1:80\ta", ""), "\x00") + "\x00", 2, 0},
}

func TestParseTableAsSaved(t *testing.T) {
	t.Parallel()
	for _, tt := range savedTables {
		list, specs, err := parseTable(tt.text)
		if err != nil {
			t.Errorf("%s: %v", tt.name, err)
			continue
		}
		got, line := summary(t, specs), list.Hosts[0].Line
		if !slices.Equal(got, []string{"priority 0, locality /a: 10.0.0.1:80"}) || line != tt.line || len(list.Notes) != tt.notes {
			t.Errorf("%s: got %q on line %d with notes %v", tt.name, got, line, list.Notes)
		}
	}
}
