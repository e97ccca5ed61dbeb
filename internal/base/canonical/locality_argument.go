package canonical

import (
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/base/phrase"
)

// AnyRegion is the region of an argument that leaves it to the input. No parsed region can contain a slash.
const AnyRegion = "/"

// ParseLocalityArgument is ParseLocality for a flag that refers to a locality of the input. There zone=a has AnyRegion,
// whereas /a has none. Pass the result to OpenZone before using it.
func ParseLocalityArgument(text string) *corev3.Locality {
	l := ParseLocality(text)
	if strings.HasPrefix(text, "zone=") && l.Region == "" && l.Zone != "" {
		l.Region = AnyRegion
	}
	return l
}

// OpenZone returns the name of the zone to look up in the input if an argument is zone=a or a bare name, and otherwise "".
// literal is what the argument means without the input.
func OpenZone(argument phrase.Place) (zone string, literal phrase.Place) {
	switch {
	case argument.Region == AnyRegion:
		argument.Region = ""
		return argument.Zone, argument
	case argument.Zone == "" && argument.SubZone == "":
		return argument.Region, argument
	}
	return "", argument
}

// localityPair matches LOCALITY=VALUE. Both sides can contain "=".
var localityPair = lazy.Regexp(`^((?:(?:region|zone)=[^,=/]+,)*(?:region|zone|sub_zone)=[^,=/]+|[^=]+)=(.+)$`)

// CutLocality splits LOCALITY=VALUE, such as eu/a=3 or zone=a=3.
func CutLocality(text string) (locality, value string, ok bool) {
	parts := localityPair().FindStringSubmatch(text)
	if parts == nil {
		return "", "", false
	}

	locality, value = parts[1], parts[2]
	return locality, value, !strings.Contains(locality, "=") || placeTerms().MatchString(locality)
}
