package connfail

import (
	"strings"
	"testing"
)

func TestWindowsErrorsHaveTheSameCauses(t *testing.T) {
	t.Parallel()
	for windows, unix := range map[string]string{
		"connectex: No connection could be made because the target machine actively refused it.": "connect: connection refused",
		"connectex: Connection refused.":                                          "connect: connection refused",
		"wsarecv: An existing connection was forcibly closed by the remote host.": "read: connection reset by peer",
		"wsarecv: Connection reset by peer.":                                      "read: connection reset by peer",
	} {
		_, got, _ := Failure{Text: windows}.Explain()
		_, want, _ := Failure{Text: unix}.Explain()
		if got == "" || got != want {
			t.Errorf("%s: the cause is %q, want %q", windows, got, want)
		}
	}
}

func TestCodes(t *testing.T) {
	t.Parallel()
	for failure, want := range map[Failure]Code{
		{Text: "frame too large"}:                                   WrongProtocol,
		{Text: "frame too large", HTTP: 500}:                        Other,
		{Text: `malformed HTTP response "\x00"`, REST: true}:        WrongProtocol,
		{Text: `malformed HTTP response "\x15\x03"`, REST: true}:    NeedsTLS,
		{Text: "EOF", REST: true, Plaintext: true}:                  NeedsTLS,
		{Text: "EOF", REST: true}:                                   NeedsCertificate,
		{Text: "first record does not look like a TLS handshake"}:   NeedsPlaintext,
		{Text: InHandshake + ": " + NoAnswer}:                       NeedsPlaintext,
		{Text: InPreface + ": " + NoAnswer, Plaintext: true}:        NeedsTLS,
		{Text: "context deadline exceeded"}:                         TimedOut,
		{Text: "dial tcp 127.0.0.1:1: connect: connection refused"}: Refused,
	} {
		if got, cause, _ := failure.Explain(); got != want {
			t.Errorf("%+v: code %d (%s), want %d", failure, got, cause, want)
		}
	}
}

func TestOnlySilenceLeadsToTheTimeouts(t *testing.T) {
	t.Parallel()
	for failure, want := range map[Failure]bool{
		{Text: InHandshake + ": " + NoAnswer}:                true,
		{Text: InPreface + ": " + NoAnswer, Plaintext: true}: true,
		{Text: InPreface + ": EOF", Plaintext: true}:         false,
	} {
		if _, _, advice := failure.Explain(); strings.Contains(advice, "--timeout and --connect-timeout") != want {
			t.Errorf("%s: the advice is %q", failure.Text, advice)
		}
	}
}
