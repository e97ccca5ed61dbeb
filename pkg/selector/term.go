package selector

import (
	"errors"
	"fmt"
	"net/netip"
	"strconv"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/pkg/diag"
)

type (
	matcher     = func(*endpointv3.LocalityLbEndpoints, *endpointv3.LbEndpoint) bool
	addressTest = func(*corev3.Address) bool
)

// parseTerm reads KEY=VALUE, KEY!=VALUE, "all", an address or a locality.
func parseTerm(text string) (term, error) {
	if text == "all" {
		return term{key: "all", match: func(*endpointv3.LocalityLbEndpoints, *endpointv3.LbEndpoint) bool { return true }}, nil
	}
	key, value, ok := strings.Cut(text, "=")
	if !ok {
		return parseBare(text)
	}
	key, isNegated := strings.CutSuffix(key, "!")
	t, err := parsePair(fullKey(strings.TrimSpace(key)), strings.TrimSpace(value))
	switch {
	case err != nil || !isNegated:
		return t, err
	case t.key == "cluster":
		return term{}, errors.New("cluster cannot be used with !=, which compares the endpoints of one assignment")
	}
	others := func(g *endpointv3.LocalityLbEndpoints, e *endpointv3.LbEndpoint) bool { return !t.match(g, e) }
	return term{key: t.key, value: t.value, match: others, excluded: &t}, nil
}

// labelPrefix can be left out of a key.
const labelPrefix = "metadata.envoy.lb."

// fullKey takes a key for a label, unless it is a built-in key or close to one.
func fullKey(key string) string {
	_, isBuiltIn := diag.Nearest(key, keys[:])
	isMetadata := key == "metadata" || strings.HasPrefix(key, "metadata.")
	if isBuiltIn || isMetadata || key == "" {
		return key
	}
	return labelPrefix + key
}

func parsePair(key, value string) (term, error) {
	t := term{key: key, kind: key, value: value}
	var err error
	if t.key == "address" {
		t.ips = rangeOf(value)
		if t.address, err = newAddressTest(t.value); err == nil {
			t.match = anyAddress(t.address)
		}
		return t, err
	}
	t.match, err = newMatcher(t.key, t.value)
	return t, err
}

// parseBare reads an address or a locality as it is printed. The form does not tell them apart: "/a" is a zone without a
// region, or the path of a socket.
func parseBare(text string) (term, error) {
	key, isKey := diag.Nearest(text, keys[:])
	lacksValue := text == key || strings.HasPrefix(text, "metadata.") || strings.HasSuffix(text, "!")
	switch {
	case text == "" || lacksValue:
		return term{}, hint.Errorf("%q is not KEY=VALUE or %q; keys are %s", text, "all", strings.Join(keys[1:], ", "))
	case isKey && !strings.Contains(text, "/"):
		return term{}, hint.Errorf("unknown key %q (did you mean %q?); for a locality of this name, write locality=%s", text, key, text)
	}
	address, err := newAddressTest(text)
	if err != nil {
		return term{}, err
	}
	hasAddress := anyAddress(address)
	inLocality := localityMatcher(text)
	t := term{key: "locality", kind: bareKind(text), value: text, address: address, ips: rangeOf(text), locality: inLocality}
	if strings.ContainsAny(text, ".:@") {
		t.key = "address"
	}
	t.match = func(g *endpointv3.LocalityLbEndpoints, e *endpointv3.LbEndpoint) bool {
		return hasAddress(g, e) || inLocality(g, e)
	}
	return t, nil
}

// localityMatcher matches one locality: "eu/a" does not include the sub-zone "eu/a/1", which tables show on its own.
func localityMatcher(value string) matcher {
	want := canonical.Locality(canonical.ParseLocality(value))
	return func(g *endpointv3.LocalityLbEndpoints, _ *endpointv3.LbEndpoint) bool {
		return canonical.Locality(g.GetLocality()) == want
	}
}

