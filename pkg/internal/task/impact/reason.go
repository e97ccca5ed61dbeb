package impact

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"

	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
)

// The kinds of reasons. A change whose effect is not computed has its field as the kind, and a new warning its rule.
// docs/reference/codes.md is made of these comments.
const (
	// FAIL: more of a route's or cluster's traffic moves to other hosts than `--max-shift` allows.
	//
	// REVIEW: traffic moves, and you have not set `--max-shift`. With `--max-load`, only [some shifts](gate.md#shifts) need review.
	//
	// REVIEW: a new, narrower route takes some requests from another route, and sends them elsewhere. This review is advisory
	// unless the shift is above `--max-shift`.
	//
	// REVIEW: the requests for a subset start or stop falling back to other hosts, and only the old side has routes, as when you
	// compare a proxy with an EDS file. This review is advisory unless the shift is above `--max-shift`.
	//
	// Advisory REVIEW: the shift is within `--max-shift` for idle hosts, but above it with the shares that `least_request` gives
	// [under load](model.md#shares-under-load).
	reasonShift = "shift"
	// FAIL: a host's load grows by a larger factor than `--max-load` allows.
	//
	// Advisory REVIEW: you have not set `--max-load`, and a host's load more than doubles. If the gate also reports a `shift`
	// for that cluster, it mentions the load there instead.
	//
	// Advisory REVIEW: the factor is within `--max-load` for idle hosts, but above it with the shares that `least_request` gives
	// [under load](model.md#shares-under-load).
	reasonLoad = "load"
	// FAIL: more requests are dropped, find no route or healthy endpoint, or get a direct response with an error.
	//
	// FAIL: a filter chain loses all its network or HTTP filters, or a cluster that may be in use is left with neither the type
	// `EDS` nor a `load_assignment`.
	//
	// REVIEW: a fault filter aborts more requests, but that depends on headers, on `max_active_faults`, or on a runtime value that
	// the input does not show.
	//
	// REVIEW: the requests for a route's subset would fail, but a filter may choose another subset. This review is advisory if
	// the routes are not compared, as with `--name`.
	//
	// Advisory REVIEW: the requests for a subset would fail, but the input does not show whether any request selects it.
	//
	// REVIEW: you empty a member of an aggregate cluster, so the other members must take its requests.
	reasonFailures = "failures"
	// FAIL: the change adds an error for which a client rejects the configuration.
	//
	// FAIL: traffic moves to a new cluster whose EDS file is empty, although all old files in that directory had hosts.
	//
	// REVIEW: an error that was already there affects the change.
	reasonRejected = "rejected"
	// FAIL: a listener or filter chain is gone.
	//
	// FAIL: a cluster or route configuration that is still in use is removed or renamed.
	//
	// FAIL: a file that held configuration is now empty, or holds other text. If the gate already fails because a client rejects
	// that file, the kind is `rejected` instead.
	//
	// REVIEW: a cluster or route configuration is removed or renamed, and the input does not show whether it is in use.
	//
	// REVIEW: you remove hosts from a cluster that serves only requests for a subset, and no route in the input leads to it.
	reasonRemoved = "removed"
	// FAIL: a file that the configuration names is gone, or a new path leads to no file.
	//
	// REVIEW: an assignment moves from a file that Envoy loads to one that nothing loads.
	//
	// Advisory REVIEW: a new EDS or RDS file is missing, but so are all the others in its directory, so another program
	// probably generates them.
	reasonMissing = "missing-file"
	// FAIL: a cluster keeps at least one of its addresses but none of its ports, as when every endpoint moves from port 80 to
	// 81. If all the addresses are new too, see `new-host`.
	reasonPort = "port_value"
	// FAIL: more requests reach a cluster with a circuit breaker of 0.
	//
	// REVIEW: a circuit breaker is now 0, but the input shows no requests to its cluster. This review is advisory. If the
	// cluster already existed, lowering its limit also gets an ordinary review of the kind `circuit_breakers`, which `--max-shift`
	// blocks.
	reasonBreaker = "circuit-breaker-zero"
	// REVIEW: a template that needs a renderer changed, or a change touches or depends on a placeholder.
	//
	// Advisory REVIEW: another file, such as `.env`, changes a variable of a template.
	templateFile = "template"
	// REVIEW: an Istio, Gateway API or Ingress object, a Service or a workload changed. Either istiod did not translate it, or
	// its output does not show the effect.
	meshFile = "mesh-object"
	// REVIEW: a changed file contains Envoy's type URLs, but edsctl can compare it only as text.
	xdsFile = "unread-resource"
	// REVIEW: a file that the configuration names changed, such as a Lua script, a certificate or an SDS file. Runtime
	// directories are not read.
	reasonReferenced = "referenced-file"
	// REVIEW: a git submodule changed, and its files are not compared.
	reasonSubmodule = "submodule"
	// REVIEW: configuration moves to another directory, key, ConfigMap or Secret, or pods mount other configuration.
	//
	// Advisory REVIEW: edsctl can no longer tell which key of a ConfigMap or Secret a path means, although the key still
	// exists.
	kindMount = "mount"
	// Advisory REVIEW with `--base`: an assignment has lost the discovery response around it, which an EDS file needs. edsctl
	// found no bootstrap that loads the file.
	reasonLostResponse = "lost-response"
	// REVIEW: a new regular expression may exceed Envoy's limit.
	reasonRegex = "regex-too-large"
	// Advisory REVIEW: a chart, its values or a kustomization changed. Pass `--render` so that the gate can see the effect.
	reasonUnrendered = "unrendered"
	// Advisory REVIEW: a configuration or rendering changed, and one of its versions cannot be parsed.
	reasonUnparsed = "unparsed"
	// Advisory REVIEW: a resource or a file with Envoy's configuration changed, and edsctl cannot compare it.
	//
	// Advisory REVIEW: the old side is a file or a pipe without configuration, as after a failed download.
	reasonUncompared = "not-compared"
	// Advisory REVIEW: the old side cannot be rendered.
	reasonBaseUnrendered = "base-unrendered"
	// Advisory REVIEW: a new host has another port or health-check port than the old hosts, or is the only one with a loopback
	// address. The port is not checked if there are at least three old hosts and each has a different port.
	//
	// Advisory REVIEW: a new host has other socket labels than the old hosts, or moving a host changes them. These labels are
	// the `envoy.transport_socket_match` metadata, which selects settings such as TLS.
	reasonEndpoint = "new-host"
	// Advisory REVIEW: a healthy new host gets less than a tenth of the share of a host that leaves.
	reasonReplacement = "replacement"
	// Advisory REVIEW: Envoy keeps sending requests to a removed host that passes its health checks, or to the old copy of a
	// changed one.
	reasonKept = "removed-host-kept"
	// Advisory REVIEW: only `drop_overloads` changes, which a running Envoy does not apply.
	reasonDropAlone = "drop-overload-alone-not-propagated"
	// Advisory REVIEW: a running Envoy does not apply a change to an existing endpoint.
	reasonBlindSpot = "in-place-update-blind-spots"
	// Advisory REVIEW: requests fail, or a host's load more than doubles, while new hosts await their first health check or
	// begin their slow start.
	//
	// Advisory REVIEW: every host that served requests leaves before the new ones are checked.
	reasonWarmUp = "warm-up"
	// Advisory REVIEW with `--max-load`: a host is no longer marked UNHEALTHY or TIMEOUT.
	reasonUnmarked = "unhealthy-mark"
	// Advisory REVIEW: one change removes or renames a CDS cluster, and edits the route to it inside an LDS listener. Open
	// connections keep the old route, so their requests fail.
	reasonOpenConnections = "open-connections"
	// Advisory REVIEW: a DNS name changes.
	reasonDNSName = "dns-name"
	// Advisory REVIEW: a new host belonged to another cluster before the change.
	reasonTaken = "taken-host"
	// Advisory REVIEW: the only standby priority is gone.
	reasonStandby = "standby"
	// Advisory REVIEW: a host in service is removed or marked as down, so requests that a strict `stateful_session` pins to it fail.
	reasonSessions = "strict-session"
	// Advisory REVIEW: a cluster falls below its `cluster_min_healthy_percentages`, so the proxy fails its own health check.
	reasonNotReady = "not-ready"
	// Advisory REVIEW: traffic starts to reach a cluster with other TLS or protocol settings.
	reasonUpstream = "upstream-settings"
	// Advisory REVIEW: requests that a route refused are forwarded.
	reasonUnblocked = "unblocked"
	// Advisory REVIEW: a new route, filter, tracer, log or stats sink names a cluster that does not exist.
	reasonUnknown = "unknown-cluster"
	// Advisory REVIEW: a new route or TCP proxy leads to a cluster that loses its requests. The subject is the cluster. If a new
	// warning such as `destination-without-hosts` already reports the loss, the kind is the id of that rule instead.
	reasonDeadRoute = "dead-route"
	// Advisory REVIEW: a newly selected subset has no hosts, so its requests fall back to others. The subject is the cluster.
	reasonEmptySubset = "empty-subset"
)

