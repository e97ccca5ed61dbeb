package source

import (
	"regexp"

	"github.com/edsctl/edsctl/pkg/xds"
)

var restURL = regexp.MustCompile(`^https?://[^/]+(.*)/(v3|v2|v3alpha)/discovery(?::|%3[Aa])endpoints$`)

// ParseRESTURL parses the URL at which a server is polled for assignments. prefix is the path before the version.
func ParseRESTURL(arg string) (prefix string, version xds.Version, ok bool) {
	m := restURL.FindStringSubmatch(WithoutQuery(arg))
	if m == nil {
		return "", "", false
	}
	return m[1], xds.Version(m[2]), true
}

var hostOnlyURL = regexp.MustCompile(`^https?://[^/]+/?$`)

// MayBeRESTServer reports whether the argument is a URL without a path, at which c has found no admin pages.
func (r Ref) MayBeRESTServer(c *Client) bool {
	return c.lacksPages && hostOnlyURL.MatchString(WithoutQuery(r.Arg))
}
