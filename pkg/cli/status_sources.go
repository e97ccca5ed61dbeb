package cli

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/internal/load/drift"
	"github.com/edsctl/edsctl/pkg/internal/load/source"
)

// reference returns what --against names, or nil.
func (o *statusOptions) reference(cmd *cobra.Command, env *Env) (drift.Reference, error) {
	resolver := o.resolver(env)
	resolver.Pods = source.EndpointSlices
	sources := resolver.Resolve(cmd.Context(), o.against...)
	for _, s := range sources {
		mayBeServer := s.Kind == source.ControlPlane || s.Kind == source.Unidentified
		switch {
		case mayBeServer && len(sources) == 1:
			return o.serverReference(cmd, env, s)
		case mayBeServer, s.Kind == source.Running, s.Err != nil:
			return nil, usagef("--against %s: expected either one xds://HOST:PORT or files", source.RedactURL(s.Arg))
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

	var routes []drift.RouteLister
	o.liveInputs = map[string]*liveInput{}
	for _, s := range sources {
		if s.Kind == source.Path {
			continue
		}
		data, _, err := s.ReadObjects(cmd.Context())
		if err != nil {
			return nil, err
		}
		o.liveInputs[s.Name] = &liveInput{Source: s, objects: data}
		routes = append(routes, func(ctx context.Context, kind string) ([]byte, error) {
			return o.kube.session(env).Routes(ctx, s.Address, kind)
		})
	}
	ws, err := o.openWorkspace(cmd, env)
	if err != nil {
		return nil, err
	}
	return drift.Files(cmd.Context(), ws, o.against, routes...)
}

// serverReference returns the control plane that --against names, with or without a scheme.
func (o *statusOptions) serverReference(cmd *cobra.Command, env *Env, s *source.Source) (_ drift.Reference, err error) {
	flags, ref := o.xdsFlags, s.Ref
	if s.Kind == source.Unidentified {
		ctx, cancel := context.WithTimeout(cmd.Context(), o.run.Timeout)
		defer cancel()
		if ref, err = flags.identify(ctx, env, &remarks{cmd: cmd, w: io.Discard}, ref); err != nil {
			return nil, err
		}
	}
	if ref.Scheme == source.Admin {
		return nil, usagef("--against %s: this is an Envoy, not a control plane; to compare proxies, pass them all as arguments", s.Arg)
	}

	o.run.Names = append(o.run.Names, ref.Names...)
	return flags.controlPlane(cmd.Context(), env, "--against", ref, o.allowLockout)
}

// resolveProxies sets proxies to the live ones in the order of the arguments, followed by the saved ones.
func (o *statusOptions) resolveProxies(ctx context.Context, env *Env, args []string) error {
	_, o.besideControlPlane = o.run.Reference.(*drift.ControlPlane)
	resolver := o.resolver(env)
	resolver.BareAddresses = true
	sources := resolver.Resolve(ctx, args...)
	o.warnOfPlaintext(env.Stderr, sources)

	var paths []string
	hasEnvoy := false
	for _, s := range sources {
		switch {
		case s.Kind == source.Path:
			paths = append(paths, s.Name)
			continue
		case s.Kind == source.ControlPlane:
			return usagef("%s is a control plane, not a proxy; pass it with --against", source.RedactURL(s.Arg))
		case s.Kind == source.Objects:
			return fmt.Errorf("%s: %w", s.Arg, source.ErrObjectsAsProxy)
		case exitCodeOf(s.Err) == exitUsage:
			return s.Err
		case s.Err != nil: // it must not hide the other proxies
			o.proxies = append(o.proxies, drift.Unreadable(s.Name, errors.Unwrap(s.Err)))
		default:
			if s.Bare { // the table shows it as it was given
				s.Client.Name = s.Arg
			}
			o.proxies = append(o.proxies, drift.Live{Client: s.Client})
		}

		for _, message := range s.Notes.Format(nil) {
			o.skipped = append(o.skipped, &drift.Note{Message: message, Proxies: []string{s.Arg}})
		}
		hasEnvoy = hasEnvoy || s.Scheme != source.CSDS
	}

	if o.run.Observe > 0 && !hasEnvoy {
		return usagef("--observe needs the admin interface of a running Envoy")
	}
	o.proxies = append(o.proxies, drift.SavedProxies(ctx, paths, o.flagConfig(env).Input)...)
	return nil
}
