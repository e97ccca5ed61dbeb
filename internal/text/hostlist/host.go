package hostlist

import (
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
	"unicode/utf8"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/text/hostfield"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Host is one entry of a list.
type Host struct {
	// Endpoint has the address and the health. Write adds the Settings, once the host's surroundings are known.
	Endpoint       *endpointv3.LbEndpoint
	Settings       []hostfield.Setting
	Place          Place
	LocalityWeight *uint32
	HasHealth      bool // tells a health of UNKNOWN from none
	NeedsPort      bool // the address has no port until SetPort is called
	Line           int  // 0 if the source has no lines

	healthRank       int
	changesDrains    bool
	row              row // of a table
	service, cluster string
}

// Keys lists the properties that Set accepts.
func Keys() []string {
	return []string{"weight", "health", "hostname", "region", "zone", "sub_zone", "locality", "priority", "locality_weight", "metadata.NAMESPACE.KEY"}
}

// ErrAddressForm is the error for a word that is no address at all, as opposed to one with a wrong part.
var ErrAddressForm = errors.New("must have the form HOST:PORT, [IPv6]:PORT or unix:PATH")

// NewHost returns a host for HOST:PORT, [IPv6]:PORT or unix:PATH.
func NewHost(address string) (*Host, error) {
	parsed, err := ParseAddress(address)
	if err != nil {
		return nil, err
	}
	identifier := &endpointv3.LbEndpoint_Endpoint{Endpoint: &endpointv3.Endpoint{Address: parsed}}
	return &Host{Endpoint: &endpointv3.LbEndpoint{HostIdentifier: identifier}}, nil
}

// ParseAddress reads HOST:PORT, [IPv6]:PORT or unix:PATH.
func ParseAddress(text string) (*corev3.Address, error) {
	if path, ok := strings.CutPrefix(text, "unix:"); ok && path != "" {
		return &corev3.Address{Address: &corev3.Address_Pipe{Pipe: &corev3.Pipe{Path: path}}}, nil
	}
	host, portText, err := net.SplitHostPort(text)
	if err != nil || host == "" {
		return nil, fmt.Errorf("address %q %w", text, ErrAddressForm)
	}
	port, err := ParsePort(portText)
	if err != nil {
		return nil, err
	}
	socket := &corev3.SocketAddress{Address: host, PortSpecifier: &corev3.SocketAddress_PortValue{PortValue: port}}
	return &corev3.Address{Address: &corev3.Address_SocketAddress{SocketAddress: socket}}, nil
}

// ParsePort reads a port number.
func ParsePort(text string) (uint32, error) {
	port, err := strconv.ParseUint(text, 10, 16)
	if err != nil {
		return 0, fmt.Errorf("port %q must be a whole number from 0 to 65535", text)
	}
	return uint32(port), nil
}

// Socket returns the host's IP address or name with its port, or nil for a Unix socket.
func (h *Host) Socket() *corev3.SocketAddress {
	return h.Endpoint.GetEndpoint().GetAddress().GetSocketAddress()
}

// SetPort completes the address of a host that needs a port.
func (h *Host) SetPort(port uint32) {
	h.Socket().PortSpecifier = &corev3.SocketAddress_PortValue{PortValue: port}
	h.NeedsPort = false
}

// Errorf returns an error that starts with the host's line.
func (h *Host) Errorf(format string, args ...any) error {
	if h.Line == 0 {
		return hint.Errorf(format, args...)
	}
	return fmt.Errorf("line %d: %w", h.Line, hint.Errorf(format, args...))
}

// CheckText refuses text that a protobuf string cannot hold.
func CheckText(text string) error {
	if !utf8.ValidString(text) {
		return fmt.Errorf("%q is not valid UTF-8", text)
	}
	return nil
}

// Set gives the host one of the properties in Keys, or a field by its path. A key that ends in a colon takes JSON.
func (h *Host) Set(key, value string) error {
	if key == "locality_weight" {
		weight, err := hostfield.ParseNumber(key, value)
		h.LocalityWeight = &weight
		return err
	}
	if known, err := h.Place.Set(key, value); known {
		return err
	}
	name, isJSON := strings.CutSuffix(key, ":")
	field, err := hostfield.Parse(name, hostfield.Host)
	if err != nil && !strings.Contains(name, ".") {
		return unknownKey(name)
	} else if err != nil {
		return err
	}
	parse := field.WithText
	if isJSON {
		parse = field.WithJSON
	}
	setting, err := parse(value)
	if err != nil {
		return err
	}
	h.Settings = append(h.Settings, setting)
	return nil
}

func unknownKey(key string) error {
	err := fmt.Errorf("unknown key %q: must be one of %s", key, strings.Join(Keys(), ", "))
	if nearest, ok := diag.Nearest(key, Keys()); ok {
		return hint.With(err, fmt.Sprintf("did you mean %q?", nearest))
	}
	return hint.With(err, hostfield.LabelHint(key))
}

// Write gives an endpoint the host's settings.
func (h *Host) Write(e *endpointv3.LbEndpoint, around hostfield.Surroundings) {
	for _, s := range h.Settings {
		s.Write(e, around)
	}
}
