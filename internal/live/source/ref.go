package source

import (
	"os"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/controlplane"
	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/live/xds"
)

// Scheme is the kind of a live source.
type Scheme string

// The schemes.
const (
	XDS   Scheme = "xds://"   // a management server
	Admin Scheme = "admin://" // the admin interface of an Envoy
	CSDS  Scheme = "csds://"  // the client status service of a gRPC process

	Kubernetes Scheme = "k8s://" // pods or objects in a cluster; package kube parses the rest
)

// Ref is a command-line argument that names running processes instead of a file.
type Ref struct {
	Arg     string // as given
	Scheme  Scheme
	Address string   // HOST:PORT, unix:PATH or a URL; empty if a bootstrap names the server
	Names   []string // empty for all assignments
	Bare    bool     // Arg has no scheme
}

var (
	// kubectlProxy matches HOST:PORT and the path under which the Kubernetes API server proxies a pod or service.
	kubectlProxy = lazy.Regexp(`^([^/]+/api/v1/namespaces/[^/]+/(?:pods|services)/[^/]+/proxy)(?:/(.*))?$`)
	// kubernetesPort matches k8s://NAMESPACE/KIND/NAME:PORT, followed by names.
	kubernetesPort = lazy.Regexp(`^(k8s://[^/?]+/[a-z]+/([^/?]+:\d+))(?:/(.*))?$`)
	// unixSocket matches a socket followed by names. Both may contain slashes, so the extension separates them.
	unixSocket = lazy.Regexp(`^(unix:.*?\.sock(?:et)?)/(.*)$`)
	// hostPortOrSocket is stricter than bareAddress, because many names of assignments end in a port.
	hostPortOrSocket = lazy.Regexp(`^(unix:.+|([\w.-]+|\[[\w:.%]+\]):\d{1,5})$`)
	bareAddress      = lazy.Regexp(`^(unix:.+|[^/\\]+:\d+)$`)
)

// Parse parses SCHEME://ADDRESS[/NAME[,NAME...]], or an http or https URL of an admin interface or a REST server. It
// returns false for any other argument.
func Parse(arg string) (Ref, bool) {
	if _, _, isREST := ParseRESTURL(arg); isREST {
		return Ref{Arg: arg, Scheme: XDS, Address: WithoutQuery(arg)}, true
	}
	if isHTTP(arg) {
		return Ref{Arg: arg, Scheme: Admin, Address: arg}, true
	}
	if m := kubernetesPort().FindStringSubmatch(arg); m != nil && controlplane.IsServer(m[2]) {
		return Ref{Arg: arg, Scheme: XDS, Address: m[1], Names: SplitNames(m[3])}, true
	}
	if IsKubernetes(arg) {
		return Ref{Arg: arg, Scheme: Kubernetes, Address: arg}, true
	}
	for _, scheme := range []Scheme{XDS, Admin, CSDS} {
		rest, ok := strings.CutPrefix(arg, string(scheme))
		if !ok {
			continue
		}
		if xds.HasUserInfo(arg) { // which is refused later; a slash in the password must not begin the names
			return Ref{Arg: arg, Scheme: scheme, Address: rest}, true
		}
		address, names := cutNames(rest)
		if m := kubectlProxy().FindStringSubmatch(rest); m != nil && scheme == Admin {
			address, names = "http://"+m[1], m[2]
		}
		return Ref{Arg: arg, Scheme: scheme, Address: address, Names: SplitNames(names)}, true
	}
	return Ref{}, false
}

// ParseBare parses HOST:PORT[/NAME[,NAME...]], or unix:PATH likewise. The result has no scheme.
func ParseBare(arg string) (Ref, bool) {
	address, names := cutNames(arg)
	return Ref{Arg: arg, Address: address, Names: SplitNames(names), Bare: true}, hostPortOrSocket().MatchString(address)
}

// IsLoopback reports whether the address is HOST:PORT on this machine.
func (r Ref) IsLoopback() bool { return isLoopback(r.Address) }

func cutNames(s string) (address, names string) {
	if m := unixSocket().FindStringSubmatch(s); m != nil {
		return m[1], m[2]
	}
	if strings.HasPrefix(s, "unix:") {
		return s, ""
	}
	address, names, _ = strings.Cut(s, "/")
	return address, names
}

// SplitNames returns the distinct names in a comma-separated list.
func SplitNames(list string) []string {
	var names []string
	for name := range strings.SplitSeq(list, ",") {
		if name != "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// IsControlPlane reports whether an argument names a management server.
func IsControlPlane(arg string) bool {
	ref, _ := Parse(arg)
	return ref.Scheme == XDS
}

// IsKubernetes reports whether an argument or an address begins with k8s://.
func IsKubernetes(arg string) bool { return strings.HasPrefix(arg, string(Kubernetes)) }

// IsBareAddress reports whether an argument is HOST:PORT or unix:PATH, perhaps followed by names, and is not the path of a file.
func IsBareAddress(arg string) bool {
	address, _ := cutNames(arg)
	return bareAddress().MatchString(address) && !exists(address) && !exists(arg)
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// WithoutNames returns an argument without the names at the end of its path.
func WithoutNames(arg string, names []string) string {
	path, _, _ := strings.Cut(arg, "?")
	return strings.TrimSuffix(path, "/"+strings.Join(names, ",")) + arg[len(path):]
}

// SchemeHints says how to turn a bare address into a source.
func SchemeHints(address string) []string {
	address = RedactURL(address)
	return []string{
		"for the admin interface of an Envoy, write " + string(Admin) + address,
		"for a control plane, write " + string(XDS) + address,
	}
}

// IsHTTP reports whether the argument is an http or https URL.
func (r Ref) IsHTTP() bool { return isHTTP(r.Arg) }

// asksForObjects reports whether a k8s:// argument has the parameter "objects".
func (r Ref) asksForObjects() bool {
	_, query, _ := strings.Cut(r.Address, "?")
	return r.Scheme == Kubernetes && slices.Contains(strings.Split(query, "&"), "objects")
}

func isHTTP(s string) bool {
	return strings.HasPrefix(s, "http://") || strings.HasPrefix(s, "https://")
}

// RedactURL hides a password in a URL that is not accepted, or in a HOST:PORT that looks like one.
func RedactURL(s string) string {
	scheme, rest, ok := strings.Cut(s, "://")
	if ok {
		scheme += "://"
	} else {
		scheme, rest = "", s
	}
	if at := strings.LastIndex(rest, "@"); at >= 0 && rest[:at] != "unix:" { // unix:@NAME is an abstract socket
		s = scheme + "***@" + rest[at+1:]
	}
	return WithoutQuery(s)
}

// WithoutQuery removes the query from an HTTP URL. It may hold a token that reports would repeat.
func WithoutQuery(arg string) string {
	if !isHTTP(arg) {
		return arg
	}

	start := 0
	if xds.HasUserInfo(arg) { // the start of a password would be left, and would pass for a port
		start = strings.LastIndex(arg, "@")
	}
	rest, _, _ := strings.Cut(arg[start:], "?")
	return arg[:start] + rest
}
