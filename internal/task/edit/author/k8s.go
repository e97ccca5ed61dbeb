package author

import (
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/text/k8s"
)

// SliceOptions choose among what EndpointSlices hold. What is empty must not be ambiguous.
type SliceOptions struct {
	Service     string // NAME or NAMESPACE/NAME
	Port        string // name or number
	AddressType string // ipv4, ipv6, fqdn or all
}

// Slices is what EndpointSlices give.
type Slices struct {
	Service   string // NAME of the service; empty when the slices do not tell
	Namespace string
	Endpoints []*EndpointSpec
	Notes     []string // about what was left out
}

// SliceText is a file with EndpointSlices.
type SliceText struct {
	Name string
	Data []byte
}

// ChoiceError tells that the slices leave a choice: What is service, port or address-type.
type ChoiceError struct {
	What    string
	Message string
}

func (e *ChoiceError) Error() string { return e.Message }

func choice(what, format string, args ...any) error {
	return &ChoiceError{what, fmt.Sprintf(format, args...)}
}

// ReadSlices reads the EndpointSlices of one service from YAML (one document or several) or JSON, alone or in lists. An
// endpoint that stands in several slices, as happens while they are rewritten, is taken once.
func ReadSlices(texts []SliceText, o SliceOptions) (*Slices, error) {
	var all []k8s.Slice
	for _, t := range texts {
		found, err := k8s.ReadSlices(t.Data)
		if err == nil && len(found) == 0 {
			err = errors.New("no EndpointSlice found")
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", t.Name, err)
		}
		all = append(all, found...)
	}
	chosen, err := sliceService(all, o.Service)
	if err == nil {
		chosen, err = k8s.MergeSlices(chosen)
	}
	if err != nil {
		return nil, err
	}
	out := &Slices{Service: chosen[0].Service, Namespace: chosen[0].Namespace}
	if chosen, err = sliceAddressType(chosen, o.AddressType); err != nil {
		return nil, err
	}
	if err := checkPort(chosen, o.Port); err != nil {
		return nil, err
	}
	at := map[string]int{}
	for i := range chosen {
		s := &chosen[i]
		port, note, err := choosePort(s, o.Port)
		if err != nil {
			return nil, err
		}
		if note != "" && !slices.Contains(out.Notes, note) {
			out.Notes = append(out.Notes, note)
		}
		if port.Port == 0 {
			continue
		}
		for j := range s.Endpoints {
			out.add(&s.Endpoints[j], port, at)
		}
	}
	return out, nil
}

func serviceName(s *k8s.Slice) string {
	if s.Service == "" {
		return "slice " + s.Namespace + "/" + s.Name
	}
	return s.Namespace + "/" + s.Service
}

// sliceService picks the slices of one service.
func sliceService(all []k8s.Slice, want string) ([]k8s.Slice, error) {
	var names []string
	var out []k8s.Slice
	for i := range all {
		s := &all[i]
		if !slices.Contains(names, serviceName(s)) {
			names = append(names, serviceName(s))
		}
		if want == "" || want == s.Service || want == serviceName(s) {
			out = append(out, *s)
		}
	}
	slices.Sort(names)
	if len(out) == 0 {
		return nil, hint.Errorf("no EndpointSlice belongs to the service %q; available services: %s", want, strings.Join(names, ", "))
	}
	for i := range out {
		if serviceName(&out[i]) != serviceName(&out[0]) {
			return nil, choice("service", "the slices belong to several services: %s", strings.Join(names, ", "))
		}
	}
	return out, nil
}

// sliceAddressType picks the slices of one address type.
func sliceAddressType(all []k8s.Slice, want string) ([]k8s.Slice, error) {
	var types []string
	var out []k8s.Slice
	for i := range all {
		if t := strings.ToLower(all[i].AddressType); !slices.Contains(types, t) {
			types = append(types, t)
		}
		if want == "" || want == "all" || strings.EqualFold(want, all[i].AddressType) {
			out = append(out, all[i])
		}
	}
	if want == "" && len(types) > 1 {
		return nil, choice("address-type", "the slices have several address types: %s", strings.Join(types, ", "))
	}
	if len(out) == 0 {
		return nil, hint.Errorf("no slice has the address type %q; available types: %s", want, strings.Join(types, ", "))
	}
	return out, nil
}

