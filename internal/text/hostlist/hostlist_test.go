package hostlist

import (
	"fmt"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/canonical"
)

// summary lists each host's address, zone and health. A missing port is 0.
func summary(list *List) string {
	var hosts []string
	for _, h := range list.Hosts {
		text := canonical.Address(h.Endpoint.GetEndpoint().GetAddress())
		if h.Place.Zone != nil {
			text += "@" + *h.Place.Zone
		}
		if h.HasHealth {
			text += "=" + h.Endpoint.GetHealthStatus().String()
		}
		hosts = append(hosts, text)
	}
	return strings.Join(hosts, " ")
}

var readable = []struct{ name, text, want string }{
	{"nothing", "# none\n\n", ""},
	{"lines", "# web\n10.0.0.1\r\n\n 10.0.0.2:80 # old\n", "10.0.0.1:0 10.0.0.2:80"},
	{"IPv6", "2001:db8::1\n[2001:db8::2]\n[2001:DB8::3]:80", "[2001:db8::1]:0 [2001:db8::2]:0 [2001:db8::3]:80"},
	{"jq without -r", "\"10.0.0.1\"\n\"10.0.0.2\"\n", "10.0.0.1:0 10.0.0.2:0"},
	{"one line", "10.0.0.1\t10.0.0.2 10.0.0.3,10.0.0.4", "10.0.0.1:0 10.0.0.2:0 10.0.0.3:0 10.0.0.4:0"},
	{"names", "a.example.com\nb.example.com:80\nunix:/run/a\n", "a.example.com:0 b.example.com:80 /run/a"},
	{"one column", "IP\n10.0.0.1\n", "10.0.0.1:0"},
	{"console", "Name,Public IPv4 address,Private IP address,AZ\nw,192.0.2.1,10.0.0.1,a\n", "10.0.0.1:0@a"},
	{"API names", "Host\tPrivateIpAddress\tAvailabilityZone\tPort\nw\t10.0.0.1\ta\t80\n", "10.0.0.1:80@a"},
	{"Consul", "ServiceAddress,ServicePort,Status\n10.0.0.1,1,passing\n10.0.0.1,2,warning\n10.0.0.1,3,critical\n10.0.0.1,4,\n",
		"10.0.0.1:1=HEALTHY 10.0.0.1:2=DEGRADED 10.0.0.1:3=UNHEALTHY 10.0.0.1:4"},
	{"worst column wins", "ip,status,health\n10.0.0.1,Draining,healthy\n10.0.0.2,running,unhealthy\n", "10.0.0.1:0=DRAINING 10.0.0.2:0=UNHEALTHY"},
	{"service address", "Address,Port,ServiceAddress,ServicePort\n10.1.0.1,1,10.0.0.1,80\n10.1.0.2,1,,80\n", "10.0.0.1:80 10.1.0.2:80"},
	{"states under any name", "ip,vm\n10.0.0.1,Powered On\n10.0.0.2,Powered Off\n", "10.0.0.1:0=UNKNOWN 10.0.0.2:0=UNHEALTHY"},
	{"no check while stopped", "ip,state,Status check\n10.0.0.1,running,2/2 checks passed\n10.0.0.2,stopped,–\n", "10.0.0.1:0=UNKNOWN 10.0.0.2:0=UNHEALTHY"},
	{"hypervisor", "Host,Primary IP Address\n10.1.0.1,10.0.0.1\n", "10.0.0.1:0"},
	{"targets of a load balancer", "Target.Id,Target.Port,TargetHealth.State\n10.0.0.1,80,draining\n", "10.0.0.1:80=DRAINING"},
	{"vendors' states", "ip,code\n10.0.0.1,PowerState/deallocated\n10.0.0.2,Terminating:Wait\n10.0.0.3,VM running\n", "10.0.0.1:0=UNHEALTHY 10.0.0.2:0=DRAINING 10.0.0.3:0=UNKNOWN"},
	{"cordoned node", "ip;status\n10.0.0.1;Ready,SchedulingDisabled\n", "10.0.0.1:0=UNKNOWN"},
	{"aggregated status", "ip,AggregatedStatus\n10.0.0.1,critical\n", "10.0.0.1:0=UNHEALTHY"},
	{"states of something else", "ip,Monitoring.State,tier\n10.0.0.1,disabled,critical\n10.0.0.2,disabled,low\n", "10.0.0.1:0 10.0.0.2:0"},
	{"a name like a state", "ip,name\n10.0.0.1,down\n10.0.0.2,left\n10.0.0.3,right\n", "10.0.0.1:0 10.0.0.2:0 10.0.0.3:0"},
	{"only stopped rows differ", "ip,State.Name,Status check\n10.0.0.1,running,2/2\n10.0.0.2,stopped,-\n-,terminated,-\n", "10.0.0.1:0=UNKNOWN 10.0.0.2:0=UNHEALTHY"},
	{"failed formula", "name,ip,zone\n#N/A,10.0.0.1,null\n#N/A means unknown\n#old,10.0.0.2,a\n", "10.0.0.1:0"},
	{"status of another kind", "ip,status\n10.0.0.1,leased\n", "10.0.0.1:0"},
}

