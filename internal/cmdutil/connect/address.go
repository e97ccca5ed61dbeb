package connect

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/edsctl/edsctl/internal/base/cmdline"
	"github.com/edsctl/edsctl/internal/base/connfail"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/pkg/diag"
)

// probeInterval is the pause between attempts to find a server that is not up yet.
const probeInterval = 500 * time.Millisecond

// Identify finds out what is at an address without a scheme, and returns the source with its scheme.
func (c Connector) Identify(ctx context.Context, env *console.Process, say *Remarks, ref source.Ref) (ProbedRef, error) {
	d, sec, err := c.proxyDial(env, peer{address: ref.Address, isProbed: true})
	if err != nil {
		return ProbedRef{Ref: ref}, err
	}
	probed := d
	if c.bootstrap != "" { // it may require TLS or a pinned name, which the probe does not know
		probed.Headers, probed.TokenFile = nil, ""
	}
	found, err := c.probe(ctx, say, probed, sec)
	if err != nil {
		return ProbedRef{Ref: ref}, err
	}
	if !found.IsAdmin {
		ref.Scheme = source.XDS
		return ProbedRef{Ref: ref, discovery: discovery{found: &found}}, nil
	}

	ref.Scheme = source.Admin
	same := []string{string(source.Admin) + ref.Arg}
	switch {
	case !found.LacksTLS:
		ref.Address = "https://" + ref.Address
		same = append([]string{ref.Address}, ref.Names...)
	case d.Plaintext, c.BesideControlPlane:
	case !sec.mayExpose(ref.Address, payload{fromFlags: hasHeaders(d)}):
		return ProbedRef{Ref: ref}, c.plaintextError(ref.Address, keepsCredentials)
	case sec.encryption == requireTLS:
		return ProbedRef{Ref: ref}, c.plaintextError(ref.Address, sec.reason+" asks for TLS")
	}
	if !c.BesideControlPlane {
		same = append(same, c.AccessFlags()...)
	}
	say.NotesAbout("", diag.Notes{{Text: "found an Envoy; this is the same as " + cmdline.Join(same), Routine: true}})
	return ProbedRef{Ref: ref}, nil
}

// probe is source.Identify. If there is no sign of a server, it either waits for one, or leaves the explanation to the request
// that follows.
func (c Connector) probe(ctx context.Context, say *Remarks, d xds.Dial, sec security) (source.Found, error) {
	for isFirst := true; ; isFirst = false {
		found, err := source.Identify(ctx, d)
		failed, isAbsent := errors.AsType[*xds.StreamError](err)
		switch {
		case !isAbsent:
			return found, err
		case !c.WaitsForServer:
			return source.Found{IsUnknown: true}, nil
		}
		err = source.ConnectionError(xds.Options{Dial: d, Transport: xds.REST}, sec.advice(), failed)
		if code, _, _ := (connfail.Failure{Text: failed.Text}).Explain(); code == connfail.TimedOut { // it may ignore only the probe
			err = hint.Add(err, source.SchemeHints(d.Target)...)
		}
		if isFirst {
			say.Note(err.Error() + "; retrying")
			say.Hints(hint.Of(err)...)
		}
		select {
		case <-time.After(probeInterval):
		case <-ctx.Done():
			return found, err
		}
	}
}

// mayFallBack reports whether the server has no TLS and plaintext is safe: nothing has asked for TLS, the server is on this
// machine, and no credential would be exposed. known is nil if the server was not probed yet.
func (c Connector) mayFallBack(ctx context.Context, say *Remarks, d xds.Dial, known *source.Found, sec security, p payload) (bool, error) {
	if d.Plaintext {
		return false, nil
	}

	obstacle := ""
	switch {
	case sec.encryption == requireTLS:
		obstacle = sec.reason + " asks for TLS"
	case !source.IsLocal(d.Target):
		obstacle = staysLocal
	case !sec.mayExpose(d.Target, p):
		obstacle = keepsCredentials
	}

	var found source.Found
	switch {
	case known != nil:
		found = *known
	case obstacle == "":
		var err error
		if found, err = c.probe(ctx, say, d, sec); err != nil {
			return false, err
		}
	}

	if found.IsAdmin {
		return false, hint.With(fmt.Errorf("%s is the admin interface of an Envoy, not a control plane", d.Target), "write "+string(source.Admin)+d.Target)
	}
	if found.LacksTLS && obstacle != "" {
		return false, c.plaintextError(d.Target, obstacle)
	}
	return found.LacksTLS, nil
}

// The reasons for not falling back to plaintext.
const (
	staysLocal       = "edsctl falls back to plaintext only on this machine"
	keepsCredentials = "edsctl sends no header or token in plaintext unasked"
)

func (f *Flags) plaintextError(target, obstacle string) error {
	remedy := connfail.Failure{HasTLSFlags: f.hasTLSFlags()}.UsePlaintext()
	err := fmt.Errorf("%s: the server does not speak TLS, and %s", target, obstacle)
	return hint.With(err, append(f.unsetHints(), "to connect without TLS, "+remedy)...)
}

// AccessFlags returns the typed flags without which the server cannot be reached.
func (f *Flags) AccessFlags() []string {
	return flagset.TypedFlags(f.FlagSet, "insecure", "cacert", "cert", "key", "servername", "authority", "header", "bearer-token-file", "kubeconfig", "context")
}

// proxyCommand returns the command that asks the same server with a proxy's bootstrap. It names the server, because a
// bootstrap often has the address that a container sees, and a bare address beside --bootstrap may be taken for a name.
func (f *Flags) proxyCommand(conn *connection, names []string) string {
	names = names[:min(len(names), phrase.Many)] // enough to see whether the server answers
	protocol := flagset.TypedFlags(f.FlagSet, "as", "transport", "service", "transport-version", "resource-version")
	words := slices.Concat([]string{"edsctl", "fetch"}, conn.serverWords(), names, f.AccessFlags(), protocol)
	if conn.Dial.Plaintext {
		words = append(words, "--plaintext")
	}
	return cmdline.Join(append(words, "--bootstrap", "FILE"))
}
