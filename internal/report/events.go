package report

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"
)

// This file has the parts of the lines that serve and watch print for the events of a stream.

// ShortVersion cuts versions that are hashes, of which the beginning is enough, and any that are very long: istiod's begin
// with the time, and differ at the end.
func ShortVersion(v string) string {
	const most = 40
	isHash := strings.Trim(v, "0123456789abcdefABCDEF") == ""
	if r := []rune(v); len(r) > most || isHash && len(r) > 16 {
		return string(r[:12]) + "..."
	}
	return v
}

// ShortType is the last element of a type URL.
func ShortType(url string) string { return url[strings.LastIndex(url, ".")+1:] }

// LastLine is where Envoy's reasons stand: the resource comes first.
func LastLine(s string) string {
	s = strings.TrimRight(s, "\n")
	return strings.TrimPrefix(s[strings.LastIndex(s, "\n")+1:], ": ")
}

// WriteJSONLine writes a value as one line of JSON.
func WriteJSONLine(w io.Writer, v any) error {
	data, err := json.Marshal(v)
	if err != nil {
		return fmt.Errorf("write JSON: %w", err)
	}
	_, err = w.Write(append(data, '\n'))
	return err
}
