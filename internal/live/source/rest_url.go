package source

import (
	"strings"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/live/xds"
)

var restURL = lazy.Regexp(`^https?://[^/]+(.*)/(v3|v2|v3alpha)/discovery(?::|%3[Aa])endpoints$`)

// ParseRESTURL parses the URL at which a server is polled for assignments. prefix is the path before the version.
func ParseRESTURL(arg string) (prefix string, version xds.Version, ok bool) {
	m := restURL().FindStringSubmatch(WithoutQuery(arg))
	if m == nil {
		return "", "", false
	}
	return m[1], xds.Version(m[2]), true
}

var hostOnlyURL = lazy.Regexp(`^https?://[^/]+/?$`)

// MayBeRESTServer reports whether the argument is a URL without a path, at which c has found no admin pages.
func (r Ref) MayBeRESTServer(c *Client) bool {
	mayNeedQuery := Query(r.Arg) != "" && isRefusal(c.dumpError) // only polls carry it
	return (lacksPath(c.dumpError) || mayNeedQuery) && hostOnlyURL().MatchString(WithoutQuery(r.Arg))
}

// RESTURL returns the URL that names a REST server at a URL without a path. For other arguments it returns "".
func RESTURL(arg string) string {
	base := RedactURL(arg)
	if !hostOnlyURL().MatchString(base) {
		return ""
	}
	return strings.TrimSuffix(base, "/") + "/v3/discovery:endpoints" + ElideQuery(Query(arg))
}

// mayBePolled reports whether the argument names a control plane, or is a URL that may turn out to.
func (r Ref) mayBePolled() bool {
	return r.Scheme == XDS || hostOnlyURL().MatchString(WithoutQuery(r.Arg))
}

// Query returns the query of an HTTP URL with its question mark, or "".
func Query(arg string) string {
	query, _, _ := strings.Cut(strings.TrimPrefix(arg, WithoutQuery(arg)), "#")
	return query
}

// ElideQuery returns what stands for a query in a proposed command.
func ElideQuery(query string) string {
	if query == "" {
		return ""
	}
	return "?..."
}
