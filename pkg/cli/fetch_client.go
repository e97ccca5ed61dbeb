package cli

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"strings"

	"github.com/spf13/cobra"
	"google.golang.org/grpc/codes"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/connfail"
	"github.com/edsctl/edsctl/pkg/internal/hint"
	"github.com/edsctl/edsctl/pkg/internal/monitor"
	"github.com/edsctl/edsctl/pkg/render"
	"github.com/edsctl/edsctl/pkg/xds"
)

// clientFlags select a running client instead of a management server.
type clientFlags struct{ admin, csds countedString }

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
	cmd.Flags().Var(&c.admin, "admin", "read a running Envoy through its admin interface: URL or HOST:PORT")
	cmd.Flags().Var(&c.csds, "csds", "read a gRPC client through its client status service: HOST:PORT")
	noProject(cmd.Flags(), "admin", "csds")
}

// selected returns the client that the flags name, or nil. record is the value of --record.
func (c *clientFlags) selected(env *Env, f *xdsFlags, record string) (*runningClient, error) {
	flag, given := "--admin", c.admin
	if c.csds.value != "" {
		flag, given = "--csds", c.csds
	}
	switch {
	case given.value == "":
		return nil, nil
	case c.admin.value != "" && c.csds.value != "":
		return nil, usagef("--admin and --csds cannot be combined")
	case given.count > 1:
		return nil, usageError(hint.With(fmt.Errorf("%s can be given only once", flag), "use 'edsctl status' to compare several proxies"))
	case record != "":
		return nil, usagef("--record saves what a management server sends: it cannot be combined with --admin or --csds")
	}
	d, err := f.plainDial(env, flag, given.value)
	return &runningClient{dial: d, csds: c.csds.value != ""}, err
}

// runningClient is an Envoy or, if csds is set, a gRPC process.
type runningClient struct {
	dial xds.Dial
	csds bool
}

func (c *runningClient) options() *xds.Options {
	if c.csds {
		return &xds.Options{Dial: c.dial, Client: diag.GRPC}
	}
	return &xds.Options{Dial: c.dial}
}

func (c *runningClient) read(ctx context.Context, names []string) (*monitor.Snapshot, error) {
	if c.csds {
		configs, err := xds.ReadCSDS(ctx, c.dial)
		return monitor.FromCSDS(configs, names), err
	}
	admin, err := xds.ReadAdmin(ctx, c.dial, names)
	if err != nil {
		return nil, err
	}
	snapshot := monitor.FromAdmin(admin)
	if len(names) == 0 {
		snapshot.Dump = admin.Dump
	}
	return snapshot, nil
}

// missingError is the error for names that the client does not have.
func (c *runningClient) missingError(what string, names []string) error {
	switch {
	case len(names) == 0:
		return nil
	case c.csds:
		return errUnanswered(fmt.Errorf("%s: the gRPC client has no assignment for %s", what, quotedNames(names)))
	}
	return errUnanswered(fmt.Errorf("%s: Envoy has no active cluster for %s", what, quotedNames(names)))
}

// fetchFromClient prints the assignments of a running client.
func (o *fetchOptions) fetchFromClient(ctx context.Context, env *Env, say *remarks, c *runningClient, names []string) error {
	if c.csds && !o.withClusters && (o.output == "table" || !o.flags.Changed("output")) {
		return o.printClientStatus(ctx, env, say, c, names)
	}
	snapshot, err := c.read(ctx, names)
	if err != nil {
		return clientError(ctx, c.dial, err, c.csds)
	}
	if err := o.print(env, say, snapshot); err != nil {
		return err
	}
	say.clientState(snapshot)
	least := diag.Info
	if !c.csds && o.verbose == 0 {
		least = diag.Warning // Envoy rebuilds what it dumps, so advice about the form is useless
	}
	check := o.newChecker(env, c.options())
	_ = check.Event(snapshot.Response()) // there is nobody to send a NACK to
	return errors.Join(c.missingError("fetch", snapshot.Missing(names)), o.report(say, check, least), o.rejectionError(snapshot))
}

