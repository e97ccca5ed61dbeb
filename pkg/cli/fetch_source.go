package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/pkg/internal/base/hint"
	"github.com/edsctl/edsctl/pkg/internal/load/source"
	"github.com/edsctl/edsctl/pkg/internal/model/subscription"
	"github.com/edsctl/edsctl/pkg/xds"
)

const sourceHelp = `A SOURCE is HOST:PORT, and may end in /NAME. edsctl finds out whether it is a
control plane (xds://HOST:PORT) or an Envoy (admin://HOST:PORT). It can also be
a REST server's URL, a pod (k8s://NAMESPACE/POD) or a gRPC client
(csds://HOST:PORT). --server, --bootstrap, --admin and --csds can name it too.`

// takeSource removes the source URL from the arguments of fetch or watch, if there is one, and lets it replace the
// values of --server, --admin and --csds. It returns the names of the assignments.
func (c *clientFlags) takeSource(ctx context.Context, env *Env, f *xdsFlags, args []string) (names []string, err error) {
	var addressFlag string // the one on the command line
	for _, name := range []string{"server", "admin", "csds"} {
		if isOnCommandLine(f.flags.Lookup(name)) {
			addressFlag = name
		}
	}
	hasSourceFlag := addressFlag != "" || isOnCommandLine(f.flags.Lookup("bootstrap"))

	for _, arg := range args {
		ref, isSource := source.Parse(arg)
		usesServerFlag := addressFlag == "server" && ref.Scheme == source.XDS && ref.Address == ""
		switch {
		case !isSource, ref.IsHTTP() && ref.Scheme == source.Admin && hasSourceFlag:
			names = append(names, arg) // a cluster may be named like a web address
		case c.url != nil:
			return nil, usageError(hint.With(errors.New("only one source can be given"), "use 'edsctl status' to compare several proxies"))
		case addressFlag != "" && !usesServerFlag:
			return nil, usagef("%s cannot be combined with --%s", source.RedactURL(arg), addressFlag)
		default:
			c.url = &ref
			names = append(names, ref.Names...)
		}
	}

	if c.url == nil {
		return distinctNames(slices.Concat(c.takeBareAddress(ctx, env, f, names), c.names))
	}
	if err := c.useURL(f); err != nil {
		return nil, err
	}
	return distinctNames(slices.Concat(names, c.names))
}

// takeBareAddress removes HOST:PORT from the names if nothing else names a source, or if it is the bootstrap's server. If several
// look like an address, a local one is the likeliest.
func (c *clientFlags) takeBareAddress(ctx context.Context, env *Env, f *xdsFlags, args []string) (names []string) {
	hasSource := f.server != "" || c.admin.value != "" || c.csds.value != ""
	if hasSource {
		return args
	}

	isAddress := func(arg string) bool {
		_, ok := source.ParseBare(arg)
		return ok
	}
	i := slices.IndexFunc(args, isAddress)
	if i < 0 {
		return args
	}

	b, err := f.readBootstrap(ctx, env)
	if err != nil { // it is reported later
		return args
	}
	if b.Target != "" {
		return f.takeBootstrapServer(b, args)
	}

	isLocal := func(arg string) bool {
		ref, ok := source.ParseBare(arg)
		return ok && source.IsLocal(ref.Address)
	}
	i = max(i, slices.IndexFunc(args, isLocal))
	ref, _ := source.ParseBare(args[i])
	c.url = &ref
	return slices.Concat(args[:i], ref.Names, args[i+1:])
}

// takeBootstrapServer removes the address of the bootstrap's own server from the names. Any other HOST:PORT stays, because
// that is also the form of a gRPC target.
func (f *xdsFlags) takeBootstrapServer(b *xds.Bootstrap, args []string) (names []string) {
	list := source.NewProxy(b.Node, f.envoyBootstrap).Subscriptions
	for i, arg := range args {
		switch ref, isAddress := source.ParseBare(arg); {
		case !isAddress:
		case subscription.Address(ref.Address) == subscription.Address(b.Target):
			return slices.Concat(args[:i], ref.Names, args[i+1:])
		case f.bootstrap != "" && list.IsHostOfMainServer(ref.Address): // a replica other than the first
			f.server = ref.Address
			return slices.Concat(args[:i], ref.Names, args[i+1:])
		}
	}
	return args
}

// useURL overrides what variables and configuration files say about the source.
func (c *clientFlags) useURL(f *xdsFlags) error {
	c.admin = countedString{}
	c.csds = countedString{}
	switch {
	case c.url.Scheme != source.XDS && c.url.Address == "":
		return usagef("%s must be followed by HOST:PORT or unix:PATH", c.url.Scheme)
	case c.url.Scheme != source.XDS:
		f.server = ""
		if !isOnCommandLine(f.flags.Lookup("bootstrap")) {
			f.bootstrap = ""
		}
	case c.url.Address != "":
		flags, err := f.forServer(string(source.XDS), *c.url)
		if err != nil {
			return err
		}
		f.server = flags.server
	}
	return nil
}

// clientAddress is where a running client is, and how the user said so.
type clientAddress struct {
	label   string // the flag or the scheme
	scheme  source.Scheme
	address string
}

// address returns the running client that the URL or the flags name, or nil.
func (c *clientFlags) address() (*clientAddress, error) {
	if c.url != nil && c.url.Scheme != source.XDS {
		return &clientAddress{string(c.url.Scheme), c.url.Scheme, c.url.Address}, nil
	}
	given := c.admin
	at := &clientAddress{"--admin", source.Admin, given.value}
	if c.csds.value != "" {
		given = c.csds
		at = &clientAddress{"--csds", source.CSDS, given.value}
	}
	switch {
	case given.value == "":
		return nil, nil
	case c.admin.value != "" && c.csds.value != "":
		return nil, usagef("--admin and --csds cannot be combined")
	case given.count > 1:
		return nil, usageError(hint.With(fmt.Errorf("%s can be given only once", at.label), "use 'edsctl status' to compare several proxies"))
	}
	return at, nil
}
