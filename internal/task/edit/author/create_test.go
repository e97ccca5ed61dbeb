package author

import (
	"context"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"github.com/google/go-cmp/cmp"
	"github.com/miekg/dns"
)

// summary writes an assignment in few words: "P1 r/z/s w3: 10.0.0.1:80 w2 DRAINING h, ...".
func summary(t *testing.T, specs []*EndpointSpec, weights ...LocalityWeight) []string {
	t.Helper()
	cla, err := Create(&Creation{Name: "x", Endpoints: specs, LocalityWeights: weights})
	if err != nil {
		t.Fatal(err)
	}
	var out []string
	for _, g := range cla.GetEndpoints() {
		var hosts []string
		for _, e := range g.GetLbEndpoints() {
			hosts = append(hosts, hostSummary(e))
		}
		line := fmt.Sprintf("priority %d", g.GetPriority())
		if l := g.GetLocality(); l != nil {
			line += ", locality " + strings.TrimSuffix(l.GetRegion()+"/"+l.GetZone()+"/"+l.GetSubZone(), "/")
		}
		if g.GetLoadBalancingWeight() != nil {
			line += " w" + weightText(g.GetLoadBalancingWeight())
		}
		out = append(out, line+": "+strings.Join(hosts, ", "))
	}
	return out
}

func hostSummary(e *endpointv3.LbEndpoint) string {
	s := addressOf(e)
	if e.GetLoadBalancingWeight() != nil {
		s += " w" + weightText(e.GetLoadBalancingWeight())
	}
	if e.GetHealthStatus() != 0 {
		s += " " + e.GetHealthStatus().String()
	}
	if h := e.GetEndpoint().GetHostname(); h != "" {
		s += " " + h
	}
	return s
}

// nameServer runs a DNS server on the loopback interface with the records of a zone file and returns its address.
func nameServer(t *testing.T, zone string) string {
	t.Helper()
	records := map[string][]dns.RR{}
	for line := range strings.Lines(zone) {
		if strings.TrimSpace(line) == "" {
			continue
		}
		rr, err := dns.NewRR(line)
		if err != nil {
			t.Fatal(err)
		}
		key := rr.Header().Name + dns.TypeToString[rr.Header().Rrtype]
		records[key] = append(records[key], rr)
	}
	handler := dns.HandlerFunc(func(w dns.ResponseWriter, q *dns.Msg) {
		m := new(dns.Msg)
		m.SetReply(q)
		m.Answer = records[strings.ToLower(q.Question[0].Name)+dns.TypeToString[q.Question[0].Qtype]]
		if len(m.Answer) == 0 && !strings.Contains(zone, "\n"+q.Question[0].Name+" ") {
			m.Rcode = dns.RcodeNameError
		}
		_ = w.WriteMsg(m) // the client is gone
	})
	conn, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ready := make(chan struct{})
	server := &dns.Server{PacketConn: conn, Handler: handler, NotifyStartedFunc: func() { close(ready) }}
	done := make(chan error, 1)
	go func() { done <- server.ActivateAndServe() }()
	<-ready
	t.Cleanup(func() {
		if err := server.Shutdown(); err != nil {
			t.Error(err)
		}
		<-done
	})
	return conn.LocalAddr().String()
}

const zone = `
web.test. 60 A 192.0.2.2
web.test. 60 A 192.0.2.1
web.test. 60 AAAA 2001:db8::1
one.test. 60 A 192.0.2.11
two.test. 60 A 192.0.2.21
two.test. 60 A 192.0.2.22
old.test. 60 A 192.0.2.31
_ldap._tcp.test. 60 SRV 10 3 389 one.test.
_ldap._tcp.test. 60 SRV 10 1 389 two.test.
_ldap._tcp.test. 60 SRV 20 0 1389 old.test.
_even._tcp.test. 60 SRV 5 7 80 one.test.
_even._tcp.test. 60 SRV 5 7 80 old.test.
_zero._tcp.test. 60 SRV 5 0 80 one.test.
_zero._tcp.test. 60 SRV 5 9 80 old.test.
_off._tcp.test. 60 SRV 0 0 0 .
_dead._tcp.test. 60 SRV 0 0 80 gone.test.
`