// anyNotComputed accepts every change whose effect is not computed.
const anyNotComputed = "not-computed"

// Level is how serious a reason is. The verdict on a change is the highest level among its reasons.
type Level string

// The levels, from lowest to highest.
const (
	Pass   Level = "pass"
	Review Level = "review" // the change could matter, and edsctl cannot judge it
	Fail   Level = "fail"   // the change is known to do harm
)

// Reason is why a change does not simply pass the gate.
type Reason struct {
	Level    Level  `json:"level"`
	Blocking bool   `json:"blocking"` // the mode of the gate stops the change for it, or for a related reason
	Kind     string `json:"kind"`
	Subject  string `json:"subject"`
	Message  string `json:"message"`
	Check    string `json:"check,omitempty"` // what a reviewer should make sure of
	Accept   string `json:"accept"`          // the argument of --accept that approves it
	File     string `json:"file,omitempty"`
	Line     int    `json:"line,omitempty"`
	InOld    bool   `json:"in_old,omitempty"`
	// Change is set if the reason is that the effect of this change is not computed.
	Change *diff.Change `json:"change,omitempty"`
	// Load is set if the reason is, or includes, the load of a host.
	Load *HostLoad `json:"load,omitempty"`
	// Related are further reasons that the same edit causes. Accept approves them too.
	Related []Reason `json:"related,omitempty"`
	Display Display  `json:"-"`

	alias   string  // for a Subject with an index, a name that stays the same when its neighbours change
	edit    edit    // equal for the reasons of one edit
	cluster string  // the cluster that a reasonUnknown is about
	figure  float64 // the share that fails or moves, or the load factor
	// assignment names the only edited assignment of a route that came with its folder. That name approves the reason too.
	assignment string
	// advisory marks a kind of review that --max-shift alone did not report when it was released. Only Strict stops for it.
	advisory bool
	fromRule bool // it is a finding of validate
}