func newMatcher(key, value string) (matcher, error) {
	switch key {
	case "priority":
		n, err := strconv.ParseUint(value, 10, 32)
		if err != nil {
			return nil, fmt.Errorf("priority %q is not a number", value)
		}
		return func(g *endpointv3.LocalityLbEndpoints, _ *endpointv3.LbEndpoint) bool {
			return g.GetPriority() == uint32(n)
		}, nil
	case "cluster":
		return func(g *endpointv3.LocalityLbEndpoints, _ *endpointv3.LbEndpoint) bool {
			return clusterOf(g) == value || assignmentOf(g) == value
		}, nil
	case "locality":
		return localityMatcher(value), nil
	case "region":
		return func(g *endpointv3.LocalityLbEndpoints, _ *endpointv3.LbEndpoint) bool {
			return g.GetLocality().GetRegion() == value
		}, nil
	case "zone":
		return func(g *endpointv3.LocalityLbEndpoints, _ *endpointv3.LbEndpoint) bool {
			return g.GetLocality().GetZone() == value
		}, nil
	case "sub_zone":
		return func(g *endpointv3.LocalityLbEndpoints, _ *endpointv3.LbEndpoint) bool {
			return g.GetLocality().GetSubZone() == value
		}, nil
	case "hostname":
		return func(_ *endpointv3.LocalityLbEndpoints, e *endpointv3.LbEndpoint) bool {
			return e.GetEndpoint().GetHostname() == value
		}, nil
	case "health":
		return healthMatcher(value)
	case "all":
		return nil, fmt.Errorf("%q takes no value", key)
	}
	if path, ok := strings.CutPrefix(key, "metadata."); ok && strings.Contains(path, ".") {
		return func(_ *endpointv3.LocalityLbEndpoints, e *endpointv3.LbEndpoint) bool {
			return metadataIs(e.GetMetadata(), path, value)
		}, nil
	}
	return nil, hint.Errorf("unknown key %q%s; keys are %s", key, didYouMean(key, keys[:]), strings.Join(keys[:], ", "))
}

func healthMatcher(value string) (matcher, error) {
	status, err := ParseHealth(value)
	if err != nil {
		return nil, err
	}
	return func(_ *endpointv3.LocalityLbEndpoints, e *endpointv3.LbEndpoint) bool {
		return e.GetHealthStatus() == status
	}, nil
}

// ParseHealth reads the name of a health status in any case.
func ParseHealth(value string) (corev3.HealthStatus, error) {
	if n, ok := corev3.HealthStatus_value[strings.ToUpper(value)]; ok {
		return corev3.HealthStatus(n), nil
	}
	var names []string
	for n := range int32(len(corev3.HealthStatus_name)) {
		names = append(names, corev3.HealthStatus_name[n])
	}
	return 0, hint.Errorf("unknown health status %q%s; must be one of %s", value, didYouMean(strings.ToUpper(value), names), strings.Join(names, ", "))
}

// newAddressTest reads a CIDR, an IP, IP:port, or what stands in the address as written (a name, name:port, a path).
// Addresses are compared as numbers, so that every spelling of an IPv6 address matches.
func newAddressTest(value string) (addressTest, error) {
	if value == "" {
		return nil, fmt.Errorf("the address is empty")
	}
	test := func(a *corev3.Address) bool { return textMatches(a, value) }
	if prefix, err := netip.ParsePrefix(value); err == nil {
		test = func(a *corev3.Address) bool {
			ip, ok := ipOf(a)
			return ok && prefix.Contains(ip)
		}
	} else if want, err := netip.ParseAddr(strings.Trim(value, "[]")); err == nil {
		test = func(a *corev3.Address) bool {
			ip, ok := ipOf(a)
			return ok && ip == want
		}
	} else if want, err := netip.ParseAddrPort(value); err == nil {
		test = func(a *corev3.Address) bool {
			ip, ok := ipOf(a)
			return ok && ip == want.Addr() && a.GetSocketAddress().GetPortValue() == uint32(want.Port())
		}
	}
	return test, nil
}

// anyAddress tells whether a test holds for one of the addresses of an endpoint.
func anyAddress(test addressTest) matcher {
	return func(g *endpointv3.LocalityLbEndpoints, e *endpointv3.LbEndpoint) bool {
		if test(e.GetEndpoint().GetAddress()) || hasDNSName(g, e.GetEndpoint(), test) {
			return true
		}
		for _, more := range e.GetEndpoint().GetAdditionalAddresses() {
			if test(more.GetAddress()) {
				return true
			}
		}
		return false
	}
}

func ipOf(a *corev3.Address) (netip.Addr, bool) {
	ip, err := netip.ParseAddr(a.GetSocketAddress().GetAddress())
	return ip, err == nil
}

// textMatches reports whether value is an address as it is printed or added, or its host or path as it is written.
func textMatches(a *corev3.Address, value string) bool {
	if a.GetPipe() != nil && value == "unix:"+canonical.Address(a) {
		return true
	}
	return value == a.GetSocketAddress().GetAddress() || value == a.GetPipe().GetPath() || value == canonical.Address(a)
}