// printClientStatus prints a table of all resource types of a gRPC process.
func (o *fetchOptions) printClientStatus(ctx context.Context, env *Env, say *remarks, c *runningClient, names []string) error {
	configs, err := xds.ReadCSDS(ctx, c.dial)
	if err != nil {
		return clientError(ctx, c.dial, err, true)
	}
	if err := render.ClientConfigs(env.Stdout, configs, names, render.Options{Color: useColor(say.cmd, env, env.Stdout)}); err != nil {
		return err
	}
	return errors.Join(c.missingError("fetch", monitor.Undelivered(configs, names)), o.rejectionError(monitor.FromCSDS(configs, names)))
}

// rejectionError makes a NACK by the client count like a finding.
func (o *fetchOptions) rejectionError(s *monitor.Snapshot) error {
	if len(s.Rejections) > 0 && o.failOn != failNever {
		return errFindings()
	}
	return nil
}

// plainDial is the way to a client: plaintext unless the flags or the URL speak of TLS.
func (f *xdsFlags) plainDial(env *Env, flag, server string) (xds.Dial, error) {
	if f.server != "" || f.bootstrap != "" {
		return xds.Dial{}, usagef("%s cannot be combined with --server or --bootstrap", flag)
	}
	d, err := f.dial(&xds.Bootstrap{Target: server}, env)
	if err != nil {
		return d, err
	}
	target, plaintext, err := xds.ParseServer(server)
	if err != nil {
		return d, usagef("%s: value %q: %w", flag, redactURL(server), err)
	}
	d.Target = target
	if u, err := url.Parse(server); err == nil && (u.Scheme == "http" || u.Scheme == "https") {
		d.Path = strings.TrimRight(u.EscapedPath(), "/")
		for _, page := range []string{"/config_dump", "/clusters"} { // a URL copied from the browser
			d.Path = strings.TrimSuffix(d.Path, page)
		}
	}
	secure := f.caCert != "" || f.cert != "" || f.insecure || f.serverName != ""
	d.Plaintext = !secure && (plaintext == nil || *plaintext)
	return d, nil
}

// clientError says why a running Envoy, or with csds a gRPC client, could not be read.
func clientError(ctx context.Context, d xds.Dial, err error, csds bool) error {
	var failed *xds.StreamError
	switch {
	case errors.Is(ctx.Err(), context.DeadlineExceeded):
		return errUnanswered(fmt.Errorf("%s: no answer in time", d.Target))
	case errors.As(err, &failed):
		cause, hints := explainClient(d, failed, csds)
		return explained(d.Target, failed, cause, hints)
	case !strings.HasPrefix(err.Error(), d.Target):
		return fmt.Errorf("%s: %w", d.Target, err)
	}
	return err
}

// explainClient is ExplainClose with the hints of --admin or --csds, which are others than those about a management server.
func explainClient(d xds.Dial, failed *xds.StreamError, csds bool) (cause string, hints []string) {
	o := xds.Options{Dial: d, Transport: xds.REST}
	if csds {
		o.Transport = xds.Unary
	}
	cause, hints = xds.ExplainClose(failed, o)
	switch code, _, _ := (connfail.Failure{Text: failed.Text, HTTP: failed.HTTP, REST: !csds, Plaintext: d.Plaintext}).Explain(); {
	case failed.Code == codes.Unimplemented && csds:
		return "the server does not have the client status service", []string{"use the port on which the gRPC process serves CSDS; --admin reads an Envoy"}
	case code == connfail.WrongProtocol && csds:
		return cause, []string{"use the port of the client status service; --admin reads an Envoy"}
	case code == connfail.WrongProtocol:
		return cause, []string{"use the port of the admin interface; --csds reads a gRPC client"}
	case code == connfail.NeedsTLS:
		return cause, []string{"begin the address with https://"}
	case code == connfail.NeedsPlaintext:
		return cause, []string{"begin the address with http://"}
	}
	return cause, hints
}
