package xds

import (
	"strings"
	"testing"

	"google.golang.org/grpc/codes"
)

func TestSizeLimitNamesItsOwner(t *testing.T) {
	failed := &StreamError{Code: codes.ResourceExhausted, Text: "grpc: received message larger than max (2000 vs. 1000)"}
	for ownLimit, want := range map[int]string{0: "MaxRecvMsgSize", 1000: "--max-msg-size"} {
		_, hints := ExplainClose(failed, Options{Dial: Dial{MaxMsgSize: ownLimit}})
		if len(hints) != 1 || !strings.Contains(hints[0], want) {
			t.Errorf("with the limit %d, the hints are %q, want %s", ownLimit, hints, want)
		}
	}
}
