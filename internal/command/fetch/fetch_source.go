package fetch

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/pflag"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/cmdutil/connect"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/model/subscription"
)

const sourceHelp = `A SOURCE is HOST:PORT, and may end in /NAME. edsctl finds out whether it is a
control plane (xds://HOST:PORT) or an Envoy (admin://HOST:PORT). It can also be
a REST server's URL, a pod (k8s://NAMESPACE/POD) or a gRPC client
(csds://HOST:PORT). --server, --bootstrap, --admin and --csds can name it too.`

// givenSource is what the command line of fetch or watch asks for.
type givenSource struct {
	url    *source.Ref // the source among the arguments, if any
	server connect.Server
	names  []string // of the assignments
}

// chooseSource separates the source from the names. A source among the arguments overrides --server, --admin and --csds.
func (c *clientFlags) chooseSource(ctx context.Context, env *console.Process, f *connect.Flags, args []string) (givenSource, error) {
	url, names, err := takeURL(f.FlagSet, args)
	if err != nil {
		return givenSource{}, err
	}

	given := givenSource{url: url, server: f.GivenServer(), names: names}
	switch {
	case url != nil:
		if given.server, err = serverForURL(f, *url); err != nil {
			return givenSource{}, err
		}
	case given.server.Address == "" && c.admin.Value == "" && c.csds.Value == "":
		given = takeBareAddress(ctx, env, given.server, names)
	}

	given.names, err = distinctNames(slices.Concat(given.names, c.names))
	return given, err
}

// takeURL splits the arguments into the source URL, if there is one, and the names.
func takeURL(flags *pflag.FlagSet, args []string) (url *source.Ref, names []string, err error) {
	var addressFlag string // the one on the command line
	for _, name := range []string{"server", "admin", "csds"} {
		if flagset.IsOnCommandLine(flags.Lookup(name)) {
			addressFlag = name
		}
	}
	hasSourceFlag := addressFlag != "" || flagset.IsOnCommandLine(flags.Lookup("bootstrap"))

	for _, arg := range args {
		ref, isSource := source.Parse(arg)
		usesServerFlag := addressFlag == "server" && ref.Scheme == source.XDS && ref.Address == ""
		switch {
		case !isSource, ref.IsHTTP() && ref.Scheme == source.Admin && hasSourceFlag:
			names = append(names, arg) // a cluster may be named like a web address
		case url != nil:
			return nil, nil, exit.UsageError(hint.With(errors.New("only one source can be given"), "use 'edsctl status' to compare several proxies"))
		case addressFlag != "" && !usesServerFlag:
			return nil, nil, exit.Usagef("%s cannot be combined with --%s", source.RedactURL(arg), addressFlag)
		default:
			url = &ref
			names = append(names, ref.Names...)
		}
	}
	return url, names, nil
}

// takeBareAddress removes HOST:PORT from the names if the bootstrap names no server, or names that one. If several
// look like an address, a local one is the likeliest. A local one that comes first also replaces the server of an Envoy
// bootstrap, as a forwarded port does.
func takeBareAddress(ctx context.Context, env *console.Process, server connect.Server, args []string) givenSource {
	isAddress := func(arg string) bool {
		_, ok := source.ParseBare(arg)
		return ok
	}
	i := slices.IndexFunc(args, isAddress)
	if i < 0 {
		return givenSource{server: server, names: args}
	}

	b, file, err := server.ReadBootstrap(ctx, env)
	server.Bootstrap = file
	if err != nil { // it is reported later
		return givenSource{server: server, names: args}
	}
	isLocal := func(arg string) bool {
		ref, ok := source.ParseBare(arg)
		return ok && source.IsLocal(ref.Address)
	}
	if b.Target != "" {
		given, isFound := takeBootstrapServer(server, b, args)
		if isFound || b.GRPC || !isLocal(args[0]) {
			return given
		}
	}

	i = max(i, slices.IndexFunc(args, isLocal))
	ref, _ := source.ParseBare(args[i])
	return givenSource{url: &ref, server: server, names: slices.Concat(args[:i], ref.Names, args[i+1:])}
}

// takeBootstrapServer removes the address of the bootstrap's own server from the names. Any other HOST:PORT stays, because
// that is also the form of a gRPC target.
func takeBootstrapServer(server connect.Server, b *xds.Bootstrap, args []string) (_ givenSource, isFound bool) {
	list := source.NewProxy(b.Node, server.Bootstrap.EnvoyText).Subscriptions
	for i, arg := range args {
		switch ref, isAddress := source.ParseBare(arg); {
		case !isAddress:
		case subscription.Address(ref.Address) == subscription.Address(b.Target):
			return givenSource{server: server, names: slices.Concat(args[:i], ref.Names, args[i+1:])}, true
		case server.Bootstrap.Name != "" && list.IsHostOfMainServer(ref.Address): // a replica other than the first
			server.Address = ref.Address
			return givenSource{server: server, names: slices.Concat(args[:i], ref.Names, args[i+1:])}, true
		}
	}
	return givenSource{server: server, names: args}, false
}

// serverForURL returns the server that goes with a source URL, which overrides variables and configuration files.
func serverForURL(f *connect.Flags, url source.Ref) (connect.Server, error) {
	switch {
	case url.Scheme == source.XDS && url.Address == "":
		return f.GivenServer(), nil
	case url.Scheme == source.XDS:
		return f.ServerOf(string(source.XDS), connect.ProbedRef{Ref: url})
	case url.Address == "":
		return connect.Server{}, exit.Usagef("%s must be followed by HOST:PORT or unix:PATH", url.Scheme)
	case flagset.IsOnCommandLine(f.FlagSet.Lookup("bootstrap")):
		return connect.Server{Bootstrap: f.GivenServer().Bootstrap}, nil
	}
	return connect.Server{}, nil
}

// clientAddress is where a running client is, and how the user said so.
type clientAddress struct {
	label   string // the flag or the scheme
	scheme  source.Scheme
	address string
}

// address returns the running client that the URL or the flags name, or nil.
func (c *clientFlags) address(url *source.Ref) (*clientAddress, error) {
	if url != nil && url.Scheme == source.XDS {
		return nil, nil
	}
	if url != nil {
		return &clientAddress{string(url.Scheme), url.Scheme, url.Address}, nil
	}

	given := c.admin
	at := &clientAddress{"--admin", source.Admin, given.Value}
	if c.csds.Value != "" {
		given = c.csds
		at = &clientAddress{"--csds", source.CSDS, given.Value}
	}
	switch {
	case given.Value == "":
		return nil, nil
	case c.admin.Value != "" && c.csds.Value != "":
		return nil, exit.Usagef("--admin and --csds cannot be combined")
	case given.Count > 1:
		return nil, exit.UsageError(hint.With(fmt.Errorf("%s can be given only once", at.label), "use 'edsctl status' to compare several proxies"))
	}
	return at, nil
}
