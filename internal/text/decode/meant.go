package decode

import (
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/durationpb"
)

// This file reads values as people write them, so that a hint can give the form that Envoy needs.

// ParseDuration reads a duration with any of the usual units, such as 5m or 250ms.
func ParseDuration(text string) (*durationpb.Duration, error) {
	d, err := time.ParseDuration(strings.ReplaceAll(text, " ", ""))
	return durationpb.New(d), err
}

// factorHint gives the percentage for an overprovisioning factor that is written as a ratio or with a percent sign.
func factorHint(text string) string {
	const maxRatio = 10 // 140.5 is a percentage already
	number, isPercent := strings.CutSuffix(text, "%")
	factor, err := strconv.ParseFloat(strings.TrimSpace(number), 64)
	if isPositive := factor > 0 && factor < 1<<32; err != nil || !isPositive {
		return ""
	}
	if !isPercent && factor < maxRatio {
		factor *= 100
	}
	return fmt.Sprintf("write %.0f: the factor is a whole percentage", factor)
}

// isReading reports whether the current value is that of a field with a name.
func (d *Decoder) isReading(field protoreflect.Name) bool {
	return slices.ContainsFunc(d.frames, func(f frame) bool { return f.info != nil && f.info.Descriptor.Name() == field })
}

// scalarHint says how to write a scalar as the message that belongs in its place, or returns "".
func scalarHint(md protoreflect.MessageDescriptor, text string) string {
	switch md.Name() {
	case "FractionalPercent":
		return percentHint(text)
	case "Percent":
		if ParsePercent(text) != nil {
			return fmt.Sprintf("write {value: %s}", strings.TrimRight(text, " %"))
		}
	}
	if nested := NestedAddress(md.Name(), text); nested != "" {
		return "write " + nested
	}
	return ""
}

// flatKeyHint shows the nesting of an endpoint if an unknown key is a part of its address, or returns "".
func flatKeyHint(md protoreflect.MessageDescriptor, key string) string {
	nested := NestedAddress(md.Name(), "")
	if nested == "" || !slices.Contains([]string{"address", "host", "ip", "socket_address"}, key) {
		return ""
	}
	return "write " + nested
}

// addressNesting lists the messages around a socket address from the inside out, each with its form.
var addressNesting = []struct {
	message protoreflect.Name
	format  string
}{
	{"SocketAddress", "%s"},
	{"Address", "{socket_address: %s}"},
	{"Endpoint", "{address: %s}"},
	{"LbEndpoint", "{endpoint: %s}"},
	{"LocalityLbEndpoints", "{lb_endpoints: [%s]}"},
	{"ClusterLoadAssignment", "{cluster_name: NAME, endpoints: [%s]}"},
}

// NestedAddress returns a message in YAML that holds only an address, which is HOST:PORT or else gets placeholders. It returns ""
// for a message that is not on the way to an endpoint's address.
func NestedAddress(message protoreflect.Name, address string) string {
	host, port, err := net.SplitHostPort(address)
	if _, portErr := strconv.ParseUint(port, 10, 16); err != nil || portErr != nil || strings.ContainsAny(host, " /@") {
		host, port = "IP", "PORT"
	} else if strings.Contains(host, ":") {
		host = strconv.Quote(host)
	}
	text := fmt.Sprintf("{address: %s, port_value: %s}", host, port)
	for _, level := range addressNesting {
		if text = fmt.Sprintf(level.format, text); level.message == message {
			return text
		}
	}
	return ""
}
