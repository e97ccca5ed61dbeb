package main

import (
	"os"
	"strconv"
	"strings"
	"testing"
)

func TestRejectionForTheMachineIsNoMiss(t *testing.T) {
	t.Chdir("../..") // for missesFile

	data, err := os.ReadFile(missesFile)
	if err != nil {
		t.Fatal(err)
	}
	var known []testCase
	for line := range strings.Lines(string(data)) {
		name, err := strconv.Unquote(strings.TrimSpace(line))
		if err != nil {
			t.Fatal(err)
		}
		known = append(known, testCase{name: name, envoy: "rejected"})
	}

	for reason, isMiss := range map[string]bool{
		"listener l: enable_mptcp is set but MPTCP is not supported by the operating system": false,
		"listener l: enable_mptcp can only be used with TCP listeners":                       true,
	} {
		err := report(append(known, testCase{name: "mptcp", envoy: reason}))
		if (err != nil) != isMiss {
			t.Errorf("%s: got error %v, want an error: %t", reason, err, isMiss)
		}
	}
}