func TestParse(t *testing.T) {
	t.Parallel()
	for _, tt := range readable {
		list, err := Parse([]byte(tt.text))
		if err != nil {
			t.Errorf("%s: %v", tt.name, err)
		} else if got := summary(list); got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestParseErrors(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"10.0.0.1\nnull\n":                      `line 2: expected a header with an "address" column, or IP or IP:PORT, but found "null"`,
		"Error: no outputs\n":                   `found "Error:"`,
		"10.0.0.1\n10.0.0\n":                    `line 2: `,
		"10.0.0.1,80\n":                         `found "80"`,
		"10.0.0.0/24\n":                         `found "10.0.0.0/24"`,
		"10.0.0.1:99999\n":                      `line 1: port "99999"`,
		"10.0.0.1 web.example.com\n":            "an IP address and a host name",
		"10.0.0.1,80\nip,port\n10.0.0.2,80\n":   "line 1: found an address above the header",
		"ip,status\n10.0.0.1,up\n10.0.0.2,odd":  `line 3: unknown health status "odd"`,
		"ip,port\n10.0.0.1:80,81\n":             "line 2: the address has port 80",
		"ip,port\n,80\n":                        `line 2: address ""`,
		"ip,vm_state\n10.0.0.1,a\n10.0.0.2,b":   `column "vm_state" may say`,
		"ip,ready\n10.0.0.1,1\n10.0.0.2,0":      `column "ready" may say`,
		"ip,In pool?\n10.0.0.1,y\n10.0.0.2,n":   `column "In pool?" may say`,
		"ip,action\n10.0.0.1,a\n10.0.0.2,b":     `column "action" may say`,
		"ip,deletionTimestamp\n::1,\n::2,9:00":  `column "deletionTimestamp" may say`,
		"ip,ServiceWeights.Passing\n::1,0":      `weight "0" must be`,
		"ip,lb\n10.0.0.1,on\n10.0.0.2,off":      `column "lb" may say`,
		"ip,vm\n10.0.0.1,up\n10.0.0.2,odd":      `(column "vm")`,
		"ip,port\n#N/A,80\n":                    `line 2: column "ip" has the spreadsheet error #N/A`,
		"10.0.0.1\n#REF!\n":                     `found "#REF!"`,
		"Private IP,private_ip\n10.0.0.1,\"a\"": "both give the address",
	} {
		if _, err := Parse([]byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", text, err, want)
		}
	}
}

func TestColumnFoundByValuesIsNamed(t *testing.T) {
	t.Parallel()
	list, err := Parse([]byte("ip,status,agent\n10.0.0.1,running,stopped\n"))
	if err != nil {
		t.Fatal(err)
	}
	if len(list.Notes) != 1 || !strings.Contains(list.Notes[0].Text, `column "agent" is read as the state`) {
		t.Errorf("got the notes %q", list.Notes.Format(nil))
	}
}

func TestSelect(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ columns, first, second, service, want string }{
		{"ServiceName", "web", "db", "", "10.0.0.1:0"},
		{"service", "web", "", "", "10.0.0.1:0"},
		{"service", "web", "db", "db", "10.0.0.2:0"},
		{"service", "api", "db", "", `no row belongs to the service "web"`},
		{"service", "db", "db", "", "10.0.0.1:0 10.0.0.2:0"},
		{"service", "db", "db", "web", `no row belongs to the service "web"`},
		{"cluster", "db", "web", "", "10.0.0.2:0"},
		{"cluster", "east", "west", "", "10.0.0.1:0 10.0.0.2:0"},
		{"cluster", "east", "west", "west", "10.0.0.2:0"},
		{"cluster,service", "east,web", "west,db", "", "10.0.0.1:0"},
	} {
		list, err := Parse(fmt.Appendf(nil, "ip,%s\n10.0.0.1,%s\n10.0.0.2,%s\n", c.columns, c.first, c.second))
		if err != nil {
			t.Fatal(err)
		}
		list, err = list.Select(c.service, "web")
		got := fmt.Sprint(err)
		if err == nil {
			got = summary(list)
		}
		if got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestFillPort(t *testing.T) {
	t.Parallel()
	list, err := Parse([]byte("10.0.0.1:81\n10.0.0.2\n"))
	if err != nil {
		t.Fatal(err)
	}
	for _, port := range []string{"", "http"} {
		if err := list.FillPort(port); err == nil || !strings.HasPrefix(err.Error(), `line 2: address "10.0.0.2" has no port`) {
			t.Errorf("port %q: got %v", port, err)
		}
	}
	if err := list.FillPort("80"); err != nil || summary(list) != "10.0.0.1:81 10.0.0.2:80" {
		t.Errorf("got %s, %v", summary(list), err)
	}
}

func FuzzParse(f *testing.F) {
	for _, tt := range readable {
		f.Add(tt.text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		list, err := Parse([]byte(text))
		if err != nil {
			return
		}
		if err := list.FillPort("80"); err != nil {
			t.Fatal(err)
		}
		for _, h := range list.Hosts {
			if _, err := proto.Marshal(h.Endpoint); err != nil || h.Line < 1 {
				t.Errorf("line %d: %v", h.Line, err)
			}
		}
	})
}

func FuzzParseSpec(f *testing.F) {
	for _, spec := range []string{"web2", "10.0.0.1:80,weight=2,zone=a", "::1,metadata.a.b:=1", "unix:/a,health=draining", "zone=a", "8080"} {
		f.Add(spec)
	}
	f.Fuzz(func(t *testing.T, spec string) {
		h, err := ParseSpec(spec)
		if err == nil && h.NeedsPort && strings.Contains(h.Socket().GetAddress(), "=") && !strings.Contains(spec, "%") {
			t.Errorf("%q: a key was taken for a host name", spec)
		}
	})
}
