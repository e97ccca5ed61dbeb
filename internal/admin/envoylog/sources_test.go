package envoylog

import (
	"fmt"
	"strings"
	"testing"
)

func TestSources(t *testing.T) {
	t.Parallel()
	const failed, started = warn + "error initializing config 'a.yaml': bad", info + "starting main dispatch loop"
	for want, format := range map[string]string{
		"web-1":           "%s\u00a0 | %s",
		"web-1/envoy":     "[pod/%s/envoy] %s",
		"web-1 envoy":     "Jan  5 10:00:00 %s envoy[12]: %s",
		"web-1 gateway":   "2026-01-05T10:00:00+0000 %s gateway[12]: %s",
		"web-1 sidecar":   "%s sidecar %s",
		"web-1.log":       "==> %s.log <==\n%s",
		"web-1/fluent":    `{"kubernetes":{"pod_name":%q,"container_name":"fluent","labels":{"pod":"x"}},"log":%q}`,
		"web-1/google":    `{"resource":{"labels":{"pod_name":%q,"container_name":"google"}},"textPayload":%q}`,
		"ecs/web-1":       `{"logStreamName":"ecs/%s","message":%q}`,
		"web-1.service":   `{"_SYSTEMD_UNIT":"%s.service","MESSAGE":%q}`,
		"web-1/from-loki": `{"data":{"resultType":"streams","result":[{"stream":{"pod":%q,"container":"from-loki"},"values":[["1767607200000000000",%q]]}]}}`,
	} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			for starter, recovers := range map[string]bool{"web-1": true, "web-2": false} {
				log, err := Read(strings.NewReader(fmt.Sprintf(format+"\n"+format+"\n", "web-1", failed, starter, started)))
				if err != nil || log == nil || len(log.Events) != 1 {
					t.Fatalf("got %+v and the error %v, want one event", log, err)
				}
				e := log.Events[0]
				if (e.Recovered.Line > 0) != recovers || (e.Source == want) == recovers {
					t.Errorf("after %s has started, got the source %q and a recovery on line %d", starter, e.Source, e.Recovered.Line)
				}
			}
		})
	}
}

func TestLineThatLooksLabelled(t *testing.T) {
	t.Parallel()
	log, err := Read(strings.NewReader(warn + "Caught Abort\ntotal | 3\n" + info + "starting main dispatch loop\n"))
	if err != nil || len(log.Events) != 1 || log.Events[0].Recovered.Line != 3 || log.Events[0].Source != "" {
		t.Errorf("got %+v and the error %v, want one crash that is over", log, err)
	}
}

func TestInterleavedEntries(t *testing.T) {
	t.Parallel()
	text := "a | " + warn + rejectedAs + "first\nb | " + info + "other\na | second\n"
	log, err := Read(strings.NewReader(text))
	if err != nil || len(log.Events) != 1 || log.Unread.Count > 0 {
		t.Errorf("got %+v and the error %v, want one event of two lines", log, err)
	}
}

func TestGRPCStatuses(t *testing.T) {
	t.Parallel()
	for fields, want := range map[string]string{
		`"grpc_status":"Unavailable"`:                   "UNAVAILABLE",
		`"grpcStatus":"DEADLINE_EXCEEDED"`:              "DEADLINE_EXCEEDED",
		`"grpc_status_number":13`:                       "INTERNAL",
		`"grpc_status":"Unknown","protocol":"HTTP/2"`:   "UNKNOWN",
		`"grpc_status":"Unknown","protocol":"HTTP/1.1"`: "OK",
		`"grpc_status":null`:                            "OK",
		`"grpc_status":"InvalidCode"`:                   "OK",
	} {
		log, err := Read(strings.NewReader(`{"response_code":200,"response_flags":"-",` + fields + "}"))
		if err != nil || log.Requests[0].GRPC.String() != want {
			t.Errorf("%s: got %+v and the error %v, want %s", fields, log.Requests[0], err, want)
		}
	}
}