// checkPort refuses a port that none of the slices has, if they have any: those of a service without endpoints need not.
func checkPort(all []k8s.Slice, want string) error {
	var names []string
	for i := range all {
		found, has := matchPorts(&all[i], want)
		if len(found) > 0 {
			return nil
		}
		names = append(names, has...)
	}
	if len(names) == 0 {
		return nil
	}
	slices.Sort(names)
	return hint.Errorf("no slice has the port %q; available ports: %s", want, strings.Join(slices.Compact(names), ", "))
}

// matchPorts returns the usable ports with a name or number (all if want is empty), and the labels of all usable ports.
func matchPorts(s *k8s.Slice, want string) (found []k8s.EndpointPort, labels []string) {
	for _, p := range s.Ports {
		if p.Port == 0 || !p.IsTCP() && !p.IsUDP() {
			continue
		}
		labels = append(labels, p.String())
		if want == "" || want == p.Name || want == strconv.Itoa(int(p.Port)) {
			found = append(found, p)
		}
	}
	return found, labels
}

// choosePort returns the port of a slice's endpoints, or the zero Port and a note if the slice is skipped.
func choosePort(s *k8s.Slice, want string) (port k8s.EndpointPort, note string, err error) {
	found, labels := matchPorts(s, want)
	tcp := slices.IndexFunc(found, k8s.EndpointPort.IsTCP)
	switch {
	case len(found) > 1 && want == "":
		return port, "", choice("port", "slice %q has several ports: %s", s.Name, strings.Join(labels, ", "))
	case tcp >= 0 && slices.ContainsFunc(found, k8s.EndpointPort.IsUDP):
		return found[tcp], fmt.Sprintf("port %s is both TCP and UDP; using TCP (select the port by name for UDP)", want), nil
	case tcp >= 0:
		return found[tcp], "", nil
	case len(found) > 0:
		return found[0], fmt.Sprintf("port %s is written with protocol UDP; it needs a UDP proxy listener", found[0]), nil
	case len(s.Endpoints) == 0:
		return port, fmt.Sprintf("slice %q has no endpoints", s.Name), nil
	case len(labels) == 0:
		return port, fmt.Sprintf("skipped slice %q: it has no TCP or UDP port", s.Name), nil
	}
	return port, fmt.Sprintf("skipped slice %q: it has no port %q, only %s", s.Name, want, strings.Join(labels, ", ")), nil
}

// add adds an endpoint of a slice. index holds the position of each address that has been added.
func (out *Slices) add(e *k8s.Endpoint, port k8s.EndpointPort, index map[string]int) {
	if len(e.Addresses) == 0 {
		return
	}
	address := net.JoinHostPort(e.Addresses[0], strconv.Itoa(int(port.Port)))
	spec, err := specOf(address, "")
	if err != nil {
		out.Notes = append(out.Notes, fmt.Sprintf("skipped endpoint %s: %v", address, err))
		return
	}
	if socket := spec.Endpoint.GetEndpoint().GetAddress().GetSocketAddress(); socket != nil && port.IsUDP() {
		socket.Protocol = corev3.SocketAddress_UDP
	}
	spec.Endpoint.HealthStatus = e.Health()
	region, zone := e.Locality()
	if zone != "" {
		spec.Place.Zone = &zone
	}
	if region != "" {
		spec.Place.Region = &region
	}
	if i, repeated := index[address]; repeated {
		if out.Endpoints[i].Endpoint.GetHealthStatus() != corev3.HealthStatus_HEALTHY { // a healthy copy wins
			out.Endpoints[i] = spec
		}
		return
	}
	index[address] = len(out.Endpoints)
	out.Endpoints = append(out.Endpoints, spec)
}
