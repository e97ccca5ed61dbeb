package connect

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/model/subscription"
)

// encryption says whether a connection uses TLS.
type encryption int

const (
	preferTLS encryption = iota // nothing has asked for either; see mayFallBack
	requireTLS
	noTLS
)

// security is how a connection is encrypted, and why.
type security struct {
	encryption encryption
	reason     string // what has asked for it; empty for a default
	remedy     string // how to ask for the opposite; empty if the usual hint fits
	isTyped    bool   // the command line has asked for plaintext
}

// advice returns the remedy with its reason, or "".
func (s security) advice() string {
	switch {
	case s.remedy == "":
		return ""
	case s.encryption == noTLS:
		return s.remedy + ", because " + s.reason + " turns TLS off"
	}
	return s.remedy + ", because " + s.reason + " asks for TLS"
}

// peer is the other end of a connection.
type peer struct {
	address   string // as it was given; empty if the bootstrap names it
	isTyped   bool   // the address is on the command line
	isProxy   bool   // it was given as an admin interface or a client status service
	isProbed  bool   // it has no scheme, and edsctl finds out what it is
	bootstrap bootstrapSecurity
}

// bootstrapSecurity is what a bootstrap says about an address.
type bootstrapSecurity int

const (
	saysNothing bootstrapSecurity = iota
	plaintextHere
	tlsHere
	tlsElsewhere // the address may be another way to its server, such as a forwarded port
)

func securityInBootstrap(b *xds.Bootstrap, list *subscription.List, target string) bootstrapSecurity {
	isTarget := func(other string) bool { return subscription.Address(other) == subscription.Address(target) }
	isMainServer := isTarget(b.Target) || slices.ContainsFunc(list.Replicas(), isTarget)
	switch {
	case isMainServer && b.Plaintext:
		return plaintextHere
	case isMainServer, list.Encrypts(target):
		return tlsHere
	case b.Target != "" && !b.Plaintext && list.Clone().SelectServer(target):
		return tlsElsewhere
	}
	return saysNothing
}

// securityFlags are the flags that bear on encryption, with their origins.
type securityFlags struct {
	typed, setting           encryption // what --plaintext asks for on the command line, and from a variable or file
	hasTLSFlags, hasTypedTLS bool
}

func (f *Flags) securityFlags() securityFlags {
	typedTLS := flagset.TypedFlags(f.FlagSet, "insecure", "cacert", "cert", "key", "servername")
	flags := securityFlags{hasTLSFlags: f.hasTLSFlags(), hasTypedTLS: len(typedTLS) > 0}
	asked := requireTLS
	if f.plaintext {
		asked = noTLS
	}

	switch {
	case !f.FlagSet.Changed("plaintext"):
	case flagset.IsOnCommandLine(f.FlagSet.Lookup("plaintext")):
		flags.typed = asked
	default:
		flags.setting = asked
	}
	return flags
}

func (f *Flags) hasTLSFlags() bool {
	return f.insecure || f.caCert != "" || f.cert != "" || f.key != "" || f.serverName != ""
}

// skipsVerification reports whether --insecure applies. A variable or a setting is for many servers, so it does not turn off the
// checks that keep a bootstrap's credentials from the wrong one.
func (f *Flags) skipsVerification(b *xds.Bootstrap) bool {
	return f.insecure && (!b.VerifiesServer() || flagset.IsOnCommandLine(f.FlagSet.Lookup("insecure")))
}

// isTyped reports whether the command line has an address, including its scheme.
func (f *Flags) isTyped(address string) bool {
	words := slices.Concat(f.FlagSet.Args(), flagset.TypedFlags(f.FlagSet, "server", "admin", "csds", "against", "caller-file"))
	return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(word, source.WithoutQuery(address)) })
}

// decideSecurity is the one place that chooses between TLS and plaintext. The first case that applies wins, so a setting
// cannot turn off the TLS that the command line or the bootstrap asks for.
func decideSecurity(p peer, f securityFlags) (security, error) {
	const setting = "EDSCTL_PLAINTEXT or the user's settings file"
	name, _, hasScheme := strings.Cut(p.address, "://")
	scheme := strings.ToLower(name) + "://"
	isSecureURL := scheme == "https://" || scheme == "grpcs://"
	isPlainURL := scheme == "http://" || scheme == "grpc://"
	isPlainSocket := strings.HasPrefix(p.address, "unix:") && !p.isProbed
	byPlainURL := security{encryption: noTLS, reason: scheme, remedy: "begin the address with https://", isTyped: p.isTyped}
	withTLS := func(reason, remedy string) security {
		return security{encryption: requireTLS, reason: reason, remedy: remedy}
	}
	withoutTLS := func(reason string) security {
		return security{encryption: noTLS, reason: reason, remedy: "add --plaintext=false"}
	}

	switch {
	case f.hasTLSFlags && f.typed == noTLS, f.hasTLSFlags && !f.hasTypedTLS && f.setting == noTLS:
		return security{}, exit.Usagef("--plaintext cannot be combined with TLS flags")
	case isPlainURL && f.typed == requireTLS:
		return security{}, exit.Usagef("--plaintext=false cannot be combined with %s; to use TLS, write https://", scheme)
	case isPlainURL && f.hasTLSFlags && !p.isProxy:
		return security{}, exit.Usagef("%s cannot be combined with TLS flags; to use TLS, write https://", scheme)

	case isSecureURL && p.isProxy:
		return withTLS(scheme, ""), nil
	case f.typed == noTLS:
		return security{encryption: noTLS, reason: "--plaintext", isTyped: true}, nil
	case f.hasTLSFlags:
		return withTLS("a flag", "replace the TLS flags with --plaintext"), nil
	case f.typed == requireTLS:
		return withTLS("--plaintext=false", "pass --plaintext instead"), nil
	case isSecureURL:
		return withTLS(scheme, "add --plaintext"), nil
	case f.setting == requireTLS && !p.isProxy:
		return withTLS(setting, "add --plaintext"), nil
	case isPlainURL && p.isTyped:
		return byPlainURL, nil
	case isPlainSocket && p.isTyped && p.bootstrap == tlsElsewhere:
		return withoutTLS("unix:"), nil
	case p.bootstrap == tlsHere, p.bootstrap == tlsElsewhere:
		return withTLS("the bootstrap", "add --plaintext"), nil

	case isPlainURL:
		return byPlainURL, nil
	case p.isProxy:
		return security{encryption: noTLS}, nil
	case f.setting == noTLS:
		return withoutTLS(setting), nil
	case isPlainSocket:
		return withoutTLS("unix:"), nil
	case p.bootstrap == plaintextHere:
		return withoutTLS("the bootstrap"), nil
	case hasScheme:
		return withTLS(scheme, ""), nil
	}
	return security{encryption: preferTLS}, nil
}
