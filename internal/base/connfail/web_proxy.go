package connfail

import (
	"fmt"
	"net/http"
	"net/url"
	"os"
	"strings"
)

// TunnelRefused starts the error for a CONNECT request that a web proxy refuses. These are gRPC's words.
const TunnelRefused = "failed to do connect handshake"

// WebProxy returns the web proxy that the environment puts in front of a target for http or https, or nil.
func WebProxy(scheme, target string) *url.URL {
	if target == "" || strings.HasPrefix(target, "unix:") {
		return nil
	}
	proxy, _ := http.ProxyFromEnvironment(&http.Request{URL: urlOf(scheme, target)}) // an error fails the request too
	return proxy
}

func urlOf(scheme, target string) *url.URL {
	return &url.URL{Scheme: scheme, Host: target[strings.LastIndexByte(target, '/')+1:]}
}

// ExplainWebProxy returns the cause and the remedy if the environment puts a web proxy in front of a target, and the failure may
// be that proxy's. Otherwise both are empty.
func (f Failure) ExplainWebProxy(target string) (cause, hint string) {
	u := urlOf("https", target)
	if f.REST && f.Plaintext { // gRPC uses HTTPS_PROXY even without TLS
		u.Scheme = "http"
	}
	proxy := WebProxy(u.Scheme, target)
	if proxy == nil {
		return "", ""
	}

	tunnelNeedsLogin := f.has(TunnelRefused) && f.has(" 407 ")
	switch {
	case f.HTTP == http.StatusProxyAuthRequired || tunnelNeedsLogin:
		cause = "%s requires a valid user and password"
	case f.has(TunnelRefused):
		cause = "%s did not open a connection to this address"
	case f.HTTP == http.StatusForbidden || f.HTTP >= http.StatusInternalServerError:
		cause = "this reply may come from %s"
	case f.Text == NoAnswer || f.has(InDial+": "+NoAnswer):
		cause = "no answer through %s"
	case f.has("proxyconnect ", InDial, "Error while dialing", "name resolver error", "produced zero addresses"):
		cause = "cannot connect to %s"
	default:
		return "", ""
	}

	variable := strings.ToUpper(u.Scheme) + "_PROXY"
	if os.Getenv(variable) == "" {
		variable = strings.ToLower(variable)
	}
	name := fmt.Sprintf("the web proxy %s in %s", proxy.Host, variable)
	return fmt.Sprintf(cause, name), fmt.Sprintf("to connect directly, add %s to NO_PROXY", u.Hostname())
}
