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
	// FAIL if more than `--max-shift` of a route's or cluster's traffic moves. REVIEW without that flag, or if a new,
	// narrower route sends some requests of another route elsewhere. Advisory REVIEW if only the shares under load
	// exceed the limit. REVIEW if a subset that only the old side routes to starts or stops falling back.
	reasonShift = "shift"
	// FAIL if a host's load factor is above `--max-load`. Without that flag, an advisory REVIEW if it is above 2 and no
	// shift is reported. Advisory REVIEW if only the shares under load exceed the limit.
	reasonLoad = "load"
	// FAIL: more requests are dropped, find no route or healthy endpoint, or get a direct response with an error.
	// REVIEW if that depends on which subset they select, and the input does not show it.
	// Also REVIEW for a failover.
	reasonFailures = "failures"
	// FAIL if a client newly rejects the configuration, or traffic moves to a new cluster whose EDS file should not be empty.
	// REVIEW if an old error affects the change.
	reasonRejected = "rejected"
	// FAIL if a listener or filter chain is gone, or a cluster or route configuration that is still in use is removed or renamed.
	// REVIEW if the input does not show whether it is in use. FAIL also if a file that held configuration is now empty or holds other text.
	reasonRemoved = "removed"
	// FAIL: a referenced file is gone. Advisory REVIEW if a new one seems generated.
	reasonMissing = "missing-file"
	// FAIL: a cluster keeps hosts, but every endpoint gets another port.
	reasonPort = "port_value"
	// FAIL: more requests meet a circuit breaker of 0. Advisory REVIEW if the input shows no requests to the cluster.
	reasonBreaker = "circuit-breaker-zero"
	// REVIEW: a template that needs a renderer changed, or a change touches or depends on a placeholder. Advisory
	// REVIEW if another file changes one of its variables.
	templateFile = "template"
	// REVIEW: an Istio, Gateway API or Ingress object, a Service or a workload changed, and no translation shows the effect.
	meshFile = "mesh-object"
	// REVIEW: another file with Envoy's type URLs changed, and was compared only as text.
	xdsFile = "unread-resource"
	// REVIEW: a file that the configuration names changed, such as a Lua script, a certificate or an SDS file. Runtime
	// directories are not read.
	reasonReferenced = "referenced-file"
	// REVIEW: a git submodule changed, and its files are not compared.
	reasonSubmodule = "submodule"
	// REVIEW: configuration moves to another directory, key, ConfigMap or Secret, or pods mount other configuration.
	// Advisory REVIEW if a path is no longer followed, although its key still exists.
	kindMount = "mount"
	// Advisory REVIEW with `--base`: an assignment is no longer in a discovery response, and no bootstrap is known to load it.
	reasonLostResponse = "lost-response"
	// REVIEW: a new regular expression may exceed Envoy's limit.
	reasonRegex = "regex-too-large"
	// Advisory REVIEW: a change to a chart, its values or a kustomization shows only in a rendering, and there is none.
	reasonUnrendered = "unrendered"
	// Advisory REVIEW: a configuration or rendering changed, and one of its versions cannot be parsed.
	reasonUnparsed = "unparsed"
	// Advisory REVIEW: a resource or a file with Envoy's configuration changed, and edsctl cannot compare it. Also if the
	// old side is a file or a pipe without configuration.
	reasonUncompared = "not-compared"
	// Advisory REVIEW: the old side cannot be rendered.
	reasonBaseUnrendered = "base-unrendered"
	// Advisory REVIEW: a new host's port, health-check port or transport label differs from the old hosts', or only it has
	// a loopback address. The port does not count if three or more old hosts all have different ones. Also if a move
	// changes the transport label of a host.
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
	// begin their slow start. Also if every host that served leaves before the new ones are checked.
	reasonWarmUp = "warm-up"
	// Advisory REVIEW with `--max-load`: a host is no longer marked UNHEALTHY or TIMEOUT.
	reasonUnmarked = "unhealthy-mark"
	// Advisory REVIEW: a CDS cluster is removed or renamed together with a route to it inside an LDS listener, whose open
	// connections keep the old routes.
	reasonOpenConnections = "open-connections"
	// Advisory REVIEW: a DNS name changes.
	reasonDNSName = "dns-name"
	// Advisory REVIEW: a host comes from another cluster.
	reasonTaken = "taken-host"
	// Advisory REVIEW: the only standby priority is gone.
	reasonStandby = "standby"
	// Advisory REVIEW: a host in service is removed or marked as down, so requests that a strict `stateful_session` pins to it fail.
	reasonSessions = "strict-session"
	// Advisory REVIEW: traffic starts to reach a cluster with other TLS or protocol settings.
	reasonUpstream = "upstream-settings"
	// Advisory REVIEW: requests that a route refused are forwarded.
	reasonUnblocked = "unblocked"
	// Advisory REVIEW: a new route, filter, tracer, log or stats sink names a cluster that does not exist.
	reasonUnknown = "unknown-cluster"
	// Advisory REVIEW: a new route or TCP proxy leads to a cluster that loses its requests. The subject is the cluster.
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
