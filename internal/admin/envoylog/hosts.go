package envoylog

import (
	"cmp"
	"net"
	"strings"

	"github.com/tidwall/gjson"
)

// addHostEvent reads a record of the health-check or outlier event log, and reports whether it is one.
func (r *reader) addHostEvent(at Place, record gjson.Result) bool {
	event := Event{Cluster: record.Get("cluster_name").Str, Name: record.Get("upstream_url").Str, Status: -1}
	if event.Cluster == "" {
		return false
	}

	r.closeEntry()
	r.entries.Extend(at)
	if event.Name != "" {
		r.addOutlierEvent(at, event, record)
	} else {
		r.addHealthCheckEvent(at, event, record)
	}
	return true
}

func (r *reader) addOutlierEvent(at Place, event Event, record gjson.Result) {
	event.Kind = Ejected
	event.Name = strings.TrimPrefix(event.Name, "tcp://")
	event.Detail = strings.ToLower(record.Get("type").Str)

	if record.Get("action").Str == "UNEJECT" {
		r.addRecovery(at, event.subject())
	} else if record.Get("enforced").Bool() {
		r.addEvent(at, event)
	}
}

func (r *reader) addHealthCheckEvent(at Place, event Event, record gjson.Result) {
	event.Kind = CheckFailed
	event.Name = record.Get("host.pipe.path").Str
	if socket := record.Get("host.socket_address"); socket.Exists() {
		event.Name = net.JoinHostPort(socket.Get("address").Str, socket.Get("port_value").String())
	}
	if record.Get("add_healthy_event.first_check").Bool() || record.Get("health_check_failure_event.first_check").Bool() {
		r.healthChecked[strings.Clone(event.Cluster)] = false
	}

	failure := record.Get("eject_unhealthy_event")
	if !failure.Exists() {
		failure = record.Get("health_check_failure_event")
	}
	switch {
	case failure.Exists():
		event.Detail = strings.ToLower(cmp.Or(failure.Get("failure_type").Str, "ACTIVE"))
		event.Status = cmp.Or(int(failure.Get("http_status_code").Int()), -1)
		r.addEvent(at, event)
	case record.Get("add_healthy_event").Exists(), record.Get("successful_health_check_event").Exists():
		r.addRecovery(at, event.subject())
	}
}

// concludeHealthChecks finds the clusters that have a host whose last logged check passed.
func (r *reader) concludeHealthChecks() {
	failing := map[subject]bool{}
	for _, e := range r.ownEvents {
		if e.Kind == CheckFailed && e.Recovered.Line == 0 {
			failing[e.subject()] = true
		}
	}
	for s := range r.recoveries {
		if _, logged := r.healthChecked[s.of]; logged && s.kind == CheckFailed && !failing[s] {
			r.healthChecked[s.of] = true
		}
	}
	for cluster, passes := range r.healthChecked {
		passesElsewhere, known := r.HealthChecked[cluster]
		r.HealthChecked[cluster] = passes && (passesElsewhere || !known)
	}
}
