package diagnose

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/admin/delivery"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Report is the outcome of RunForClients, in the JSON form of the why command.
type Report struct {
	Causes    []*Cause `json:"causes"` // most severe first
	Checked   Checked  `json:"checked"`
	Unchecked []Gap    `json:"unchecked"`
	// Traffic summarizes the access logs.
	Traffic []*Traffic `json:"traffic,omitempty"`
	Notes   diag.Notes `json:"notes"`

	Cluster *Description `json:"-"` // may be nil

	ignoredWeights  []weightWarning
	hasClientStatus bool // an input is the saved status of a gRPC process
}

// insertNote puts a note at an index, unless the report has it.
func (r *Report) insertNote(i int, n diag.Note) {
	line := n.Format(nil)
	isSame := func(known diag.Note) bool { return strings.Contains(line, known.Text) && known.Format(nil) == line } // the first test allocates nothing
	if !slices.ContainsFunc(r.Notes, isSame) {
		r.Notes = slices.Insert(r.Notes, i, n)
	}
}

// Checked counts what was examined.
type Checked struct {
	Proxies     int `json:"running_proxies"`
	GRPCClients int `json:"-"` // those of the proxies that are gRPC processes
	Routes      int `json:"routes"`
	Clusters    int `json:"clusters"`
	Hosts       int `json:"hosts"`
	Logs        int `json:"logs"`
}

// Failed reports whether requests fail or configuration is not being applied, or possibly so.
func (r *Report) Failed() bool {
	return slices.ContainsFunc(r.Causes, func(c *Cause) bool { return c.Effect.atLeast(Possible) })
}

// Cause is one answer to the question.
type Cause struct {
	Code     Code       `json:"code"`
	Effect   Effect     `json:"effect"`
	Subject  string     `json:"subject,omitempty"` // the name of a resource, or a type such as "CDS"
	Message  string     `json:"message"`
	Evidence []Evidence `json:"evidence"` // at most 20
	Fix      string     `json:"fix"`
	// Environments are those of the settings that have its evidence.
	Environments []string `json:"environments,omitempty"`
	// Because has the codes of the causes that the message names as the reasons for this one.
	Because  []Code       `json:"because,omitempty"`
	Measured *Measurement `json:"measured,omitempty"`
	// Explanation identifies the reason that the message gives for an update that has not arrived.
	Explanation delivery.Code `json:"explanation,omitempty"`
	// PartOf is the subject of the `locality-failing` cause that includes this one.
	PartOf string `json:"part_of,omitempty"`

	outage   *localityOutage // that its hosts belong to
	failures int64           // of a locality, in all clusters
	toEject  string          // the changes with which outlier detection would eject its hosts

	kind  admindump.SubjectKind
	stage stage
	proxy string // the running proxy that it is about; empty for files and logs

	reason  string // Envoy's words for a rejection, if they are known
	flag    string // the response flag of the logged requests that it counts
	counted bool   // it rests on counters, which do not show when something happened
	watched bool   // it rests on the requests of an observed window
	planned bool   // its hosts are draining
	relief  string // the end of the fix for a panic, if it is safe to turn that off
	verdict bool   // it says what one version of the client does with a file
	gap     Gap    // what would settle a possible cause

	counts           *reason  // the failures that it stands for, if only counters show it
	host             string   // the address of the host that is most to blame for them
	blamed           []string // the addresses of all hosts that have a part in them
	namesLookup      bool     // the message says what a DNS cluster looks up
	closesConnection bool     // no filter chain accepts the request

	group       string              // causes with the same group are one, whatever their messages
	stale       []admindump.Subject // the resources that it keeps from being up to date
	explains    Effect              // the most severe effect of the causes about those resources
	passed      bool                // a later reading of the proxy did not show it
	validated   bool                // the reason for the rejection was found in the source
	invalidFile string              // the file in which it was found
}

// Measurement counts the requests or connections of a listener or cluster that failed for a cause.
type Measurement struct {
	Failed int64 `json:"failed"`
	Total  int64 `json:"total"`
	// Seconds is the length of the window. It is 0 for totals since the proxy started.
	Seconds float64 `json:"seconds,omitempty"`

	ledger         *ledger
	period         *period
	reason         *reason
	tooFew         bool // they may be chance
	joined         bool // the cause was known without the counters
	severalTargets bool // it is the sum for several ledgers
}

