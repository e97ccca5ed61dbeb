package assertion

import (
	"net"
	"net/netip"
	"strconv"
	"strings"

	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/pkg/selector"
)

// NameTest reports whether the host at an address answers to a DNS name, which may have a port.
type NameTest func(address, name string) bool

// isNamedBy reports whether a string names the value of a field, as it would in a selector.
func (d description) isNamedBy(value, other ref.Val, answersTo NameTest) bool {
	name, isString := other.(types.String)
	if !isString {
		return false
	}

	text, _ := value.(types.String)
	switch d.role {
	case addressRole:
		return namesAddress(string(name), string(text)) || answersTo(string(text), string(name))
	case healthRole:
		return strings.EqualFold(string(name), string(text))
	case localityRole:
		locality := Locality(value)
		return locality != nil && namesLocality(string(name), locality)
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

// Locality returns the locality that a value of a result stands for, or nil.
func Locality(value ref.Val) *corev3.Locality {
	fields, _ := value.Value().(map[string]any)
	region, hasRegion := fields["region"].(string)
	zone, hasZone := fields["zone"].(string)
	subZone, hasSubZone := fields["sub_zone"].(string)
	if !hasRegion || !hasZone || !hasSubZone {
		return nil
	}
	return &corev3.Locality{Region: region, Zone: zone, SubZone: subZone}
}

// namesLocality compares a path such as "eu/b" as a whole, and for terms such as "region=eu" only the parts that they name.
func namesLocality(name string, locality *corev3.Locality) bool {
	if strings.Contains(name, "=") && isLocalityName(name) {
		terms, err := selector.Parse(name)
		return err == nil && terms.Match(&endpointv3.LocalityLbEndpoints{Locality: locality}, nil)
	}
	return canonical.Locality(canonical.ParseLocality(name)) == canonical.Locality(locality)
}

var socketPath = lazy.Regexp(`^(\.{0,2}/|@|envoy://)|^[\w./-]+\.sock(et)?$`)

func canNameAddress(text string) bool {
	if parseIP(text).IsValid() || canonical.IsHostName(text) || socketPath().MatchString(text) {
		return true
	}
	if _, err := netip.ParseAddrPort(text); err == nil {
		return true
	}

	host, port, _ := net.SplitHostPort(text)
	_, err := strconv.ParseUint(port, 10, 16)
	return err == nil && canonical.IsHostName(host)
}

// isLocalityName is false for a single word, which names a region without zones but is usually meant as a zone.
func isLocalityName(text string) bool {
	hasUnknownKey := strings.Contains(canonical.ParseLocality(text).GetRegion(), "=")
	return strings.ContainsAny(text, "/=") && !hasUnknownKey
}
