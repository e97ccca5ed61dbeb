package cli

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/internal/load/source"
	"github.com/edsctl/edsctl/pkg/render"
	"github.com/edsctl/edsctl/pkg/xds"
)

// clientFlags select a running client instead of a management server.
type clientFlags struct {
	admin, csds countedString
	names       []string    // of --name
	url         *source.Ref // the source among the arguments, if any
}

// countedString is a string flag that knows how often it was given.
type countedString struct {
	value string
	count int
}

func (s *countedString) String() string { return s.value }
func (s *countedString) Type() string   { return "string" }

func (s *countedString) Set(value string) error {
	s.value = value
	s.count++
	return nil
}

func (c *clientFlags) bind(cmd *cobra.Command) {
	cmd.Flags().Var(&c.admin, "admin", "read a running Envoy through its admin interface: URL, HOST:PORT or k8s://NAMESPACE/POD")
	cmd.Flags().Var(&c.csds, "csds", "read a gRPC client through its client status service: HOST:PORT")
	noProject(cmd.Flags(), "admin", "csds")
	listVar(cmd.Flags(), &c.names, "name", "NAME", "the same as a NAME argument (repeatable)", func(s string) (string, error) { return s, nil })
	noEnv(cmd.Flags(), "name")
}

// selected returns the client that the URL or the flags name, or nil. record is the value of --record.
func (c *clientFlags) selected(ctx context.Context, env *Env, say *remarks, f *xdsFlags, record string, names []string) (*source.Client, error) {
	if c.url != nil && c.url.Bare {
		ref, err := f.identify(ctx, env, say, *c.url)
		if err != nil {
			return nil, err
		}
		c.url = &ref
		say.address = ref.Address
	}
	at, err := c.address()
	switch {
	case at == nil:
		return nil, err
	case record != "":
		return nil, usagef("--record saves what a management server sends: it cannot be combined with %s", at.label)
	case f.server != "" || f.bootstrap != "":
		return nil, usagef("%s cannot be combined with --server or --bootstrap", at.label)
	}
	s := f.resolver(env).ResolveFlag(ctx, at.label, at.scheme, at.address, names)
	say.notesAbout(s.Arg, s.Notes)
	return s.Client, s.Err
}

// fetchFromClient prints the assignments of a running client.
func (o *fetchOptions) fetchFromClient(ctx context.Context, env *Env, say *remarks, c *source.Client) error {
	if c.Kind == diag.GRPC && !o.printsDump() && (o.output == "table" || !o.flags.Changed("output")) {
		return o.printClientStatus(ctx, env, say, c)
	}
	snapshot, err := c.Read(ctx)
	if err != nil {
		return c.Explain(ctx, err)
	}
	missing := c.MissingError("fetch", snapshot.Missing(c.Names))
	hasTable := o.output == "table" && (len(snapshot.Assignments) > 0 || missing == nil)
	if hasTable || o.output != "table" {
		if err := o.print(env, say, snapshot); err != nil {
			return err
		}
	}
	say.clientState(snapshot)
	least := diag.Info
	if c.Kind == diag.Envoy && o.verbose == 0 {
		least = diag.Warning // Envoy rebuilds what it dumps, so advice about the form is useless
	}
	check := o.newChecker(env, &xds.Options{Dial: c.Dial, Client: c.Kind})
	_ = check.Event(snapshot.Response()) // there is nobody to send a NACK to
	return errors.Join(missing, o.report(say, check, least, hasTable), o.rejectionError(snapshot))
}

// printClientStatus prints a table of all resource types of a gRPC process.
func (o *fetchOptions) printClientStatus(ctx context.Context, env *Env, say *remarks, c *source.Client) error {
	configs, err := xds.ReadCSDS(ctx, c.Dial)
	if err != nil {
		return c.Explain(ctx, err)
	}
	if err := render.ClientConfigs(env.Stdout, configs, c.Names, render.Options{Color: useColor(say.cmd, env, env.Stdout)}); err != nil {
		return err
	}

	snapshot := source.FromCSDS(configs, c.Names)
	printLine(env.Stderr, "%s", clientVerdict(snapshot))
	return errors.Join(c.MissingError("fetch", source.Undelivered(configs, c.Names)), o.rejectionError(snapshot))
}

// clientVerdict words a gRPC process's own verdict. That of the validator could differ, because not every client is grpc-go.
func clientVerdict(s *source.Snapshot) string {
	rejected := "no rejected update"
	if n := len(s.Rejections); n > 0 {
		rejected = escape.Count(n, "rejected update")
	}
	return "The gRPC client has accepted " + escape.Count(len(s.Assignments), "assignment") + ", and reports " + rejected + "."
}

// rejectionError makes a NACK by the client count like a finding.
func (o *fetchOptions) rejectionError(s *source.Snapshot) error {
	if len(s.Rejections) > 0 && o.failOn != failNever {
		return &codeError{exitFindings, errors.New("fetch: the client has rejected an update")}
	}
	return nil
}
