package hoststatus

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	adminv3 "github.com/envoyproxy/go-control-plane/envoy/admin/v3"
)

// Cluster names, addresses and values may all contain the separator "::", so a line cannot simply be split at it.
var (
	clusterLine = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`^(.+?)::(observability_name|eds_service_name|added_via_api|version_info|default_priority|high_priority|outlier)::(.*)$`)
	})
	hostLine = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`^((.+?)::(\[.+?\]:\d+|\d+\.[\d.]+:\d+|envoy://.+?|[/@].*?|[^:]+)::)([a-z]+_\w+|hostname|weight|region|zone|canary|priority)::(.*)$`)
	})
)

// textParser reads the text form of /clusters, in which the lines of a host are adjacent.
type textParser struct {
	*builder
	host      *adminv3.HostStatus
	prefix    string   // "CLUSTER::ADDRESS::" of host
	keys      []string // seen so far for host
	firstKeys []string // of the first host
}

func parseText(src []byte) (*Report, error) {
	p := &textParser{builder: newBuilder()}
	if err := p.read(src, p.parseLine); err != nil {
		return nil, err
	}
	if err := p.endHost(); err != nil {
		return nil, &SyntaxError{p.line, err}
	}
	return p.report, nil
}

func (p *textParser) parseLine(line string) error {
	if rest, ok := strings.CutPrefix(line, p.prefix); ok && p.host != nil {
		// A repeated key starts another host: a static cluster may list an address twice.
		if key, value, ok := strings.Cut(rest, "::"); ok && !slices.Contains(p.keys, key) {
			return p.setHostField(key, value)
		}
	}
	if err := p.endHost(); err != nil {
		return err
	}
	if m := clusterLine().FindStringSubmatch(line); m != nil {
		switch c := p.cluster(m[1]); m[2] {
		case "observability_name":
			c.ObservabilityName = m[3]
		case "eds_service_name":
			c.EdsServiceName = m[3]
		case "added_via_api":
			c.AddedViaApi = m[3] == "true"
		}
		return nil
	}
	m := hostLine().FindStringSubmatch(line)
	if m == nil {
		return errors.New("expected CLUSTER::ADDRESS::KEY::VALUE, as printed by Envoy's /clusters")
	}
	host, err := p.addHost(m[2], m[3])
	if err != nil {
		return err
	}
	p.host, p.prefix = host, m[1]
	return p.setHostField(m[4], m[5])
}

// endHost checks that the current host is complete. A key that every host lacks was filtered out on purpose; one that
// only some lack means that the text was cut.
func (p *textParser) endHost() error {
	if p.host == nil {
		return nil
	}
	if p.firstKeys == nil {
		p.firstKeys = slices.Clone(p.keys)
	}
	for _, key := range []string{"health_flags", "weight", "region", "zone", "sub_zone", "priority"} {
		if slices.Contains(p.keys, key) {
			continue
		}
		if key == "health_flags" || slices.Contains(p.firstKeys, key) {
			return fmt.Errorf("the output is incomplete: %q is missing", p.prefix+key)
		}
		p.report.HealthOnly = true
	}
	p.host, p.keys = nil, p.keys[:0]
	return nil
}

// maxHostKeys is far above the 19 keys that Envoy prints, and keeps the search for repeated keys linear.
const maxHostKeys = 100

func (p *textParser) setHostField(key, value string) (err error) {
	if p.keys = append(p.keys, key); len(p.keys) > maxHostKeys {
		return fmt.Errorf("more than %d lines for one host", maxHostKeys)
	}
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
			return addStat(h, key, value)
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
