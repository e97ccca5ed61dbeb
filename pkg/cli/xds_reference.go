package cli

import (
	"context"

	"github.com/spf13/pflag"

	"github.com/edsctl/edsctl/pkg/internal/load/drift"
	"github.com/edsctl/edsctl/pkg/internal/load/source"
	"github.com/edsctl/edsctl/pkg/xds"
)

// allowLockoutVar declares --allow-lockout, which only the command line can set.
func allowLockoutVar(fs *pflag.FlagSet, allow *bool) {
	fs.BoolVar(allow, "allow-lockout", false, "ask Kuma as each proxy, although that can lock the proxy out")
	noProject(fs, "allow-lockout")
	noEnv(fs, "allow-lockout")
}

// controlPlane returns the server that proxies are compared with. label begins an error in its address.
func (f *xdsFlags) controlPlane(ctx context.Context, env *Env, label string, ref source.Ref, allowLockout bool) (*drift.ControlPlane, error) {
	say := &remarks{w: env.Stderr}
	flags, err := f.forServer(label, ref)
	if err != nil {
		return nil, err
	}
	options, _, err := flags.options(ctx, env, say)
	if err != nil {
		return nil, err
	}
	if text := flags.foundNote(options, ref.Names, ""); text != "" {
		say.note(text)
	}
	if source.IsKuma(f.as, options.Node) && !allowLockout {
		return nil, usageError(drift.ErrLockout)
	}
	if options.Transport == xds.SotW && !flags.flags.Changed("transport") {
		options.Transport = "" // that of each proxy
	}
	return &drift.ControlPlane{Options: options, Preset: f.as, AllowLockout: allowLockout, Overrides: flags.overrides()}, nil
}
