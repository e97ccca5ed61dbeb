package expression

import (
	"net"
	"net/netip"
	"regexp"
	"strconv"
	"strings"

	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"

	"github.com/edsctl/edsctl/pkg/internal/base/canonical"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
)

// isNamedBy reports whether a string names the value of a field, as it would in a selector.
func (d description) isNamedBy(value, other ref.Val) bool {
	name, isString := other.(types.String)
	if !isString {
		return false
	}

	text, _ := value.(types.String)
	switch d.role {
	case addressRole:
		return namesAddress(string(name), string(text))
	case healthRole:
		return strings.EqualFold(string(name), string(text))
	case localityRole:
		fields, isObject := value.Value().(map[string]any)
		return isObject && namesLocality(string(name), fields)
	}
	return false
}

// namesAddress compares numbers, so that every spelling of an IPv6 address matches.
func namesAddress(name, address string) bool {
	actual, err := netip.ParseAddrPort(address)
	if err != nil {
		return false
	}
	if withPort, err := netip.ParseAddrPort(name); err == nil {
		return withPort == actual
	}
	return parseIP(name) == actual.Addr()
}

// parseIP returns an invalid address for any other text.
func parseIP(text string) netip.Addr {
	ip, _ := netip.ParseAddr(strings.Trim(text, "[]"))
	return ip
}

func namesLocality(name string, fields map[string]any) bool {
	region, _ := fields["region"].(string)
	zone, _ := fields["zone"].(string)
	subZone, _ := fields["sub_zone"].(string)

	named := canonical.ParseLocalityArgument(name)
	if named.GetRegion() == canonical.AnyRegion {
		named.Region = region
	}
	return canonical.Locality(named) == phrase.Locality(region, zone, subZone)
}

var (
	// hostName requires a letter, so that a mistyped IP is not a name.
	hostName   = regexp.MustCompile(`^[\w.-]*[A-Za-z][\w.-]*$`)
	socketPath = regexp.MustCompile(`^(\.{0,2}/|@|envoy://)|^[\w./-]+\.sock(et)?$`)
)

func canNameAddress(text string) bool {
	if parseIP(text).IsValid() || socketPath.MatchString(text) {
		return true
	}
	if _, err := netip.ParseAddrPort(text); err == nil {
		return true
	}

	host, port, _ := net.SplitHostPort(text)
	_, err := strconv.ParseUint(port, 10, 16)
	return err == nil && hostName.MatchString(host)
}

// isLocalityName is false for a single word, which names a region without zones but is usually meant as a zone.
func isLocalityName(text string) bool {
	hasUnknownKey := strings.Contains(canonical.ParseLocality(text).GetRegion(), "=")
	return strings.ContainsAny(text, "/=") && !hasUnknownKey
}
