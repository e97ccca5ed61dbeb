package main

import (
	"log"
	"strings"
	"testing"
)

func TestLogKeepsPanics(t *testing.T) {
	t.Parallel()
	const want = "http: panic serving 127.0.0.1:5000: index out of range\n"

	var got strings.Builder
	logger := log.New(greetingFilter{&got}, "", 0)
	logger.Print(`Unsolicited response received on idle HTTP channel starting with "\x00\x00\x06\x04"; err=<nil>`)
	logger.Print(want)
	if got.String() != want {
		t.Errorf("the log is %q, want %q", got.String(), want)
	}
}
