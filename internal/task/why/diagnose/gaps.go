package diagnose

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/cmdline"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// The commands that collect evidence. ADMIN is the address of the admin interface.
const (
	askProxy      = "edsctl why " + anyProxy
	observeLonger = "edsctl why --observe 30s " + anyProxy
	saveDump      = "curl -s 'ADMIN/config_dump?include_eds' >dump.json"
	saveHosts     = "curl -s ADMIN/clusters >clusters.txt"
	saveStats     = "curl -s ADMIN/stats >stats.txt"
	showRuntime   = "curl -s ADMIN/runtime"
	saveLog       = "kubectl logs " + anyContainer + " >envoy.log"
	saveAccessLog = "kubectl logs " + anyContainer + " >access.log"
	anyContainer  = "POD -c CONTAINER"
	anyProxy      = "admin://ADMIN"
)

const runtimeNotShown = "runtime values that were set while the proxy ran, such as through /runtime_modify"

func (d *diagnosis) gap(what, command string) {
	if d.Client == diag.GRPC {
		command = d.commandForGRPC(command)
	}
	if d.Container != "" {
		command = strings.Replace(command, anyContainer, d.Container, 1)
	}
	if g := (Gap{what, command}); !slices.Contains(d.Unchecked, g) {
		d.Unchecked = append(d.Unchecked, g)
	}
}

// addressed puts the address of a proxy into a command, if the proxy was read live. The proxy may be nil.
func (p *proxy) addressed(command string) string {
	if p == nil || !p.live {
		return command
	}
	command = strings.Replace(command, "ADMIN/", cmp.Or(p.plainAddress, "ADMIN")+"/", 1)
	command = strings.Replace(command, anyProxy, p.Name, 1)
	return command
}

// watchCommand counts the present requests of a proxy. If its admin address was given, only a longer observation can add any.
func (p *proxy) watchCommand() string {
	if p.live {
		return observeLonger
	}
	return askProxy
}

func (d *diagnosis) gapForEndpoints(clusters ...string) {
	d.gap("the endpoints of "+phrase.List(clusters, phrase.Few)+", which are not in the input", saveDump)
}

// gapForLogs names the logs in the input's directories. They are not read unasked, because they may be old or of other proxies.
func (d *diagnosis) gapForLogs(logs []string) {
	if len(logs) > 0 {
		d.gap("logs in a directory, which are read only if they are named: "+phrase.List(logs, phrase.Many), readLogs(logs))
	}
}

func readLogs(logs []string) string {
	return "edsctl why " + cmdline.Join(logs[:min(len(logs), phrase.Many)])
}

// addGeneralGaps names what would settle the possible causes, and the kinds of input that are missing if there is no answer.
func (d *diagnosis) addGeneralGaps() {
	for _, c := range d.Causes {
		if c.gap != (Gap{}) {
			d.gap(c.gap.What, d.proxies[c.proxy].addressed(c.gap.Command))
		}
	}
	if d.Failed() || d.selected {
		return
	}

	d.ignoredWeights = d.findIgnoredWeights()
	if len(d.filters) > 0 {
		d.gap("whether these filters refuse or reroute requests: "+phrase.List(slices.Sorted(maps.Keys(d.filters)), phrase.Many), "")
	}

	switch {
	case d.Client == diag.GRPC && len(d.proxies) > 0:
		calls := Gap{What: "whether calls succeed: CSDS shows only configuration, so read the status of a failed call"}
		d.Unchecked = slices.Insert(d.Unchecked, 0, calls)
	case d.Client == diag.GRPC:
		d.gap("what a running gRPC client holds, and whether its calls succeed", askGRPCClient)
	case len(d.proxies) == 0:
		d.gap("what a running proxy holds, and the health of its hosts", askProxy)
	}

	for _, name := range slices.Sorted(maps.Keys(d.proxies)) {
		d.gapForSources(d.proxies[name])
	}
	for _, g := range d.idle {
		d.gap(g.What, g.Command)
	}

	coversResponses := len(d.Traffic) > 0 || len(d.idle) > 0 || d.sawResponses
	if !coversResponses && d.Client == diag.Envoy {
		d.gap("the responses to real requests, which an access log shows", saveAccessLog)
	}
}

// gapForSources names the EDS clusters of an Envoy that was compared with nothing. A comparison states its own limits.
func (d *diagnosis) gapForSources(p *proxy) {
	if p.client != diag.Envoy || len(d.comparisons[p.Name]) > 0 {
		return
	}
	var clusters []string
	for _, r := range p.Used() {
		if usesEDS(r) && r.Kind() == eds.KindAssignment && d.examined[r.ClusterName()] {
			clusters = append(clusters, r.ClusterName())
		}
	}
	for _, same := range grouping.By(clusters, p.compareCommand) {
		command := p.compareCommand(same[0])
		if !slices.ContainsFunc(d.Unchecked, func(g Gap) bool { return g.Command == command }) {
			d.gap("whether the endpoints of "+nameClusters(same)+" are up to date, because they were not compared with their source", command)
		}
	}
}

func (d *diagnosis) addStateGaps(p *proxy) {
	checks := map[admindump.Check]string{
		admindump.CheckConnection: "the connection to the control plane", admindump.CheckRejections: "rejected updates",
		admindump.CheckDelivery: "updates that never arrived", admindump.CheckWarming: "warming clusters",
	}
	var what []string
	for _, check := range p.Unchecked {
		what = append(what, checks[check])
	}
	switch {
	case len(what) == 0:
	case !p.live && p.Pages.Stats.Name == "":
		d.gap(strings.Join(what, ", "), saveStats)
	case d.Client == diag.GRPC:
		d.gap(strings.Join(what, ", "), grpcLogCommand(p.UserAgent))
	default:
		d.gap(strings.Join(what, ", ")+", for which the statistics are missing", saveLog)
	}
	if p.Overrides.Count() > 0 {
		d.gap(runtimeNotShown, p.addressed(showRuntime))
	}
	if !p.live && p.Pages.Dump.Name == "" {
		d.gap("listeners, routes and the settings of clusters", saveDump)
	}
	if !p.live && p.Pages.Hosts.Name == "" {
		d.gap("the health flags and failed connections of hosts", saveHosts)
	}
}