func TestDNS(t *testing.T) {
	t.Parallel()
	server := nameServer(t, zone)
	tests := []struct {
		name, host, srv, family string
		want                    []string
		err                     string
	}{
		{name: "addresses", host: "web.test.:80", want: []string{"priority 0: 192.0.2.1:80 web.test, 192.0.2.2:80 web.test, [2001:db8::1]:80 web.test"}},
		{name: "one family", host: "web.test.:80", family: "ipv6", want: []string{"priority 0: [2001:db8::1]:80 web.test"}},
		{name: "an address", host: "192.0.2.9:80", want: []string{"priority 0: 192.0.2.9:80"}},
		{name: "unknown host", host: "gone.test.:80", err: `look up "gone.test.": no such host`},
		{name: "no port", host: "web.test.", err: "must have the form HOST:PORT"},
		// 3 * 2/1 and 1 * 2/2: the target with two addresses gets a quarter of the requests, not two fifths.
		{name: "services", srv: "_ldap._tcp.test.", want: []string{
			"priority 0: 192.0.2.11:389 w6 one.test, 192.0.2.21:389 w1 two.test, 192.0.2.22:389 w1 two.test", "priority 1: 192.0.2.31:1389 old.test",
		}},
		{name: "the same weights", srv: "_even._tcp.test.", want: []string{"priority 0: 192.0.2.31:80 old.test, 192.0.2.11:80 one.test"}},
		{name: "weight 0", srv: "_zero._tcp.test.", want: []string{"priority 0: 192.0.2.31:80 w9 old.test, 192.0.2.11:80 w1 one.test"}},
		{name: "not available", srv: "_off._tcp.test.", err: "the service is not available"},
		{name: "target unknown", srv: "_dead._tcp.test.", err: `look up "gone.test."`},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
			defer cancel()
			d := NewDNS(server, tt.family)
			specs, err := d.Hosts(ctx, tt.host)
			if tt.srv != "" {
				specs, err = d.Services(ctx, tt.srv)
			}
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

func TestLocalityWeights(t *testing.T) {
	t.Parallel()
	var specs []*EndpointSpec
	for _, text := range []string{"10.0.0.1:80,zone=a", "10.0.0.2:80,zone=a", "10.0.0.3:80,locality=r/b/s"} {
		spec, err := parseEndpoint(text)
		if err != nil {
			t.Fatal(err)
		}
		specs = append(specs, spec)
	}
	tests := []struct {
		text string
		want []string
		err  string
	}{
		{"auto", []string{"priority 0, locality /a w2: 10.0.0.1:80, 10.0.0.2:80", "priority 0, locality r/b/s w1: 10.0.0.3:80"}, ""},
		{"a=7", []string{"priority 0, locality /a w7: 10.0.0.1:80, 10.0.0.2:80", "priority 0, locality r/b/s: 10.0.0.3:80"}, ""},
		{"r/b/s=auto", []string{"priority 0, locality /a: 10.0.0.1:80, 10.0.0.2:80", "priority 0, locality r/b/s w1: 10.0.0.3:80"}, ""},
		{"a=0", nil, "from 1"},
		{"a", nil, "must have the form"},
	}
	for _, tt := range tests {
		w, err := ParseLocalityWeight(tt.text)
		if tt.err != "" {
			if err == nil || !strings.Contains(err.Error(), tt.err) {
				t.Errorf("%s: error %v", tt.text, err)
			}
			continue
		}
		if diff := cmp.Diff(tt.want, summary(t, specs, w)); err != nil || diff != "" {
			t.Errorf("%s: %v %s", tt.text, err, diff)
		}
	}
	w, _ := ParseLocalityWeight("c=1")
	if _, err := Create(&Creation{Name: "x", Endpoints: specs, LocalityWeights: []LocalityWeight{w}}); err == nil || !strings.Contains(err.Error(), "available: locality zone=a, priority 0; locality r/b/s") {
		t.Errorf("a weight for no locality: %v", err)
	}
}