// Evidence is a place in the input, with the statistic, health flag or setting that is there.
type Evidence struct {
	File  string `json:"file,omitempty"`
	Line  int    `json:"line,omitempty"`
	Name  string `json:"name,omitempty"`
	Value string `json:"value,omitempty"`
}

// Gap is something that could not be checked, with the command that collects the evidence for it.
type Gap struct {
	What    string `json:"what"`
	Command string `json:"command,omitempty"` // collects it; ADMIN stands for the admin address
}

// Traffic is what access logs show of the requests to one host. Host is empty for those that reached none.
type Traffic struct {
	Cluster  string         `json:"cluster"` // or the authority, if the cluster is not known
	Host     string         `json:"host,omitempty"`
	Requests int            `json:"requests"`
	Flags    map[string]int `json:"response_flags,omitempty"`
	// Observed and Predicted are shares of the cluster's requests that reached a host.
	Observed  float64  `json:"observed"`
	Predicted *float64 `json:"predicted,omitempty"`
}

// Effect is the consequence of a cause.
type Effect string

// The effects, most severe first.
const (
	Failing    Effect = "requests_fail"
	NotApplied Effect = "not_applied"
	Possible   Effect = "possible" // one of the above, if an assumption about the input holds
	Share      Effect = "share"    // it decides the share of the hosts in the question
	Warning    Effect = "warning"
)

func (e Effect) rank() int {
	return slices.Index([]Effect{Failing, NotApplied, Possible, Share, Warning}, e)
}

func (e Effect) atLeast(other Effect) bool { return e.rank() <= other.rank() }

// raise makes the effect at least as severe as another.
func (c *Cause) raise(e Effect) {
	if e.atLeast(c.Effect) {
		c.Effect = e
	}
}

// stage is a place in the chain from the control plane to the response. Of equally severe causes, the earlier comes first,
// because it often brings about the later ones.
type stage int

const (
	atStartUp stage = iota
	atConnection
	atRejection
	atCountedRejection // its reason is not known
	atDelivery
	atWarming
	atRoute
	atCluster
	atHost
	atShare
	atSetting
	atResponse
)

// Code identifies a kind of cause. A finding of validate has the id of its rule.
type Code string

