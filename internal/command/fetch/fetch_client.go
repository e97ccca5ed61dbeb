package fetch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/cmdutil/connect"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/cmdutil/output"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/report/findings"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/fetch/eventview"
	"github.com/edsctl/edsctl/pkg/diag"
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

// fromClient prints the assignments of a running client, and ends with its state.
func (r *fetchRun) fromClient(ctx context.Context, c *source.Client) error {
	s, err := c.Read(ctx, source.ForFetch)
	if err != nil {
		return c.Explain(ctx, err)
	}

	var missing error
	if r.printsStatus(c) {
		missing = c.MissingError("fetch", s, source.Undelivered(s.Clients, c.Names))
		err = eventview.ClientConfigs(r.env.Stdout, s.Clients, s.Subjects, layout.Options{Color: console.UseColor(r.say.Cmd, r.env, r.env.Stdout)})
	} else {
		missing = c.MissingError("fetch", s, s.Missing(c.Names))
		err = r.print(s, missing)
	}
	if err != nil {
		return err
	}

	faults := s.Faults()
	notes := stateNotes(c, s)
	needsVerdict := r.printsTable(s, missing)
	if r.printsStatus(c) {
		needsVerdict = len(s.Assignments) > 0
	}

	r.say.KeptHosts(s)
	findings := r.checkHeld(c, s, needsVerdict, len(faults)+len(notes) > 0)
	r.say.NotesAbout("", append(s.Notes(""), notes...))
	r.say.Faults(faults, r.printsStatus(c))
	return errors.Join(missing, cmp.Or(r.stateError(s, faults), findings))
}

// printsStatus reports whether the output is a table of all resource types of a gRPC process.
func (r *fetchRun) printsStatus(c *source.Client) bool {
	isTable := r.output == "table" || !r.FlagSet.Changed("output")
	return c.Kind == diag.GRPC && isTable && !r.printsDump()
}

// checkHeld validates the assignments of a running client. If hasState is set, that takes the place of the verdict.
func (r *fetchRun) checkHeld(c *source.Client, s *source.Snapshot, needsVerdict, hasState bool) error {
	least := diag.Info
	if c.Kind == diag.Envoy && r.verbose == 0 {
		least = diag.Warning // Envoy rebuilds what it dumps, so advice about the form is useless
	}
	check := r.checker(r.env, &xds.Options{Dial: c.Dial, Client: c.Kind})
	_ = check.Event(s.Response()) // there is nobody to send a NACK to

	v := validationOf(check)
	v.Findings = slices.DeleteFunc(v.Findings, func(f diag.Finding) bool { return s.Explains(&f) })
	if c.Kind == diag.GRPC {
		v.Coverage.UncheckedGRPC = []string{"its routes", "its connection"}
	}
	v.Coverage = coverage.WithUnread(v.Coverage, s.UnreadTypes())

	isOverruled := r.printsStatus(c) && slices.ContainsFunc(v.Findings, func(f diag.Finding) bool { return f.IsInvalid() })
	if isOverruled { // the table has the client's own verdict, and not every client is grpc-go
		for i := range v.Findings {
			if f := &v.Findings[i]; f.IsInvalid() {
				f.Severity = diag.Warning
			}
		}
		r.say.Note("this client has accepted the assignments, so their errors count as warnings")
	}
	if hasState || isOverruled {
		v = findings.WithoutEnding(v)
	}
	return r.reportOn(v, r.say, check, least, needsVerdict)
}

// stateError makes a NACK by a gRPC client count like an error, and any other fault like a warning.
func (o *fetchOptions) stateError(s *source.Snapshot, faults []*admindump.Fact) error {
	switch {
	case o.failOn == output.FailNever:
	case len(s.NACKs()) > 0:
		return exit.WithCode(exit.Findings, errors.New("fetch: the client has rejected an update"))
	case len(faults) > 0 && o.failOn != diag.Error.String():
		return exit.FindingsError()
	}
	return nil
}
