package route

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/pkg/diag"
)

func TestParseRequest(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]Request{
		"a.example":                   {Host: "a.example", Path: "/"},
		"HTTPS://a.example:8443/x#y":  {Scheme: "https", Host: "a.example:8443", Path: "/x", hadFragment: true},
		"http://[::1]?q=1":            {Scheme: "http", Host: "[::1]", Path: "/?q=1"},
		"a.example/go?to=http://b/%2": {Host: "a.example", Path: "/go?to=http://b/%2"},
	} {
		want.Method = "GET"
		if got, err := ParseRequest(text); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %+v, %v; want %+v", text, got, err, want)
		}
	}
	for text, want := range map[string]string{
		"ftp://a": "unsupported scheme", "http:///x": "the host is missing", "u:p@a": "credentials", "a b": "not a valid host",
		"a/b c": "percent-encode", "a/\x7f": "percent-encode",
	} {
		if _, err := ParseRequest(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got the error %v, want one with %q", text, err, want)
		}
	}
}

func TestParseHeader(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"X-A=b=c": "[x-a b=c]", "X-A: b ": "[x-a b]", "a=": "[a ]",
		"a": "must have the form", ":path=/": "--route", "Host=a": "--route", "=b": "name is not valid", "a=\x00": "control character",
	} {
		h, err := ParseHeader(text)
		if got := fmt.Sprint(h, err); !strings.Contains(got, want) {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
}

func TestPathAndHostAsRoutesSeeThem(t *testing.T) {
	t.Parallel()
	const normalize = "normalize_path: true"
	for _, c := range []struct{ manager, request, want string }{
		{"", "h/a/../b?q", "h/a/../b?q"},
		{normalize, "h/a/./b/../c?q=/../", "h/a/c?q=/../"},
		{normalize, "h/a/b/..", "h/a/"},
		{normalize, "h/a/.", "h/a/"},
		{normalize, "h/../a", "h/a"},
		{normalize, "h/a//b", "h/a//b"},
		{normalize, `h/a\b`, "h/a/b"},
		{normalize, "h/%41%2F%20", "h/A%2F%20"},
		{"merge_slashes: true", "h/a///b", "h/a/b"},
		{"path_with_escaped_slashes_action: UNESCAPE_AND_FORWARD", "h/a%2Fb", "h/a/b"},
		{"strip_matching_host_port: true", "h:8080/", "h/"},
		{"strip_matching_host_port: true", "h:80/", "h:80/"},
		{"strip_any_host_port: true", "[::1]:80/", "[::1]/"},
		{"strip_any_host_port: true", "[::1]/", "[::1]/"},
	} {
		r := tableOf(t, listenerAt("in", 8080, "", "{"+httpFilters(c.manager)+"}")).chains[0].receive(parse(t, c.request), diag.Envoy)
		host, _ := r.header(":authority")
		if path, _ := r.header(":path"); host+path != c.want {
			t.Errorf("%s with {%s}: got %s, want %s", c.request, c.manager, host+path, c.want)
		}
	}
}

func TestRequireTLS(t *testing.T) {
	t.Parallel()
	const edge, forwarded = "use_remote_address: true", "h x-forwarded-proto=https"
	for _, c := range []struct{ mode, manager, request, want string }{
		{"NONE", "", "h", "a=100"},
		{"ALL", "", "h", "local=100"},
		{"ALL", "", forwarded, "a=100"},
		{"ALL", edge, forwarded, "local=100"},
		{"ALL", edge + ", xff_num_trusted_hops: 1", forwarded, "a=100"},
		{"EXTERNAL_ONLY", "", "h", "local=100"},
		{"EXTERNAL_ONLY", edge + ", internal_address_config: {}", "h", "local=100 require_tls"},
	} {
		s := follow(t, diag.Envoy, `route_config: {virtual_hosts: [{domains: ["*"], require_tls: `+c.mode+`, routes: [`+toA+`]}]}, `+c.manager, c.request)
		if got := outcome(s); got != c.want {
			t.Errorf("%s with %s and {%s}: got %s, want %s", c.request, c.mode, c.manager, got, c.want)
		}
	}
}

func TestWildcardDomains(t *testing.T) {
	t.Parallel()
	var hosts string
	for _, domain := range []string{"ab*", "a*", "abcd*", "*yz", "*z"} {
		hosts += fmt.Sprintf(`{domains: [%q], routes: [{match: {prefix: /}, route: {cluster: %[1]q}}]}, `, domain)
	}
	for _, c := range []struct{ host, envoy, grpc string }{
		{"abc", "ab*", "ab*"}, {"abcde", "abcd*", "abcd*"}, {"ax", "a*", "a*"}, {"abcdz", "*z", "*z"}, {"xyz", "*yz", "*yz"},
		{"ab", "a*", "ab*"}, {"yz", "*z", "*yz"}, {"ABC", "ab*", "ab*"},
	} {
		for client, want := range map[diag.Client]string{diag.Envoy: c.envoy, diag.GRPC: c.grpc} {
			if got := summary(follow(t, client, `route_config: {virtual_hosts: [`+hosts+`]}`, c.host)); got != want+"=100" {
				t.Errorf("%s: %s: got %s, want %s", client, c.host, got, want)
			}
		}
	}
}