// The codes. docs/reference/codes.md is made of these comments.
const (
	// The log shows that the proxy did not start.
	startFailed Code = "start-failed"
	// The log shows a crash.
	crashed Code = "crashed"
	// The proxy restarted while it was observed.
	restarted Code = "restarted"
	// The proxy is not connected to its control plane.
	disconnected Code = "disconnected"
	// The control plane keeps closing the connection, probably because of the proxy's keepalive pings.
	streamsReset Code = "streams-reset"
	// The proxy holds other endpoints, clusters or routes than its control plane sends or a file defines.
	differs Code = "differs"
	// A server keeps sending assignments that change nothing, or a type of resource that the proxy does not ask for.
	resendLoop Code = "resend-loop"
	// The proxy rejected an update, or could not parse its file.
	rejected Code = "rejected"
	// A resource that the proxy asked for never arrived.
	notReceived Code = "not-received"
	// An assignment was dropped after `endpoint_stale_after`.
	expired Code = "expired"
	// The proxy has not finished starting.
	initializing Code = "initializing"
	// A cluster, a listener or an update of one is still warming.
	warming Code = "warming"
	// Listeners were stopped by `/drain_listeners` or for a shutdown.
	drained Code = "listeners-stopped"
	// No listener takes the request.
	noListener Code = "no-listener"
	// No virtual host or route matches the request.
	noRoute Code = "no-route"
	// Envoy refuses the request itself. In an access log, this is a 4xx status without a response flag that Envoy may have sent.
	// A backend's 4xx does not count.
	requestRefused Code = "request-refused"
	// A route answers the request itself, instead of sending it to a cluster.
	localReply Code = "local-reply"
	// An earlier route takes the requests of this one.
	routeShadowed Code = "route-shadowed"
	// A route names a cluster that does not exist.
	clusterMissing Code = "cluster-missing"
	// No route leads to the cluster.
	clusterUnused Code = "cluster-unused"
	// The cluster has no hosts.
	noHosts Code = "no-hosts"
	// The cluster has hosts, but none can take a request.
	noUsableHost Code = "no-usable-host"
	// A `tcp_keepalive` value is too large, so no connection can be made.
	socketOption Code = "socket-option"
	// Requests are dropped by `drop_overloads` or a fault filter.
	dropped Code = "dropped"
	// The runtime key `upstream.maintenance_mode.CLUSTER` makes Envoy refuse some or all of the cluster's requests.
	//
	// If the bootstrap does not set the key, `why` relies on Envoy's count of refused requests. That count does not show whether the
	// maintenance is over, so the effect is `possible`. If the proxy also has any override from `/runtime_modify`, the effect is
	// `requests_fail`.
	maintenance Code = "maintenance-mode"
	// Too few hosts are healthy, so Envoy ignores their health. If the proxy has counted failed requests, `why` reports those
	// as the cause, and gives the panic as their explanation (the field `because` in JSON).
	//
	// If the proxy counts a panic that the health of its hosts does not explain, and draining hosts get requests, the effect is `not_applied`.
	panicMode Code = "panic"
	// Too few hosts are healthy, so some requests go to a lower priority, to degraded hosts or to another member of an
	// aggregate cluster.
	spillover Code = "spillover"
	// Hosts fail their active health check.
	healthCheckFailed Code = "health-check-failed"
	// Outlier detection has ejected hosts.
	ejected Code = "ejected"
	// The assignment's `health_status` keeps requests from hosts.
	healthStatus Code = "health-status"
	// Hosts were removed or replaced by EDS, but stay until they fail a health check.
	pendingRemoval Code = "pending-removal"
	// Hosts refuse connections, time out, reset or answer with 5xx.
	hostFailing Code = "host-failing"
	// Hosts refuse connections, time out, reset or answer with 5xx, but the errors are [too
	// few](diagnosis.md#what-clients-receive), are over, or are hidden from clients by retries. Unlike `host-failing`, this is
	// only a warning.
	hostErrors Code = "host-errors"
	// The hosts of a region, zone or sub-zone fail, while those of the same clusters elsewhere work.
	localityFailing Code = "locality-failing"
	// A circuit breaker refuses requests, or they time out in its queue.
	overflow Code = "overflow"
	// Requests or connections wait for a response that does not come.
	noResponse Code = "no-response"
	// A rate limit refuses requests.
	rateLimited Code = "rate-limited"
	// An authorization filter denies requests, or cannot reach its service.
	accessDenied Code = "access-denied"
	// The overload manager or a limit on connections refuses requests.
	overloaded Code = "overloaded"
	// The certificate of a listener has expired.
	certificateExpired Code = "certificate-expired"
	// Requests fail, and no statistic says why.
	unexplained Code = "unexplained"
	// No host matches `--endpoint`.
	endpointAbsent Code = "endpoint-absent"
	// The host's priority gets no load while a higher one is healthy.
	standbyPriority Code = "standby-priority"
	// A subset leaves hosts out, or has none.
	outsideSubset Code = "subset"
	// Zone-aware routing decides the host's share.
	zoneAware Code = "zone-aware"
	// The weight of its locality decides the host's share.
	localityWeight Code = "locality-weight"
	// The host's share is its part of a hash ring or table.
	hashShare Code = "hash"
	// The host's weight decides its share.
	hostWeight Code = "host-weight"
	// The host gets the same share as its peers.
	evenShare Code = "even-share"
	// The load balancer never picks the host, and no other code says why. For example, the host may be a duplicate of another.
	neverChosen Code = "never-chosen"
	// An access log has requests with one of Envoy's response flags.
	responseFlag Code = "response-flag"
	// An access log has errors that a backend returned.
	backendError Code = "backend-error"
	// The log shows that a host name could not be resolved.
	dnsFailed Code = "dns-failed"
	// The requests in an access log differ from the expected shares by more than sampling error.
	unevenLoad Code = "uneven-load"
)
