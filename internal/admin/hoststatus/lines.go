package hoststatus

import (
	"errors"
	"fmt"
	"iter"
	"net/netip"
	"strconv"
	"strings"
	"unicode/utf8"

	adminv3 "github.com/envoyproxy/go-control-plane/envoy/admin/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
)

// lines yields the trimmed lines of src with their numbers. It skips blank lines, comments and pasted shell prompts.
func lines(src []byte) iter.Seq2[int, string] {
	return func(yield func(int, string) bool) {
		number := 0
		for line := range strings.Lines(strings.ReplaceAll(strings.ReplaceAll(string(src), "\r\n", "\n"), "\r", "\n")) {
			number++
			line = strings.TrimSpace(line)
			if line == "" || strings.HasPrefix(line, "#") || strings.HasPrefix(line, "$ ") {
				continue
			}
			if !yield(number, line) {
				return
			}
		}
	}
}

func firstLine(src []byte) string {
	for _, line := range lines(src[:min(len(src), 2048)]) {
		return line
	}
	return ""
}

// builder collects the clusters of a line-oriented input.
type builder struct {
	report *Report
	byName map[string]*adminv3.ClusterStatus
	line   int
}

func newBuilder() *builder {
	return &builder{
		report: &Report{Clusters: &adminv3.Clusters{}},
		byName: map[string]*adminv3.ClusterStatus{},
	}
}

// read calls parse for each line and adds the line number to its error.
func (b *builder) read(src []byte, parse func(line string) error) error {
	for number, line := range lines(src) {
		b.line = number
		if !utf8.ValidString(line) {
			return &SyntaxError{number, errors.New("invalid UTF-8")}
		}
		if err := parse(line); err != nil {
			return &SyntaxError{number, err}
		}
	}
	return nil
}

// cluster returns the named cluster, adding it on first use.
func (b *builder) cluster(name string) *adminv3.ClusterStatus {
	c := b.byName[name]
	if c == nil {
		c = &adminv3.ClusterStatus{Name: name}
		b.byName[name] = c
		b.report.ClusterStatuses = append(b.report.ClusterStatuses, c)
	}
	return c
}

func (b *builder) addHost(cluster, address string) (*adminv3.HostStatus, error) {
	parsed, err := parseAddress(address)
	if err != nil {
		return nil, err
	}
	c, host := b.cluster(cluster), &adminv3.HostStatus{Address: parsed, Locality: &corev3.Locality{}}
	c.HostStatuses = append(c.HostStatuses, host)
	return host, nil
}

// parseAddress reads an address as Envoy or istioctl prints it. istioctl may omit the brackets around IPv6 addresses.
func parseAddress(text string) (*corev3.Address, error) {
	if rest, ok := strings.CutPrefix(text, "envoy://"); ok {
		listener, id, _ := strings.Cut(rest, "/")
		return &corev3.Address{Address: &corev3.Address_EnvoyInternalAddress{EnvoyInternalAddress: &corev3.EnvoyInternalAddress{
			AddressNameSpecifier: &corev3.EnvoyInternalAddress_ServerListenerName{ServerListenerName: listener}, EndpointId: id,
		}}}, nil
	}
	if ip, err := netip.ParseAddr(text); err == nil && ip.Is4() {
		text += ":0" // istioctl omits port 0
	}
	colon := strings.LastIndexByte(text, ':')
	if colon < 0 || strings.ContainsAny(text, "/@") {
		return &corev3.Address{Address: &corev3.Address_Pipe{Pipe: &corev3.Pipe{Path: strings.TrimPrefix(text, "unix://")}}}, nil
	}
	host := strings.Trim(text[:colon], "[]")
	_, hostErr := netip.ParseAddr(host)
	port, portErr := strconv.ParseUint(text[colon+1:], 10, 16)
	if hostErr != nil || portErr != nil {
		return nil, fmt.Errorf("%q is not a valid IP address and port", text)
	}
	return &corev3.Address{Address: &corev3.Address_SocketAddress{SocketAddress: &corev3.SocketAddress{
		Address: host, PortSpecifier: &corev3.SocketAddress_PortValue{PortValue: uint32(port)},
	}}}, nil
}
