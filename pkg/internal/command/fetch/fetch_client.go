package fetch

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/internal/base/hint"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/connect"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/console"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/output"
	"github.com/edsctl/edsctl/pkg/internal/load/source"
	"github.com/edsctl/edsctl/pkg/internal/view/eventview"
	"github.com/edsctl/edsctl/pkg/internal/view/layout"
	"github.com/edsctl/edsctl/pkg/xds"
)

// clientFlags select a running client instead of a management server.
type clientFlags struct {
	admin, csds flagset.CountedString
	names       []string // of --name
}

func (c *clientFlags) bind(cmd *cobra.Command) {
	cmd.Flags().Var(&c.admin, "admin", "read a running Envoy through its admin interface: URL, HOST:PORT or k8s://NAMESPACE/POD")
	cmd.Flags().Var(&c.csds, "csds", "read a gRPC client through its client status service: HOST:PORT")
	flagset.NoProject(cmd.Flags(), "admin", "csds")
	flagset.ListVar(cmd.Flags(), &c.names, "name", "NAME", "the same as a NAME argument (repeatable)", func(s string) (string, error) { return s, nil })
	flagset.NoEnv(cmd.Flags(), "name")
}

// locatedSource is what fetch or watch reads: a running client, or else a management server.
type locatedSource struct {
	client *source.Client
	url    *source.Ref // of the client, unless a flag names it
	server connect.Server
}

// locate finds out what kind of source was given. record is the value of --record.
func (c *clientFlags) locate(
	ctx context.Context, env *console.Process, say *connect.Remarks, via connect.Connector, given givenSource, record string,
) (*locatedSource, error) {
	url := given.url
	if url != nil && url.Bare {
		ref, err := via.Identify(ctx, env, say, *url)
		if err != nil {
			return nil, err
		}
		if ref.Scheme == source.XDS {
			return &locatedSource{server: given.server.At(ref)}, nil
		}
		url = &ref.Ref
	}

	at, err := c.address(url)
	switch {
	case err != nil:
		return nil, err
	case at == nil:
		return &locatedSource{server: given.server}, nil
	case record != "":
		return nil, cannotRecordError(at.label, url)
	case given.server.Address != "" || given.server.Bootstrap.Name != "":
		return nil, exit.Usagef("%s cannot be combined with --server or --bootstrap", at.label)
	}

	s := via.Resolver(env).ResolveFlag(ctx, at.label, at.scheme, at.address, given.names)
	say.NotesAbout(s.Arg, s.Notes)
	return &locatedSource{client: s.Client, url: url, server: given.server}, s.Err
}

// cannotRecordError refuses --record for a source that is taken for a client. url may be nil.
func cannotRecordError(label string, url *source.Ref) error {
	err := fmt.Errorf("--record saves what a management server sends: it cannot be combined with %s", label)
	if url != nil && source.RESTURL(url.Arg) != "" {
		err = hint.With(err, "for a REST server, write "+source.RESTURL(url.Arg))
	}
	return exit.UsageError(err)
}

// fromClient prints the assignments of a running client.
func (r *fetchRun) fromClient(ctx context.Context, c *source.Client) error {
	if c.Kind == diag.GRPC && !r.printsDump() && (r.output == "table" || !r.FlagSet.Changed("output")) {
		return r.printClientStatus(ctx, c)
	}
	snapshot, err := c.Read(ctx)
	if err != nil {
		return c.Explain(ctx, err)
	}

	missing := c.MissingError("fetch", snapshot.Missing(c.Names))
	if err := r.print(snapshot, missing); err != nil {
		return err
	}

	r.say.ClientState(snapshot)
	least := diag.Info
	if c.Kind == diag.Envoy && r.verbose == 0 {
		least = diag.Warning // Envoy rebuilds what it dumps, so advice about the form is useless
	}
	check := r.checker(r.env, &xds.Options{Dial: c.Dial, Client: c.Kind})
	_ = check.Event(snapshot.Response()) // there is nobody to send a NACK to
	return errors.Join(missing, r.report(r.say, check, least, r.printsTable(snapshot, missing)), r.rejectionError(snapshot))
}

// printClientStatus prints a table of all resource types of a gRPC process.
func (r *fetchRun) printClientStatus(ctx context.Context, c *source.Client) error {
	configs, err := xds.ReadCSDS(ctx, c.Dial)
	if err != nil {
		return c.Explain(ctx, err)
	}
	if err := eventview.ClientConfigs(r.env.Stdout, configs, c.Names, layout.Options{Color: console.UseColor(r.say.Cmd, r.env, r.env.Stdout)}); err != nil {
		return err
	}

	snapshot := source.FromCSDS(configs, c.Names)
	console.PrintLine(r.env.Stderr, "%s", clientVerdict(snapshot))
	return errors.Join(c.MissingError("fetch", source.Undelivered(configs, c.Names)), r.rejectionError(snapshot))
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
	if len(s.Rejections) > 0 && o.failOn != output.FailNever {
		return exit.WithCode(exit.Findings, errors.New("fetch: the client has rejected an update"))
	}
	return nil
}
