// Package hostlist reads lists of hosts: tables with a header, and plain lines of addresses.
package hostlist

import (
	"fmt"
	"net"
	"net/netip"
	"strings"
	"unicode"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/text/plaintext"
	"github.com/edsctl/edsctl/pkg/diag"
)

// MarkNamespace is the metadata namespace in which edit sync marks the endpoints that have left the list. No proxy reads it.
const MarkNamespace = "edsctl"

// List is a parsed list of hosts.
type List struct {
	Hosts     []*Host
	Notes     diag.Notes // about rows and columns that were ignored
	HasHeader bool
	// HasServices is set for a table with a service or cluster column; see Select.
	HasServices bool
	// OtherService is set by Select if all rows have one service, which is not among the names.
	OtherService string
	OpenEnd      OpenEnd

	header header
}

// OpenEnd is the last value of a list if nothing follows it, not even a line break. It may have been cut short.
type OpenEnd struct {
	Text, Column string
	Line         int
}

// Parse reads a table if the text has a header with an address column, and otherwise plain addresses. Errors name the line.
func Parse(data []byte) (*List, error) {
	text, err := plaintext.Decode(data)
	if err != nil {
		return nil, err
	}
	h, err := findHeader(text)
	switch {
	case err != nil:
		return nil, err
	case h == nil:
		return parsePlain(text)
	}

	list, err := h.parseRows(text[h.end:])
	if err == nil {
		unifySpellings(list.Hosts)
	}
	return list, err
}

// FillPort gives the port to the hosts that have none. If port is empty, such a host is an error.
func (l *List) FillPort(port string) error {
	for _, h := range l.Hosts {
		if !h.NeedsPort {
			continue
		}
		if port == "" {
			return hint.With(h.Errorf("address %q has no port", h.Socket().GetAddress()), "give one with --port, or in the list")
		}
		number, err := ParsePort(port)
		if err != nil {
			return h.Errorf("address %q has no port, and the given %w", h.Socket().GetAddress(), err)
		}
		h.SetPort(number)
	}
	return nil
}

// parsePlain reads addresses that are separated by line breaks, spaces, commas or semicolons. Any other word is an error,
// because it may be the message of a command that failed, or a column whose meaning is unknown.
func parsePlain(text string) (*List, error) {
	list := &List{}
	number := 0
	for line := range strings.Lines(text) {
		number++
		for _, word := range plainWords(line) {
			if !isHost(word) && !strings.HasPrefix(word, "unix:") {
				return nil, notAnAddress(word, number, text)
			}
			h, err := ParseHost(word)
			if err != nil {
				return nil, fmt.Errorf("line %d: %w", number, err)
			}
			h.Line = number
			if n := len(list.Hosts); n > 0 && list.Hosts[n-1].Line == number && !sameKind(list.Hosts[n-1], h) {
				return nil, hint.With(h.Errorf("found an IP address and a host name on one line"), headerHint)
			}
			list.Hosts = append(list.Hosts, h)
			list.OpenEnd = OpenEnd{}
			if strings.HasSuffix(line, word) {
				list.OpenEnd = OpenEnd{word, "address", number}
			}
		}
	}
	return list, nil
}

const headerHint = `a list with several columns needs a header, such as "address,port,zone", and commas, semicolons or tabs between them`

func notAnAddress(word string, line int, text string) error {
	const longest = 60
	err := fmt.Errorf(`line %d: expected a header with an "address" column, or IP or IP:PORT, but found %.*q`, line, longest, word)
	if start := strings.TrimSpace(text); strings.HasPrefix(start, "[") || strings.HasPrefix(start, "{") {
		return hint.With(err, "extract the addresses with jq; for an array of them, use jq -r '.[]'")
	}
	return hint.With(err, headerHint)
}

// sameKind reports whether both hosts are IP addresses or neither is. A mixed line is a row of a table, as in /etc/hosts.
func sameKind(a, b *Host) bool {
	return IsIP(a.Socket().GetAddress()) == IsIP(b.Socket().GetAddress())
}

// plainWords splits a line, without its comment and quotes.
func plainWords(line string) []string {
	if !isFormulaError(strings.TrimSpace(line)) {
		line, _, _ = strings.Cut(line, "#")
	}
	return strings.FieldsFunc(line, func(r rune) bool { return isBlank(r) || strings.ContainsRune(`,;|"'`, r) })
}

// isBlank includes the invisible characters that come with text copied from a web page.
func isBlank(r rune) bool { return unicode.IsSpace(r) || unicode.Is(unicode.Cf, r) }

// hostName requires a domain, so that "null" and "None" are not taken for hosts.
var hostName = lazy.Regexp(`^([\w-]+\.)+[A-Za-z][\w-]*\.?(:\d+)?$`)

// IsIP reports whether a word is an IP address, with or without a port.
func IsIP(word string) bool {
	if host, _, err := net.SplitHostPort(word); err == nil {
		word = host
	}
	_, err := netip.ParseAddr(withoutBrackets(word))
	return err == nil
}

func isHost(word string) bool { return IsIP(word) || hostName().MatchString(word) }

func withoutBrackets(address string) string {
	if strings.HasPrefix(address, "[") && strings.HasSuffix(address, "]") {
		return address[1 : len(address)-1]
	}
	return address
}

// ParseHost is NewHost for an address that may lack its port.
func ParseHost(address string) (*Host, error) {
	if err := CheckText(address); err != nil {
		return nil, err
	}
	if _, _, err := net.SplitHostPort(address); err == nil || address == "" || strings.HasPrefix(address, "unix:") {
		return NewHost(address)
	}
	h, err := NewHost(net.JoinHostPort(withoutBrackets(address), "0"))
	if err != nil {
		return NewHost(address) // for an error that quotes the address as it was written
	}
	h.NeedsPort = true
	return h, nil
}
