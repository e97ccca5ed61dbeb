package route

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/diag"
)

// entry is a way in which a request may enter a proxy.
type entry struct {
	chain *chain
	conn  connection
	// refusal is why Envoy closes the connection, if it does.
	refusal string
	// byMatcher is set if a filter_chain_matcher chooses the chain, so that it may be any other of the listener's.
	byMatcher bool
	notes     diag.Notes
}

// Find returns the flow of a request, or nil if no listener has the given name, address or port. An empty listener
// stands for the only one that can receive the request. An empty host stands for the target of an API listener,
// or else for the first domain of the only virtual host.
func (t *Table) Find(r Request, listener string) (*Flow, error) {
	if r.Host == "" {
		return t.findByTarget(r, listener)
	}

	_, port := splitPort(r.Host)
	if _, err := strconv.Atoi(listener); err == nil {
		port = listener
	}
	port = cmp.Or(port, map[string]string{"http": "80", "https": "443"}[r.Scheme])

	var entries []entry
	for _, chains := range t.byListener() {
		entries = append(entries, enter(chains, r, listener, port)...)
	}
	entries = bestEntries(entries, r, port)
	if len(entries) == 0 {
		return nil, nil
	}

	first := entries[0]
	for _, e := range entries[1:] {
		// Between the chains of one listener the choice does not matter if no request is followed into them.
		entersOtherChain := e.chain != first.chain && !e.byMatcher && e.refusal == ""
		if e.chain.Listener != first.chain.Listener || entersOtherChain {
			var names []string
			for _, e := range entries {
				names = append(names, e.chain.Name)
			}
			return nil, severalListeners(slices.Compact(names))
		}
	}
	return &Flow{Name: r.Host + r.Path, chain: first.chain, request: &r, entry: first}, nil
}

// bestEntries keeps the entries that a request most likely means. Earlier criteria take precedence.
func bestEntries(entries []entry, r Request, port string) []entry {
	entries = prefer(entries, func(e entry) bool { return e.chain.listensOn(port) })
	entries = prefer(entries, func(e entry) bool { return port != "" && e.chain.port() == port })
	entries = prefer(entries, func(e entry) bool { return e.chain.isAPIListener() && e.chain.Name == r.Host })
	entries = prefer(entries, func(e entry) bool { return !deployment.IsMonitoring(e.chain.HTTP) })
	entries = prefer(entries, func(e entry) bool { return e.refusal == "" })
	entries = prefer(entries, func(e entry) bool { return !isUDP(e.chain.Listener) })
	entries = prefer(entries, func(e entry) bool {
		if e.chain.Config == nil {
			return e.chain.isHTTP() || e.byServerName()
		}
		return findHost(e.chain.Config, e.chain.receive(r, diag.Envoy), diag.Envoy) != nil
	})
	entries = prefer(entries, func(e entry) bool { return e.chain.isHTTP() || e.byServerName() })

	if len(entries) == 2 && slices.ContainsFunc(entries, entry.byServerName) { // one host on an HTTP and an HTTPS listener
		entries = chooseScheme(entries)
	}
	return entries
}

func (e entry) byServerName() bool {
	return e.conn.serverNameRank(e.chain.Filters.GetFilterChainMatch()) > 0
}

// byListener groups the chains. A route configuration without a listener is a group of its own.
func (t *Table) byListener() [][]*chain {
	var groups [][]*chain
	for i, c := range t.chains {
		if i == 0 || c.Listener == nil || c.Listener != t.chains[i-1].Listener {
			groups = append(groups, nil)
		}
		groups[len(groups)-1] = append(groups[len(groups)-1], c)
	}
	return groups
}

// enter returns the ways in which a request may enter the chains of one listener, or none if name refers to another.
func enter(chains []*chain, r Request, name, port string) []entry {
	named := keep(chains, func(c *chain) bool { return c.calledBy(name) })
	if len(named) == 0 {
		return nil
	}
	c := named[0]
	forced, matcher := len(chains) > 1 && name == c.Name, c.Listener.GetFilterChainMatcher() != nil
	if c.Filters == nil || matcher {
		var entries []entry
		for _, c := range named {
			entries = append(entries, entry{chain: c, byMatcher: matcher && !forced})
		}
		return entries
	}
	var entries []entry
	for _, scheme := range []string{"https", "http"} {
		if cmp.Or(r.Scheme, scheme) == scheme {
			entries = append(entries, connect(c.Listener, r, port, scheme == "https").enter(chains)...)
		}
	}
	if !forced {
		return chooseScheme(entries)
	}
	if slices.ContainsFunc(entries, func(e entry) bool { return e.chain == c && e.refusal == "" }) {
		return []entry{{chain: c}}
	}
	return []entry{{chain: c, notes: diag.Notes{{Code: "filter_chain_match", Text: "Envoy would not give the request to this filter chain; the shares assume that it does"}}}}
}

func (conn connection) enter(chains []*chain) []entry {
	possible, open := conn.choose(chains)
	var entries []entry
	for _, c := range possible {
		e := entry{chain: cmp.Or(c, chains[0]), conn: conn, refusal: conn.refusal(c)}
		if len(possible) > 1 {
			e.notes.Add(diag.Note{Code: "filter_chain_match", Text: fmt.Sprintf("the choice of the filter chain also depends on %s; the shares assume %s", strings.Join(open, " and "), e.chain.Name)})
		}
		entries = append(entries, e)
	}
	return entries
}

// chooseScheme keeps the entries of one scheme. That is plain text, unless only TLS works or leads to a chain that is
// meant for the request.
func chooseScheme(entries []entry) []entry {
	entries = prefer(entries, func(e entry) bool { return e.refusal == "" })
	plain := keep(entries, func(e entry) bool { return !e.conn.tls })
	secure := keep(entries, func(e entry) bool { return e.conn.tls })
	isMeant := func(e entry) bool {
		isOnlyWayToHTTP := e.chain.isHTTP() && !plain[0].chain.isHTTP()
		return e.byServerName() || isOnlyWayToHTTP
	}

	switch {
	case len(plain) == 0:
		return secure
	case len(secure) == 0:
		return plain
	case secure[0].refusal != "":
		return secure // its reason mentions a missing inspector
	case !slices.ContainsFunc(secure, isMeant):
		return plain
	}

	for i := range secure {
		secure[i].notes.Add(diag.Note{Code: "scheme", Text: "the request is assumed to use TLS; with http:// it takes filter chain " + plain[0].chain.Name})
	}
	return secure
}

func keep[T any](all []T, test func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), func(item T) bool { return !test(item) })
}

// prefer narrows entries to those that pass a test, unless none does.
func prefer(entries []entry, test func(entry) bool) []entry {
	if kept := keep(entries, test); len(kept) > 0 {
		return kept
	}
	return entries
}
