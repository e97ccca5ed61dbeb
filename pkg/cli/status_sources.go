package cli

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/internal/drift"
	"github.com/edsctl/edsctl/pkg/internal/monitor"
	"github.com/edsctl/edsctl/pkg/xds"
)

// reference returns what --against names, or nil.
func (o *statusOptions) reference(cmd *cobra.Command, env *Env) (drift.Reference, error) {
	for _, arg := range o.against {
		source, live := parseAddressOrSource(arg)
		if live && (source.Scheme != monitor.XDS || len(o.against) > 1) {
			return nil, usagef("--against %s: expected either one xds://HOST:PORT or files", redactURL(arg))
		}
		if live {
			return o.controlPlane(cmd.Context(), env, source)
		}
	}
	for _, name := range []string{
		"server", "bootstrap", "as", "transport", "service", "transport-version", "resource-version",
		"node-id", "node-cluster", "node-locality", "node-metadata", "ack", "refresh-delay", "allow-lockout",
	} {
		if cmd.Flags().Changed(name) {
			fmt.Fprintf(env.Stderr, "warning: --%s has no effect without --against xds://HOST:PORT\n", name)
		}
	}
	if len(o.against) == 0 {
		return nil, nil
	}
	ws, err := o.openWorkspace(cmd, env)
	if err != nil {
		return nil, err
	}
	return drift.Files(cmd.Context(), ws, o.against)
}

func (o *statusOptions) controlPlane(ctx context.Context, env *Env, source monitor.Source) (drift.Reference, error) {
	flags := o.xdsFlags
	flags.server = source.Address
	if _, _, err := xds.ParseServer(source.Address); source.Address != "" && err != nil {
		return nil, usagef("--against: invalid address %q: %w", redactURL(source.Address), err)
	}
	options, _, err := flags.options(ctx, env)
	if err != nil {
		return nil, err
	}
	if monitor.IsKuma(o.as, options.Node) && !o.allowLockout {
		return nil, usageError(drift.ErrLockout)
	}
	if options.Transport == xds.SotW && !flags.flags.Changed("transport") {
		options.Transport = "" // that of each proxy
	}
	o.run.Names = append(o.run.Names, source.Names...)
	return &drift.ControlPlane{Options: options, AllowLockout: o.allowLockout}, nil
}

var bareAddress = regexp.MustCompile(`^(unix:.+|[^/\\]+:\d+)$`)

// parseAddressOrSource also takes a bare address for an admin interface, unless a file has that name.
func parseAddressOrSource(arg string) (monitor.Source, bool) {
	if _, err := os.Stat(arg); err != nil && bareAddress.MatchString(arg) {
		return monitor.Source{Scheme: monitor.Admin, Address: arg}, true
	}
	return monitor.ParseSource(arg)
}

// sources returns the live proxies in the order of the arguments, followed by the saved ones.
func (o *statusOptions) sources(ctx context.Context, env *Env, args []string) ([]drift.Source, error) {
	flags := o.xdsFlags
	flags.server, flags.bootstrap = "", ""
	if _, ok := o.run.Reference.(*drift.ControlPlane); ok { // its credentials must not be sent to the proxies
		flags = xdsFlags{flags: flags.flags, maxMsgSize: flags.maxMsgSize, connectTimeout: flags.connectTimeout}
	}
	var sources []drift.Source
	var paths []string
	hasAdmin := false
	for i, arg := range args {
		source, live := parseAddressOrSource(arg)
		switch {
		case slices.Contains(args[:i], arg): // it would vote twice
		case !live:
			paths = append(paths, arg)
		case source.Scheme == monitor.XDS:
			return nil, usagef("%s is a control plane, not a proxy; pass it with --against", redactURL(arg))
		default:
			dial, err := flags.plainDial(env, "source", source.Address)
			if err != nil {
				return nil, err
			}
			name, _, _ := strings.Cut(arg, "?") // a query is not used, and may hold a token
			if source.Scheme == monitor.CSDS {
				sources = append(sources, drift.CSDS{Name: name, Dial: dial, Names: source.Names})
			} else {
				sources, hasAdmin = append(sources, drift.Admin{Name: name, Dial: dial, Names: source.Names}), true
			}
		}
	}
	if o.run.Observe > 0 && !hasAdmin {
		return nil, usagef("--observe needs the admin interface of a running Envoy")
	}
	return append(sources, drift.SavedProxies(ctx, paths, o.flagConfig(env).Input)...), nil
}
