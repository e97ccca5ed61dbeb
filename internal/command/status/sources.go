package status

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/cmdutil/connect"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/inputs"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/status/drift"
)

// resolveReference returns what --against names, or nil, and the names of the assignments in its address.
func (o *statusOptions) resolveReference(cmd *cobra.Command, env *console.Process, files *inputs.Set) (drift.Reference, []string, error) {
	resolver := connect.Connector{Flags: &o.Flags}.Resolver(env)
	resolver.Pods = source.EndpointSlices
	sources := resolver.Resolve(cmd.Context(), o.against...)
	for _, s := range sources {
		mayBeServer := s.Kind == source.ControlPlane || s.Kind == source.Unidentified
		switch {
		case mayBeServer && len(sources) == 1:
			return o.serverReference(cmd, env, s)
		case mayBeServer, s.Kind == source.Running, s.Err != nil:
			return nil, nil, exit.Usagef("--against %s: expected either one xds://HOST:PORT or files", source.RedactURL(s.Arg))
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
		return nil, nil, nil
	}
	reference, err := o.fileReference(cmd.Context(), env, files, sources)
	return reference, nil, err
}

// fileReference returns the assignments and EndpointSlices that --against names.
func (o *statusOptions) fileReference(ctx context.Context, env *console.Process, files *inputs.Set, sources []*source.Source) (drift.Reference, error) {
	var routes []drift.RouteLister
	objects := map[string][]byte{}
	for _, s := range sources {
		if s.Kind == source.Path {
			continue
		}
		data, _, err := s.ReadObjects(ctx)
		if err != nil {
			return nil, err
		}
		objects[s.Name] = data
		routes = append(routes, func(ctx context.Context, kind string) ([]byte, error) {
			return o.Kube.Session(env).Routes(ctx, s.Address, kind)
		})
	}

	config, err := files.WorkspaceConfig()
	if err != nil {
		return nil, err
	}
	config.Documents = objects
	ws, err := workspace.Open(ctx, config)
	if err != nil {
		return nil, err
	}
	return drift.Files(ctx, ws, o.against, routes...)
}

// serverReference returns the control plane that --against names, with or without a scheme.
func (o *statusOptions) serverReference(cmd *cobra.Command, env *console.Process, s *source.Source) (_ drift.Reference, names []string, err error) {
	via := connect.Connector{Flags: &o.Flags}
	ref := connect.ProbedRef{Ref: s.Ref}
	if s.Kind == source.Unidentified {
		ctx, cancel := context.WithTimeout(cmd.Context(), o.timeout)
		defer cancel()
		if ref, err = via.Identify(ctx, env, &connect.Remarks{Cmd: cmd, Out: io.Discard}, s.Ref); err != nil {
			return nil, nil, err
		}
	}
	if ref.Scheme == source.Admin {
		return nil, nil, exit.Usagef("--against %s: this is an Envoy, not a control plane; to compare proxies, pass them all as arguments", s.Arg)
	}

	server, err := via.ControlPlane(cmd.Context(), env, &connect.Remarks{Out: env.Stderr}, "--against", ref)
	return server, ref.Names, err
}

// resolveProxies returns the live proxies in the order of the arguments, followed by the saved ones.
func (o *statusOptions) resolveProxies(
	ctx context.Context, env *console.Process, files *inputs.Set, reference drift.Reference, args []string,
) (proxies []drift.Source, skipped []*drift.Note, err error) {
	_, hasControlPlane := reference.(*drift.ControlPlane)
	resolver := connect.Connector{Flags: &o.Flags, BesideControlPlane: hasControlPlane}.Resolver(env)
	resolver.BareAddresses = true
	sources := resolver.Resolve(ctx, args...)

	var paths []string
	hasEnvoy := false
	for _, s := range sources {
		switch {
		case s.Kind == source.Path:
			paths = append(paths, s.Name)
			continue
		case s.Kind == source.ControlPlane:
			return nil, nil, exit.Usagef("%s is a control plane, not a proxy; pass it with --against", source.RedactURL(s.Arg))
		case s.Kind == source.Objects:
			return nil, nil, fmt.Errorf("%s: %w", s.Arg, source.ErrObjectsAsProxy)
		case exit.CodeOf(s.Err) == exit.Usage:
			return nil, nil, s.Err
		case s.Err != nil: // it must not hide the other proxies
			proxies = append(proxies, drift.Unreadable(s.Name, errors.Unwrap(s.Err)))
		default:
			if s.Bare { // the table shows it as it was given
				s.Client.Name = s.Arg
			}
			proxies = append(proxies, drift.Live{Client: s.Client})
		}

		for _, message := range s.Notes.Format(nil) {
			skipped = append(skipped, &drift.Note{Message: message, Proxies: []string{s.Arg}})
		}
		hasEnvoy = hasEnvoy || s.Scheme != source.CSDS
	}

	if o.observe > 0 && !hasEnvoy {
		return nil, nil, exit.Usagef("--observe needs the admin interface of a running Envoy")
	}
	proxies = append(proxies, drift.SavedProxies(ctx, paths, files.FlagConfig().Input)...)
	return proxies, skipped, nil
}
