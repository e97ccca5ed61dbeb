package hoststatus

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	adminv3 "github.com/envoyproxy/go-control-plane/envoy/admin/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/lazy"
)

// Cluster names, addresses and values may all contain the separator "::", so a line cannot simply be split at it.
var (
	clusterLine = lazy.Regexp(`^(.+?)::(observability_name|eds_service_name|added_via_api|version_info|default_priority|high_priority|outlier)::(.*)$`)
	hostLine    = lazy.Regexp(`^((.+?)::(\[.+?\]:\d+|\d+\.[\d.]+:\d+|envoy://.+?|[/@].*?|[^:]+)::)([a-z]+_\w+|hostname|weight|region|zone|canary|priority)::(.*)$`)
)

// textParser reads the text form of /clusters. The lines may be filtered or sorted.
type textParser struct {
	*builder
	hosts       []*textHost
	host        *textHost            // of the previous line
	byPrefix    map[string]*textHost // the latest host with each prefix
	keyBits     map[string]uint64    // a bit for each key seen so far
	clusterKeys map[string]bool      // the lines about whole clusters, without their values
	described   map[string]bool      // the clusters that have such lines
}

type textHost struct {
	*adminv3.HostStatus
	cluster  string
	prefix   string // "CLUSTER::ADDRESS::"
	keys     uint64 // see textParser.keyBits
	lastLine int
	twin     *textHost // an earlier host with the same prefix
}

func parseText(src []byte) (*Report, error) {
	p := &textParser{
		builder: newBuilder(), byPrefix: map[string]*textHost{}, keyBits: map[string]uint64{},
		clusterKeys: map[string]bool{}, described: map[string]bool{},
	}
	if err := p.read(src, p.parseLine); err != nil {
		return nil, err
	}
	for i, h := range p.hosts {
		if err := p.checkHost(i); err != nil {
			return nil, &SyntaxError{h.lastLine, err}
		}
	}
	return p.report, nil
}

func (p *textParser) parseLine(line string) error {
	if h := p.host; h != nil && strings.HasPrefix(line, h.prefix) {
		if key, value, ok := strings.Cut(line[len(h.prefix):], "::"); ok && h.keys&p.bit(key) == 0 {
			return p.setHostField(key, value)
		}
	}
	if m := clusterLine().FindStringSubmatch(line); m != nil {
		return p.setClusterField(m[1], m[2], m[3])
	}
	m := hostLine().FindStringSubmatch(line)
	if m == nil {
		return errors.New("expected CLUSTER::ADDRESS::KEY::VALUE, as printed by Envoy's /clusters")
	}
	// A repeated key starts another host: a static cluster may list an address twice.
	p.host = p.byPrefix[m[1]]
	if p.host == nil || p.host.keys&p.bit(m[4]) != 0 {
		status, err := p.addHost(m[2], m[3])
		if err != nil {
			return err
		}
		p.host = &textHost{HostStatus: status, cluster: m[2], prefix: m[1], twin: p.host}
		p.hosts, p.byPrefix[m[1]] = append(p.hosts, p.host), p.host
	}
	return p.setHostField(m[4], m[5])
}

// bit returns the bit of a key. Envoy prints 19 keys, so those beyond the 64th get none.
func (p *textParser) bit(key string) uint64 {
	if p.keyBits[key] == 0 && len(p.keyBits) < 64 {
		p.keyBits[key] = 1 << len(p.keyBits)
	}
	return p.keyBits[key]
}

func (p *textParser) setClusterField(name, key, value string) error {
	c, id := p.cluster(name), name+"::"+key
	switch key {
	case "observability_name":
		c.ObservabilityName = value
	case "eds_service_name":
		c.EdsServiceName = value
	case "added_via_api":
		c.AddedViaApi = value == "true"
	case "default_priority", "high_priority", "outlier":
		field, _, _ := strings.Cut(value, "::")
		id += "::" + field
	}
	if p.clusterKeys[id] {
		return repeated(id)
	}
	p.clusterKeys[id], p.described[name] = true, true
	return nil
}

// repeated is the error for a text that was appended to, which would otherwise count each host twice.
func repeated(what string) error {
	return hint.Errorf("%q occurs again, so the text has more than one reading; save each reading in its own file", what)
}

// checkHost checks that a host is complete and belongs to the only reading. A key that every host lacks was filtered out
// on purpose; one that only some lack means that the text was cut.
func (p *textParser) checkHost(i int) error {
	h := p.hosts[i]
	// Without the cluster's own lines, only an identical neighbour passes for an address that is listed twice.
	if h.twin != nil && !p.described[h.cluster] {
		isListedTwice := h.twin == p.hosts[i-1] && proto.Equal(h.twin.HealthStatus, h.HealthStatus)
		if !isListedTwice {
			return repeated(strings.TrimSuffix(h.prefix, "::"))
		}
	}

	for _, key := range []string{"health_flags", "weight", "region", "zone", "sub_zone", "priority"} {
		switch bit := p.keyBits[key]; {
		case h.keys&bit != 0:
		case key == "health_flags" || bit != 0:
			return fmt.Errorf("the output is incomplete: %q is missing", h.prefix+key)
		default:
			p.report.HealthOnly = true
		}
	}
	return nil
}

func (p *textParser) setHostField(key, value string) (err error) {
	p.host.keys, p.host.lastLine = p.host.keys|p.bit(key), p.line
	switch h := p.host; key {
	case "health_flags":
		h.HealthStatus, err = parseFlags(value)
	case "weight":
		h.Weight, err = parseUint32(key, value)
	case "priority":
		h.Priority, err = parseUint32(key, value)
	case "hostname":
		h.Hostname = value
	case "region":
		h.Locality.Region = value
	case "zone":
		h.Locality.Zone = value
	case "sub_zone":
		h.Locality.SubZone = value
	default:
		if strings.HasPrefix(key, "cx_") || strings.HasPrefix(key, "rq_") {
			return addStat(h.HostStatus, key, value)
		}
	}
	return err
}

func addStat(h *adminv3.HostStatus, name, value string) error {
	n, err := strconv.ParseUint(value, 10, 64)
	if err != nil {
		return fmt.Errorf("invalid %s %q: expected an unsigned integer", name, value)
	}
	stat := &adminv3.SimpleMetric{Name: name, Value: n}
	if strings.HasSuffix(name, "_active") {
		stat.Type = adminv3.SimpleMetric_GAUGE
	}
	h.Stats = append(h.Stats, stat)
	return nil
}

func parseUint32(key, value string) (uint32, error) {
	n, err := strconv.ParseUint(value, 10, 32)
	if err != nil {
		return 0, fmt.Errorf("invalid %s %q: expected an unsigned 32-bit integer", key, value)
	}
	return uint32(n), nil
}
