//go:build e2e && ingress && linux

package e2e

import (
	"regexp"
	"strings"
	"testing"
)

// ingressOutcome is what clients and the user see of a fault.
type ingressOutcome struct {
	response string // that some requests get
	names    string // a part of the first cause's fix
	shows    string // a pattern for the output of the command in that fix
}

// routeFaults each have a host of their own, so that all exist at once and none may hide another.
var routeFaults = []struct {
	site                  ingressSite
	contour, envoyGateway ingressOutcome
}{
	{
		ingressSite{name: "unready", rules: toService("unready")},
		ingressOutcome{"503", "Service shop/unready", "app=unready"}, ingressOutcome{"503", "HTTPRoute shop/unready", "unready-. +0/1"},
	},
	{
		ingressSite{name: "no-pods", rules: toService("empty")},
		ingressOutcome{"503", "Service shop/empty", "app=empty"}, ingressOutcome{"503", "HTTPRoute shop/no-pods", "endpoints.*shop/empty"},
	},
	{
		ingressSite{name: "wrong-port", rules: []ingressRule{{backends: "{name: web, port: 81}"}}},
		ingressOutcome{"503", "HTTPProxy shop/wrong-port", `port "81"`}, ingressOutcome{"500", "HTTPRoute shop/wrong-port", "PortNotFound"},
	},
	{
		ingressSite{name: "typo", rules: toService("wbe")},
		ingressOutcome{"503", "HTTPProxy shop/typo", `"shop/wbe" not found`}, ingressOutcome{"500", "HTTPRoute shop/typo", "shop/wbe not found"},
	},
	{
		ingressSite{name: "target-port", rules: toService("misdirected")},
		ingressOutcome{"503", "3001, the targetPort of Service shop/misdirected", "misdirected-0"},
		ingressOutcome{"503", "3001, the targetPort of the Service behind HTTPRoute shop/target-port", "misdirected-0"},
	},
	{
		ingressSite{name: "empty-side", rules: withTenthTo("empty")},
		ingressOutcome{"503", "Service shop/empty", "app=empty"}, ingressOutcome{"503", "HTTPRoute shop/empty-side", "endpoints.*shop/empty"},
	},
	{
		ingressSite{name: "missing-side", rules: withTenthTo("wbe")},
		ingressOutcome{response: "192.0.2.14:3000"}, // Contour gives all requests to the other side
		ingressOutcome{"500", "HTTPRoute shop/missing-side", "shop/wbe not found"},
	},
	{
		ingressSite{name: "dead-pod", rules: toService("ailing")},
		ingressOutcome{"503", "Service shop/ailing", "ailing-3"}, ingressOutcome{"503", "HTTPRoute shop/dead-pod", "ailing-3"},
	},
	{
		ingressSite{name: "invalid", rules: toService("web"), invalid: true},
		ingressOutcome{"404", "HTTPProxy", "must start with /"}, ingressOutcome{"404", "HTTPRoute", "NoMatchingParent"},
	},
}

func (in *ingress) outcome(ofContour, ofEnvoyGateway ingressOutcome) ingressOutcome {
	if in.preset == contour.preset {
		return ofContour
	}
	return ofEnvoyGateway
}

func (in *ingress) testRouteFaults(t *testing.T) {
	in.addService(t, "unready", 3000, podIsNotReady, podIsNotReady)
	in.addService(t, "empty", 3000)
	in.addService(t, "misdirected", 3001, podServes)
	in.addService(t, "ailing", 3000, podServes, podServes, podServes, podIsDead)
	for _, fault := range routeFaults {
		in.addSite(t, fault.site)
	}
	eventually(t, "the last backend", func() bool {
		return strings.Contains(in.ask(t, "simulate PROXY1 --route http://dead-pod.example.com/ -o json").stdout, "192.0.2.24")
	})
	for _, fault := range routeFaults {
		t.Run(fault.site.name, func(t *testing.T) {
			want, url := in.outcome(fault.contour, fault.envoyGateway), "http://"+fault.site.name+".example.com/"
			in.awaitResponse(t, url, want.response)
			if question := "PROXIES --observe 0 --route " + url; want.names == "" {
				in.ask(t, "why "+question).want(t, 0, "kubectl describe httpproxy")
			} else {
				in.wantFix(t, question, want)
			}
		})
	}
	t.Run("all faults", func(t *testing.T) {
		objects := []string{in.routeKind + " shop/typo", in.routeKind + " shop/wrong-port"}
		in.ask(t, "validate SERVER").want(t, 1, append(objects, "route-backend-unusable")...)
		in.ask(t, "why SERVER").want(t, 1, objects...)
		in.ask(t, "why PROXIES --observe 0 --show-all").want(t, 1, objects...)
		in.ask(t, "status PROXIES --against k8s://shop").want(t, 0, "2 in sync")
	})
}

// wantFix checks that every fix has a kubectl command, and that the first leads to the fault.
func (in *ingress) wantFix(t *testing.T, question string, want ingressOutcome) {
	t.Helper()
	report := askWhy(t, in.args("admin", in.expand(question))...)
	if report.code != 1 {
		t.Fatalf("exit code %d, want 1:\n%s%s", report.code, report.stdout, report.stderr)
	}
	for i, c := range report.Causes {
		t.Logf("%s: %s\nfix: %s", c.Effect, c.Message, c.Fix)
		_, command, found := strings.Cut(c.Fix, ": kubectl ")
		command, _, _ = strings.Cut(command, ";")
		switch {
		case !found:
			t.Error("the fix has no kubectl command")
		case i > 0:
		case !strings.Contains(c.Fix, want.names):
			t.Errorf("the fix does not name %q", want.names)
		default:
			if output := in.sh(t, "kubectl "+command); !regexp.MustCompile(want.shows).MatchString(output) {
				t.Errorf("its command does not show %q:\n%s", want.shows, output)
			}
		}
	}
}

func (in *ingress) testDeletedSecret(t *testing.T) {
	const url = "https://secure.example.com/"
	in.sh(t, "kubectl -n shop delete secret tls")
	in.awaitResponse(t, url, "closed")
	in.wantFix(t, "PROXIES --observe 0 --route "+url,
		in.outcome(ingressOutcome{names: "HTTPProxy shop/secure", shows: "Secret not found"}, ingressOutcome{names: "Gateway shop/edge", shows: "shop/tls does not exist"}))
}

func (in *ingress) testControllerDown(t *testing.T) {
	const url, oldPod = "http://paths.example.com/", "192.0.2.14:3000"
	in.controller.stop()
	in.deletePod(t, "pair-0")
	newPod := in.addBackend(t, "pair-2", "pair", podServes)
	eventually(t, "the new pod", func() bool {
		return strings.Contains(in.get(t, "/apis/discovery.k8s.io/v1/namespaces/shop/endpointslices"), `"pair-2"`)
	})
	in.awaitResponse(t, url, oldPod)
	status := in.ask(t, "status PROXIES --against k8s://shop")
	status.want(t, 1, oldPod, newPod)
	if n := strings.Count(status.stdout, newPod); n > 2 { // a weighted route has another share
		t.Errorf("the same difference is listed %d times", n)
	}
	in.wantFix(t, "PROXIES --observe 0 --route "+url, ingressOutcome{names: "pods of " + in.name, shows: "controller"})
	if in.preset == contour.preset { // a new proxy gets no admin listener
		in.addWorkloadPod(t, in.workload, "proxy-3", "203.0.113.3")
		in.ask(t, "why PROXY3").want(t, 3, "kubectl -n projectcontour get pods")
	}
}
