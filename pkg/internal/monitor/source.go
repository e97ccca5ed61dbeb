package monitor

import (
	"regexp"
	"slices"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
)

// Scheme is the kind of a live source.
type Scheme string

// The schemes.
const (
	XDS   Scheme = "xds://"   // a management server
	Admin Scheme = "admin://" // the admin interface of an Envoy
	CSDS  Scheme = "csds://"  // the client status service of a gRPC process
)

// Source is a command-line argument that names a running process instead of a file.
type Source struct {
	Scheme  Scheme
	Address string   // HOST:PORT, unix:PATH or, for Admin, a URL; empty if a bootstrap names the server
	Names   []string // empty for all assignments
}

var (
	// kubectlProxy matches HOST:PORT and the path under which the Kubernetes API server proxies a pod or service.
	kubectlProxy = regexp.MustCompile(`^([^/]+/api/v1/namespaces/[^/]+/(?:pods|services)/[^/]+/proxy)(?:/(.*))?$`)
	// unixSocket matches a socket followed by names. Both may contain slashes, so the extension separates them.
	unixSocket = regexp.MustCompile(`^(unix:.*?\.sock(?:et)?)/(.*)$`)
)

// ParseSource parses SCHEME://ADDRESS[/NAME[,NAME...]], or an http or https URL of an admin interface. It returns false
// for any other argument.
func ParseSource(arg string) (Source, bool) {
	if strings.HasPrefix(arg, "http://") || strings.HasPrefix(arg, "https://") {
		return Source{Scheme: Admin, Address: arg}, true
	}
	for _, scheme := range []Scheme{XDS, Admin, CSDS} {
		rest, ok := strings.CutPrefix(arg, string(scheme))
		if !ok {
			continue
		}
		address, names, _ := strings.Cut(rest, "/")
		if m := kubectlProxy.FindStringSubmatch(rest); m != nil && scheme == Admin {
			address, names = "http://"+m[1], m[2]
		} else if m := unixSocket.FindStringSubmatch(rest); m != nil {
			address, names = m[1], m[2]
		} else if address == "unix:" {
			address, names = rest, ""
		}
		s := Source{Scheme: scheme, Address: address}
		for name := range strings.SplitSeq(names, ",") {
			if name != "" && !slices.Contains(s.Names, name) {
				s.Names = append(s.Names, name)
			}
		}
		return s, true
	}
	return Source{}, false
}

// IsKuma reports whether a node belongs to Kuma, judging by the value of --as or by the metadata that kuma-dp sets. Kuma
// allows one stream per node id, so connecting as a live proxy can lock that proxy out.
func IsKuma(preset string, node *corev3.Node) bool {
	for key := range node.GetMetadata().GetFields() {
		if strings.HasPrefix(key, "dataplane.") {
			return true
		}
	}
	return preset == "kuma"
}