// newReason returns a reason to fail.
func newReason(kind, subject string, at diff.Change, message string) Reason {
	kind = word(strings.NewReplacer(" ", ".", ":", "_").Replace(kind))
	subject = word(subject)
	return Reason{
		Level: Fail, Kind: kind, Subject: subject, Message: message, Accept: kind + ":" + subject,
		File: at.File, Line: at.Line, InOld: at.InOld,
	}
}

// forReview lowers a reason to a review that still stops a pipeline which has only --max-shift.
func (r Reason) forReview(check string) Reason {
	r.Level = Review
	r.Check = check
	return r
}

// asAdvice lowers a reason to a review that does not stop such a pipeline.
func (r Reason) asAdvice(check string) Reason {
	r.advisory = true
	return r.forReview(check)
}

func (r Reason) causedBy(cause edit) Reason {
	r.edit = cause
	return r
}

func (r Reason) withFigure(figure float64) Reason {
	r.figure = figure
	return r
}

// withAlias makes the alias the subject of the approval. The indexed name still approves the reason.
func (r Reason) withAlias(alias string) Reason {
	r.alias = word(alias)
	kind, _, _ := strings.Cut(r.Accept, ":")
	r.Accept = kind + ":" + r.alias
	return r
}

var needsQuoting = regexp.MustCompile(`[^\pL\pN_./:@+-]`)

// word returns a name in a form that needs no quoting in a shell or in YAML.
func word(name string) string {
	return needsQuoting.ReplaceAllString(strings.NewReplacer(" > ", "/", "[", ".", "]", "").Replace(name), "_")
}

func (r *Result) addReason(reason Reason) { r.reasons = append(r.reasons, reason) }

func (r *Result) fail(kind string, at diff.Change, format string, args ...any) {
	r.addReason(newReason(kind, r.Name, at, fmt.Sprintf(format, args...)))
}

// advise adds an advisory review. check completes the words "check that".
func (r *Result) advise(kind string, at diff.Change, message, check string) {
	r.addReason(newReason(kind, r.Name, at, message).asAdvice(check))
}

// Acceptance approves some reasons in advance.
type Acceptance struct {
	Text    string
	kind    string
	subject *regexp.Regexp
}

// ParseAcceptance parses KIND or KIND:SUBJECT. A * in the subject matches any text.
func ParseAcceptance(text string) (Acceptance, error) {
	kind, subject, limited := strings.Cut(text, ":")
	isValidKind := kind != "" && kind == word(kind)
	lacksSubject := limited && subject == ""
	if !isValidKind || lacksSubject {
		return Acceptance{}, fmt.Errorf("must have the form KIND or KIND:SUBJECT, where KIND is %s, %s, %s, %s, %s, %s or the name of a field",
			reasonShift, reasonFailures, reasonRejected, reasonRemoved, reasonMissing, anyNotComputed)
	}

	parts := grouping.Map(strings.Split(cmp.Or(subject, "*"), "*"), func(part string) string { return regexp.QuoteMeta(word(part)) })
	return Acceptance{text, kind, regexp.MustCompile("^" + strings.Join(parts, ".*") + "$")}, nil
}

// Approves reports whether a reason is accepted. The name of a field also approves the fields inside it.
func (a Acceptance) Approves(r Reason) bool {
	ofField := r.Change != nil && (a.kind == anyNotComputed || strings.Contains("."+r.Kind+".", "."+a.kind+"."))
	if a.kind != r.Kind && !ofField {
		return false
	}

	matchesAlias := r.alias != "" && a.subject.MatchString(r.alias)
	matchesAssignment := r.assignment != "" && a.subject.MatchString(r.assignment)
	return a.subject.MatchString(r.Subject) || matchesAlias || matchesAssignment
}
