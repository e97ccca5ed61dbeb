package admindump

import (
	"bytes"
	"encoding/json"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"
)

const (
	settingsPage = "/config_dump" // everything but endpoints
	// maxPattern keeps a request line within the limits of proxies in front of an admin interface.
	maxPattern = 6000
)

// Narrow requests the pages of an Envoy with the hosts of only some clusters. Envoy writes a page on its main thread,
// which takes seconds for all hosts of a large proxy. It is meant for one reading, which starts with DumpPage.
type Narrow struct {
	Names []string // of clusters or assignments; none stands for all
	// OnlyClusters is set if the caller needs neither listeners and routes nor the hosts of the control plane.
	OnlyClusters bool
	Request      func(page string) ([]byte, error)
	// IsRefusal recognizes the errors after which the whole page is worth trying.
	IsRefusal func(error) bool

	needed   []string // the clusters and assignments that the names lead to, once a dump has shown them
	pattern  string   // matches what the last dump was narrowed to
	filtered bool     // that includes its settings
}

// Get returns a page. It is the whole page if a name is unknown, so that the caller can list the names that exist.
func (n *Narrow) Get(page string) (data []byte, err error) {
	switch {
	case page == DumpPage && len(n.Names) > 0:
		data, err = n.dump()
	case page == ClustersPage && n.pattern != "": // older versions of Envoy ignore the filter
		data, err = n.Request(page + "&filter=" + n.pattern)
	}
	if data == nil && (err == nil || n.IsRefusal(err)) {
		return n.Request(page)
	}
	return data, err
}

// IsNarrowed reports whether the pages of the last reading lack the hosts of some clusters.
func (n *Narrow) IsNarrowed() bool { return n.pattern != "" }

// IsFiltered reports whether the last dump also lacks the other clusters, the listeners and the routes.
func (n *Narrow) IsFiltered() bool { return n.filtered }

// Subjects returns the names, with the clusters that they depend on as far as the last reading has shown these.
func (n *Narrow) Subjects() []string { return slices.Concat(n.Names, n.needed) }

// dump returns nil if the whole page is needed.
func (n *Narrow) dump() ([]byte, error) {
	n.pattern, n.filtered = "", false
	if pattern := anyOf(n.Names); n.OnlyClusters && pattern != "" {
		data, err := n.Request(DumpPage + "&name_regex=" + pattern)
		if err != nil {
			return nil, err
		}
		if d, err := Split(data); err == nil && anyOf(n.neededIn(d)) == pattern && len(d.Endpoints) == len(d.Static)+len(d.Active) {
			n.pattern, n.filtered = pattern, true
			return data, nil
		}
	}

	settings, err := n.Request(settingsPage)
	if err != nil {
		return nil, err
	}
	d, err := Split(settings)
	if err != nil || len(d.Endpoints) > 0 { // not Envoy's own interface; the caller reports a damaged page
		return settings, nil
	}

	n.needed = n.neededIn(d)
	pattern := anyOf(n.needed)
	if pattern == "" {
		return nil, nil
	}
	endpoints, err := n.Request(DumpPage + "&name_regex=" + pattern)
	if err != nil {
		return nil, err
	}

	data := withEndpoints(settings, endpoints)
	if data != nil {
		n.pattern = pattern
	}
	return data, nil
}

// neededIn returns the names of the clusters and assignments that an answer depends on, or nil if the dump lacks a name.
func (n *Narrow) neededIn(d *Dump) []string {
	related := map[string][]string{}
	for _, e := range slices.Concat(d.Static, d.Active, d.Warming) {
		c := cluster{ClusterSettings: ReadCluster(e.Cluster)}
		for _, other := range append([]string{c.service()}, c.candidates()...) {
			related[c.Name] = append(related[c.Name], other)
			related[other] = append(related[other], c.Name)
		}
	}
	if slices.ContainsFunc(n.Names, func(name string) bool { return related[name] == nil }) {
		return nil
	}

	var boot struct {
		Manager struct {
			Local string `json:"local_cluster_name"`
		} `json:"cluster_manager"`
	}
	_ = json.Unmarshal(d.Bootstrap, &boot) // whoever decodes the whole bootstrap reports its errors
	queue := append(slices.Clone(n.Names), boot.Manager.Local)
	if !n.OnlyClusters { // their hosts show whether the proxy is connected
		queue = slices.AppendSeq(queue, maps.Keys(Inspect(&Pages{Dump: d}).servers))
	}

	needed := map[string]bool{}
	for ; len(queue) > 0; queue = queue[1:] {
		if name := queue[0]; name != "" && !needed[name] {
			needed[name] = true
			queue = append(queue, related[name]...)
		}
	}
	return slices.Collect(maps.Keys(needed))
}

// anyOf returns a regular expression for a query that matches exactly the names, or "" if there are none or too many.
func anyOf(names []string) string {
	quoted := slices.Compact(slices.Sorted(slices.Values(names)))
	for i, name := range quoted {
		quoted[i] = regexp.QuoteMeta(name)
	}
	// Envoy does not read a plus sign as a space.
	pattern := strings.ReplaceAll(url.QueryEscape("^("+strings.Join(quoted, "|")+")$"), "+", "%20")
	if len(names) == 0 || len(pattern) > maxPattern {
		return ""
	}
	return pattern
}

// withEndpoints adds the endpoints section of a narrowed dump to a dump without one. It returns nil if there is none.
func withEndpoints(settings, narrowed []byte) []byte {
	var dump struct{ Configs []json.RawMessage }
	if json.Unmarshal(narrowed, &dump) != nil {
		return nil
	}
	for _, section := range dump.Configs {
		var header struct {
			Type string `json:"@type"`
		}
		if json.Unmarshal(section, &header) == nil && strings.HasSuffix(header.Type, ".EndpointsConfigDump") {
			end := bytes.LastIndexByte(settings, ']')
			return slices.Concat(settings[:end], []byte(","), section, settings[end:])
		}
	}
	return nil
}
