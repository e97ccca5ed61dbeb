package hostlist

import (
	"fmt"
	"net"
	"strconv"
	"strings"
	"unicode/utf8"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/types/known/structpb"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

// Host is one entry of a list. Its endpoint has only the fields that the entry gives.
type Host struct {
	Endpoint       *endpointv3.LbEndpoint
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
		return nil, fmt.Errorf("address %q must have the form HOST:PORT, [IPv6]:PORT or unix:PATH", text)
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
		return fmt.Errorf(format, args...)
	}
	return fmt.Errorf("line %d: %w", h.Line, fmt.Errorf(format, args...))
}

// CheckText refuses text that a protobuf string cannot hold.
func CheckText(text string) error {
	if !utf8.ValidString(text) {
		return fmt.Errorf("%q is not valid UTF-8", text)
	}
	return nil
}

// Set gives the host one of the properties in Keys.
func (h *Host) Set(key, value string) error {
	if path, ok := strings.CutPrefix(key, "metadata."); ok {
		return h.setMetadata(path, value)
	}
	switch key {
	case "weight", "locality_weight":
		n, err := strconv.ParseUint(value, 10, 32)
		if err != nil || n == 0 {
			return fmt.Errorf("%s %q must be a whole number from 1 to 4294967295", key, value)
		}
		if key == "weight" {
			h.Endpoint.LoadBalancingWeight = wrapperspb.UInt32(uint32(n))
		} else {
			h.LocalityWeight = new(uint32(n))
		}
	case "health":
		return h.addHealth(value)
	case "hostname":
		h.Endpoint.GetEndpoint().Hostname = value
	default:
		known, err := h.Place.Set(key, value)
		if !known {
			return fmt.Errorf("unknown key %q: must be one of %s", key, strings.Join(Keys(), ", "))
		}
		return err
	}
	return nil
}

// setMetadata splits the path at its last dot: "envoy.lb.version" is the key "version" of the namespace "envoy.lb".
func (h *Host) setMetadata(path, value string) error {
	dot := strings.LastIndexByte(path, '.')
	if dot <= 0 || dot == len(path)-1 {
		return fmt.Errorf("metadata %q must have the form NAMESPACE.KEY, such as envoy.lb.version", path)
	}
	h.setLabel(path[:dot], path[dot+1:], value)
	return nil
}

func (h *Host) setLabel(namespace, key, value string) {
	if h.Endpoint.Metadata == nil {
		h.Endpoint.Metadata = &corev3.Metadata{FilterMetadata: map[string]*structpb.Struct{}}
	}
	namespaces := h.Endpoint.Metadata.FilterMetadata
	if namespaces[namespace] == nil {
		namespaces[namespace] = &structpb.Struct{Fields: map[string]*structpb.Value{}}
	}
	namespaces[namespace].Fields[key] = structpb.NewStringValue(value)
}
