package main

import (
	"bytes"
	"io"
)

// greetingFilter is an output for the standard logger. It drops the entry in which net/http quotes the greeting of a gRPC port
// that was asked over HTTP/1. That is routine in the search for a protocol, and http.Transport has no logger of its own.
type greetingFilter struct{ w io.Writer }

func (f greetingFilter) Write(entry []byte) (int, error) {
	if bytes.Contains(entry, []byte("Unsolicited response received on idle HTTP channel")) {
		return len(entry), nil
	}
	return f.w.Write(entry)
}
