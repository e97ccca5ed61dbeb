package kube

import (
	"cmp"
	"fmt"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/diag"
)

// adminSocket is a product that keeps Envoy's admin interface on a Unix socket, which cannot be forwarded.
type adminSocket struct {
	product string
	// save returns the command that saves the configuration and endpoints of a pod's proxy.
	save func(p *pod, context string) string
}

var (
	kumaSocket   = &adminSocket{"Kuma", saveWithKumactl}
	ciliumSocket = &adminSocket{"Cilium", saveWithCiliumAgent}
)

// kumaReadinessPort is the default port of kuma-dp's own readiness server.
const kumaReadinessPort = 9902

// adminSocket returns nil unless the pod's admin interface is known to be on a Unix socket.
func (p *pod) adminSocket() *adminSocket {
	if p.port("envoy-admin") != 0 {
		return nil
	}
	for _, c := range p.containers() {
		// Kuma probes the admin port if there is one.
		probed := c.ReadinessProbe.HTTPGet.Port.IntValue()
		readiness := cmp.Or(portNumber(c.env("KUMA_READINESS_PORT")), kumaReadinessPort)
		switch {
		case c.Name == "cilium-envoy":
			return ciliumSocket
		case c.Name == "kuma-sidecar" && probed == readiness && probed != p.adminPortOf(c):
			return kumaSocket
		}
	}
	return nil
}

func saveWithKumactl(p *pod, _ string) string {
	const format = "kumactl inspect dataplane %s.%s --mesh %s --type config-dump --include-eds >dump.json"
	mesh := "default"
	for _, c := range p.containers() {
		mesh = cmp.Or(c.env("KUMA_DATAPLANE_MESH"), mesh)
	}
	return fmt.Sprintf(format, p.Metadata.Name, p.Metadata.Namespace, mesh)
}

// saveWithCiliumAgent uses the agent on the same node, which shares the socket and has a client for it.
func saveWithCiliumAgent(p *pod, context string) string {
	kubectl := "kubectl -n " + p.Metadata.Namespace
	if context != "" {
		kubectl += " --context " + context
	}
	agent := fmt.Sprintf("%s get pod -l k8s-app=cilium --field-selector spec.nodeName=%s -o name", kubectl, p.Spec.NodeName)
	return fmt.Sprintf("%s exec $(%s) -c cilium-agent -- cilium-dbg envoy admin config >dump.json", kubectl, agent)
}

// explainSockets returns a note for each product among pods that have an adminSocket.
func (c *Cluster) explainSockets(pods []*pod) diag.Notes {
	var notes diag.Notes
	for _, socket := range []*adminSocket{kumaSocket, ciliumSocket} {
		var names []string
		var first *pod
		for _, p := range pods {
			if p.adminSocket() == socket {
				names = append(names, p.Metadata.Name)
				first = cmp.Or(first, p)
			}
		}
		if first != nil {
			const format = "skipped pods whose admin interface %s keeps on a Unix socket: %s; to read %q, pass the file from: %s"
			list := phrase.QuotedList(names, phrase.Few)
			text := fmt.Sprintf(format, socket.product, list, first.Metadata.Name, socket.save(first, c.context))
			notes.Add(diag.Note{Code: "pods-with-admin-socket", Text: text})
		}
	}
	return notes
}
