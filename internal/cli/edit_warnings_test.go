package cli

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// drawEdit returns a verb with its arguments. New hosts get numbers from first on.
func (p *drawnProxy) drawEdit(first int) []string {
	host := drawOne(p.rnd, p.hosts...)
	some := drawOne(p.rnd, host.address(), host.address(), "zone="+host.zone, "metadata.envoy.lb.v="+host.version)
	add := "add"
	for i := range drawOne(p.rnd, 1, 3, 9) {
		h := p.drawHost(first + i)
		add += fmt.Sprintf(" %s,weight=%d,zone=%s,priority=%d,metadata.envoy.lb.v=%s", h.address(), h.weight, h.zone, strings.Count(h.zone, "c"), h.version)
	}
	if p.rnd.IntN(10) == 0 {
		return []string{"sync", p.list(p.drawNext())}
	}
	return strings.Fields(drawOne(p.rnd,
		add, add, add, "remove "+some, "remove "+some, "drain "+some, "drain "+some, "undrain all",
		"replace "+host.address()+" "+p.drawHost(first).address(),
		"set-health "+some+" UNHEALTHY", "set-health "+some+" "+drawOne(p.rnd, "UNHEALTHY", "DEGRADED", "none"),
		"set-weight "+some+" 50", "set-weight --locality zone="+host.zone+" "+drawOne(p.rnd, "20", "none"),
		"scale-weights "+some+" 3", "shift "+some+" 80%", "move "+some+" "+drawOne(p.rnd, "priority=1", "zone=b"),
		"set-drop throttle=10%", "set-policy overprovisioning_factor=50",
	))
}

// TestEditWarnsWhenTheGateObjects makes several edits in a row, so that the later ones start from imperfect files.
func TestEditWarnsWhenTheGateObjects(t *testing.T) {
	t.Parallel()
	warnings := map[string]*regexp.Regexp{
		"failures": regexp.MustCompile(`(?m)^warning: web: .*the share of requests that .* rises`),
		"warm-up":  regexp.MustCompile(`(?m)^warning: web: .*(its new hosts|before the new ones are checked)`),
		"standby":  regexp.MustCompile(`(?m)^warning: web: .*standby`),
		"new-host": regexp.MustCompile(`(?m)^warning: web: .*transport label`),
	}
	objected := map[string]int{}
	edits := 0
	for seed := range *syncCases {
		t.Run(strconv.Itoa(seed), func(t *testing.T) {
			p := drawProxy(t, seed)
			if _, code := p.edit("set", "--locality", "zone=a", "metadata.envoy.transport_socket_match.tls=on"); code != 0 {
				t.Fatalf("exit code %d", code)
			}
			for step := range 5 {
				report, code := p.edit(p.drawEdit(100 + 10*step)...)
				if code != 0 {
					continue
				}
				edits++
				reasons := p.objections("2", slices.Collect(maps.Keys(warnings))...)
				for kind, warning := range warnings {
					objects := slices.ContainsFunc(reasons, func(r gateReason) bool { return r.Kind == kind })
					if objects != warning.MatchString(report) {
						t.Errorf("edit and the gate disagree about %s; the gate says %v", kind, reasons)
					}
					if objects {
						objected[kind]++
					}
				}
			}
		})
	}
	if edits < 3**syncCases {
		t.Errorf("only %d of %d edits succeeded", edits, 5**syncCases)
	}
	t.Logf("objections: %v", objected)
	if len(objected) < len(warnings) {
		t.Error("too few edits were harmful to test anything")
	}
}

func TestReplacePassesTheGate(t *testing.T) {
	t.Parallel()
	for seed := range *syncCases / 2 {
		t.Run(strconv.Itoa(seed), func(t *testing.T) {
			p := drawProxy(t, seed)
			host := &p.hosts[p.rnd.IntN(len(p.hosts))]
			old := host.address()
			host.number = 99
			for range 10 {
				report, code := p.edit("replace", old, "192.0.2.99")
				if code != 0 {
					t.Fatalf("exit code %d", code)
				}
				p.checkStep("2")
				if !strings.Contains(report, "repeat this command") {
					break
				}
			}
			p.checkHosts(p.list(p.hosts))
		})
	}
}
