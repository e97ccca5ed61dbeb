package source

import (
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/outcome"
	"github.com/edsctl/edsctl/internal/live/xds"
)

// agentAdvice names the sources that can be read in place of istio-agent's socket.
const agentAdvice = "read Envoy's admin port (admin://127.0.0.1:15000), or give istiod's own address together with --bootstrap"

// ErrTargetsOnAgent is returned instead of following gRPC targets through istio-agent. The pod's client takes the socket back at
// once, between the requests that a target needs, and the target would then seem to have no endpoints.
var ErrTargetsOnAgent error = outcome.ArgumentError{Err: hint.Errorf("gRPC targets cannot be read through istio-agent, which serves one client at a time; %s", agentAdvice)}

// ErrAgentLockout is returned instead of opening a stream to istio-agent.
var ErrAgentLockout error = outcome.ArgumentError{Err: hint.With(
	hint.Errorf("istio-agent serves one client at a time, so reading its socket disconnects the pod's proxy; pass --allow-lockout to do it anyway"),
	agentAdvice,
)}

// IsIstioAgent reports whether the server is the socket of istio-agent. Each stream to it disconnects the pod's proxy.
func IsIstioAgent(o xds.Options) bool {
	socket, isSocket := strings.CutPrefix(o.Dial.Target, "unix:")
	if !isSocket {
		return false
	}

	spellings := []string{path.Join("/", socket), realPath(socket)}
	isIn := func(dir string) bool {
		return slices.ContainsFunc(spellings, func(s string) bool { return strings.HasSuffix(s, path.Join("/", dir, "XDS")) })
	}
	config := o.Node.GetMetadata().GetFields()["PROXY_CONFIG"].GetStructValue()
	configPath := config.GetFields()["configPath"].GetStringValue()
	return isIn("etc/istio/proxy") || configPath != "" && isIn(configPath)
}

// realPath returns an absolute path without symbolic links, or "" if the file cannot be reached.
func realPath(name string) string {
	absolute, err := filepath.Abs(name)
	if err != nil {
		return ""
	}
	resolved, _ := filepath.EvalSymlinks(absolute) // empty after an error
	return filepath.ToSlash(resolved)
}

// checkAgentStream returns the error that ends a watch whose stream istio-agent has closed. If the watch reconnected, it and
// the pod's proxy would disconnect each other for as long as it runs.
func (s *Server) checkAgentStream(ev *xds.Event) error {
	if ev.Kind != xds.Closed || !IsIstioAgent(s.Options) {
		return nil
	}
	if !s.WasAsked() || isUnimplemented(ev.Err) { // the proxy was not disturbed
		return nil
	}

	reason := ""
	if ev.Err != nil {
		reason = fmt.Sprintf(" (%s)", ev.Err) // only as text, because the search would retry a StreamError
	}
	const format = "%s: istio-agent closed the stream%s, and a new one would disconnect the pod's proxy again"
	return hint.With(fmt.Errorf(format, s.Dial.Target, reason), agentAdvice)
}
