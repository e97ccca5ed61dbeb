package create

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/cmdutil/connect"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/editing"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/fileflags"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/cmdutil/output"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/edit/author"
	"github.com/edsctl/edsctl/internal/task/edit/convert"
	"github.com/edsctl/edsctl/internal/task/edit/rewrite"
	"github.com/edsctl/edsctl/internal/text/hostlist"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

type createOptions struct {
	writeOptions
	fileflags.Profile
	editing.ListOptions
	endpoints       []*hostlist.Host
	tables, slices  []string
	hosts, services []string
	maxBytes        int64
	dnsServer       string
	timeout         time.Duration
	drops           []author.DropSetting
	weights         []author.LocalityWeight
	overprovision   uint32
	drop            bool
	allowInvalid    bool
}

func NewCommand(env *console.Process) *cobra.Command {
	var o createOptions
	cmd := &cobra.Command{
		Use:   "create [NAME [HOST...]]",
		Short: "Create an assignment from flags, CSV, Kubernetes or DNS",
		Long: `Create an assignment from flags, CSV files, Kubernetes EndpointSlices or DNS.
Sources can be combined. With --endpoint-slice, NAME defaults to the service.

A HOST or --endpoint is HOST[:PORT], [IPv6]:PORT or unix:PATH, optionally with
",KEY=VALUE" pairs. The keys are weight, health, hostname, region, zone,
sub_zone, locality, priority, locality_weight and metadata.NAMESPACE.KEY.
The envoy.lb keys version, stage and canary need no prefix, except in a table.
The columns of a CSV file are address, port and the same keys. Plain lines of IP
or IP:PORT need no header.

Automatic locality weights, the default for gRPC, also count unhealthy hosts, so
gRPC sends their share to the other hosts of their locality.

Without --to-shape, a file gets the shape that Envoy needs if a bootstrap beside
it or in the same repository loads it. Any other file that -o replaces keeps
its shape.

Without --force, nothing is written if the result has errors, does not suit the
bootstrap that loads it, or leaves requests without a host (exit code 1). Nor
does -o replace a file that holds anything but this assignment (exit code 2).
"-o json" and "-o yaml" choose the format.`,
		Example: `  edsctl create web --csv hosts.csv --to-shape response -o eds.yaml
  edsctl create backend 10.0.0.1:80 10.0.0.2:80,weight=2
  edsctl create web --csv ips.txt --port 80
  edsctl create backend --endpoint 10.0.0.1:80,zone=a,locality_weight=80 \
    --endpoint 10.0.1.1:80,zone=b,locality_weight=20
  edsctl create backend --csv endpoints.csv --to-shape bootstrap -o envoy.yaml
  edsctl create --endpoint-slice k8s://shop/service/web --port http
  kubectl get endpointslices -o yaml |
    edsctl create --endpoint-slice - --service web --port http
  edsctl create backend --dns backend.example.com:80
  edsctl create ldap --srv _ldap._tcp.example.com --to-format json`,
		GroupID: flagset.GroupAuthor,
		Args:    cobra.ArbitraryArgs,
		RunE:    func(cmd *cobra.Command, args []string) error { return runCreate(cmd, env, &o, args) },
	}
	o.writeOptions.bind(cmd, string(eds.ShapeAssignment), string(envoyapi.V3))
	o.Profile.Bind(cmd, "client", "envoy-version", fileflags.DocumentedFlag)
	flagset.DescribeEnum(cmd, "client", "client to write for (inferred by default)")
	fs := cmd.Flags()
	asIs := func(s string) (string, error) { return s, nil }
	flagset.ListVar(fs, &o.endpoints, "endpoint", "ADDRESS[,KEY=VALUE]...", "add an endpoint (repeatable)", parseHost)
	flagset.ListVar(fs, &o.tables, "csv", "FILE", "CSV file or lines of IP[:PORT], - for standard input (repeatable)", asIs)
	flagset.ListVar(fs, &o.slices, "endpoint-slice", "FILE", "EndpointSlices or Endpoints: a file, - for standard input, or k8s://NAMESPACE/service/NAME (repeatable)", asIs)
	o.ListOptions.Bind(cmd, "", "slices and DNS")
	o.maxBytes = input.DefaultMaxBytes
	fs.Var((*fileflags.ByteLimit)(&o.maxBytes), "max-bytes", "maximum size of an input file, in bytes")
	flagset.ListVar(fs, &o.hosts, "dns", "HOST:PORT", "add a host's A and AAAA records (repeatable)", func(s string) (string, error) { return s, author.CheckHostPort(s) })
	flagset.ListVar(fs, &o.services, "srv", "NAME", "add the targets of a name's SRV records (repeatable)", asIs)
	fs.StringVar(&o.dnsServer, "dns-server", "", "DNS server as HOST:PORT (default: the system's)")
	fs.DurationVar(&o.timeout, "timeout", connect.DefaultTimeout, "time limit for all DNS lookups, and for each request to Kubernetes")
	flagset.LimitFlag(fs, "timeout", "a positive duration, such as 15s", func() bool { return o.timeout > 0 })
	flagset.ListVar(fs, &o.drops, "drop", "CATEGORY=PERCENT", "share of requests to drop (repeatable)", author.ParseDrop)
	flagset.ListVar(fs, &o.weights, "locality-weight", "LOCALITY=WEIGHT", "weight of a locality: ZONE=N, REGION/ZONE/SUB_ZONE=N, ZONE=auto or auto for the number of endpoints (repeatable)", author.ParseLocalityWeight)
	flagset.HasCommas(fs, "endpoint")
	fs.Uint32Var(&o.overprovision, "overprovisioning-factor", 0, "overprovisioning factor in percent (Envoy's default is 140)")
	fs.BoolVar(&o.drop, "drop-unsupported", false, "drop fields that the API version lacks and list them")
	fs.BoolVar(&o.allowInvalid, "allow-invalid", false, "write the result even if it has errors")
	flagset.NoEnv(fs, "endpoint", "csv", "endpoint-slice", "dns", "srv", "drop-unsupported", "allow-invalid")
	return cmd
}

// checkSources refuses a command line that asks for nothing, and flags that choose among what is not asked for.
func (o *createOptions) checkSources(flags *pflag.FlagSet, hosts []*hostlist.Host) error {
	dns := len(o.hosts)+len(o.services) > 0
	var errs []error
	if len(o.slices)+len(o.tables) == 0 {
		errs = append(errs, flagset.RefuseFlags(flags, "requires --csv or --endpoint-slice", "service"))
		if !slices.ContainsFunc(hosts, func(h *hostlist.Host) bool { return h.NeedsPort }) {
			errs = append(errs, flagset.RefuseFlags(flags, "requires --csv or --endpoint-slice, or a host without a port", "port"))
		}
	}
	if len(o.slices) == 0 && !dns {
		errs = append(errs, flagset.RefuseFlags(flags, "requires --endpoint-slice, --dns or --srv", "address-type"))
	}
	if !dns {
		errs = append(errs, flagset.RefuseFlags(flags, "requires --dns or --srv", "dns-server"))
	}
	if !slices.ContainsFunc(o.slices, source.IsKubernetes) {
		errs = append(errs, flagset.RefuseFlags(flags, "requires --endpoint-slice k8s://NAMESPACE", "kubeconfig", "context"))
		if !dns {
			errs = append(errs, flagset.RefuseFlags(flags, "requires --dns or --srv, or a k8s:// source", "timeout"))
		}
	}
	if err := errors.Join(errs...); err != nil {
		return err
	}
	if len(hosts)+len(o.tables)+len(o.slices)+len(o.drops) == 0 && !dns && !flags.Changed("overprovisioning-factor") {
		return hint.With(exit.WithUsage(exit.Usagef("create: no endpoints given")), "use --endpoint, --csv, --endpoint-slice, --dns or --srv, or give hosts after the name")
	}
	return nil
}

func runCreate(cmd *cobra.Command, env *console.Process, o *createOptions, args []string) error {
	hosts, err := o.readHosts(args)
	if err != nil {
		return exit.UsageError(fmt.Errorf("create: %w", err))
	}
	if err := o.checkSources(cmd.Flags(), hosts); err != nil {
		return err
	}
	if err := o.readFormatWord(cmd); err != nil {
		return err
	}
	unlock, err := o.Lock(cmd.Context(), env)
	if err != nil {
		return err
	}
	defer unlock()
	if o.IsOneOf(output.StatInputs(env, slices.Concat(o.tables, o.slices))) {
		return exit.Usagef("create: refusing to overwrite the input file %s", o.File)
	}
	c, err := o.gather(cmd, env, args, hosts)
	if err != nil {
		return err
	}
	if c.Name == "" {
		return exit.UsageError(exit.WithUsage(errors.New("create: no name given")))
	}
	if err := author.CheckText(c.Name); err != nil {
		return exit.UsageError(fmt.Errorf("create: name %w", err))
	}
	validation, err := o.validation(cmd, env)
	if err != nil {
		return err
	}
	assignment, err := rewrite.Create(c.Creation, validation.Clients)
	if err != nil {
		return exit.UsageError(fmt.Errorf("create: %w", err))
	}
	replaced, keptShape := o.keepShape(cmd)
	readers, err := o.findReaders(cmd.Context(), env, c.Name)
	if err != nil {
		return err
	}
	shape := o.fitReferrer(cmd, env, readers.Referrer, keptShape)
	rewrite.WriteHosts(c.described, replaced, readers.Clusters)
	t := convert.Target{Format: o.formatOf(eds.YAML), Shape: shape, Version: envoyapi.APIVersion(o.version)}
	made, losses, err := convert.InVersion(assignment, t.Version)
	if err != nil {
		return fmt.Errorf("create: %w", err)
	}
	if printLosses(env, losses, o.drop) {
		return exit.FindingsError()
	}
	data, err := t.Write([]convert.Item{rewrite.NewItem(assignment, made)})
	if err != nil { // the target does not support it
		return exit.WithCode(exit.Findings, fmt.Errorf("create: %w", err))
	}
	return o.write(cmd.Context(), env, &creation{c, assignment, t, data, replaced, cmp.Or(readers.Referrer, &rewrite.Referrer{}).AsksFor}, validation)
}

// validation returns the options by which the output is judged.
func (o *createOptions) validation(cmd *cobra.Command, env *console.Process) (validate.Options, error) {
	profileFor, err := o.ClientOverrides(cmd, env)
	if err != nil {
		return validate.Options{}, err
	}
	if o.Path() == "" {
		return o.Resolve(env.ClientGetenv()).Validation, nil
	}
	if eds.Shape(o.shape) == eds.ShapeBootstrap { // itself a sign of Envoy
		return profileFor(o.File).Validation, nil
	}

	c, err := fileflags.Configured(cmd.Context(), env)
	if err != nil {
		return validate.Options{}, err
	}
	c.ProfileFor = profileFor
	ws, err := workspace.Open(cmd.Context(), c)
	if err != nil {
		return validate.Options{}, err
	}
	file := ws.Unwritten(cmd.Context(), o.File)
	for _, note := range workspace.ClientNotes(file) {
		console.PrintNote(env.Stderr, note.Text)
	}
	return file.Profile.Validation, nil
}

// printFindings prints findings with their paths, because there is no file to point into yet.
func (c *creation) printFindings(env *console.Process, findings []diag.Finding) {
	for _, f := range findings {
		path := ""
		if len(f.Path) > 0 {
			path = cmp.Or(c.origins[rewrite.EndpointAt(c.assignment, f.Path)], f.Path.String()) + ": "
		}
		console.PrintLine(env.Stderr, "%s: %s%s [%s]", f.Severity, path, f.Message, f.Rule)
		if f.Hint != "" {
			console.PrintLine(env.Stderr, "  hint: %s", f.Hint)
		}
	}
}

// refusalHints returns the advice of create for a result that is refused.
func (o *createOptions) refusalHints(c *creation, verdict rewrite.Verdict) []string {
	removeAll := editing.PlainEdit(o.File, "remove", "all").String()
	addresses := refusedAddresses(c.assignment, verdict.Errors)
	const allowInvalid = "use --allow-invalid to waive only the errors"
	switch {
	case verdict.Refusal.Kind == rewrite.Outage && len(c.Endpoints) == 0:
		return []string{editing.EmptyListHint + removeAll}
	case verdict.Refusal.Kind == rewrite.Outage:
		return []string{"check the hosts' health and labels; to remove every host, run: " + removeAll}
	case c.fileAsHost != "" && slices.Contains(addresses, c.fileAsHost):
		return []string{fileHint(c.fileAsHost)}
	case slices.ContainsFunc(addresses, canonical.IsHostName) && c.target.Version == envoyapi.V3: // only v3 has clusters
		return []string{"for host names, use --to-shape cluster, which writes a STRICT_DNS cluster for Envoy", allowInvalid}
	}
	return []string{allowInvalid}
}

// refusedAddresses returns the addresses that should be IP addresses, and are not.
func refusedAddresses(assignment *endpointv3.ClusterLoadAssignment, findings []diag.Finding) (addresses []string) {
	for _, f := range findings {
		if f.Rule == "endpoint-not-ip" {
			socket := rewrite.EndpointAt(assignment, f.Path).GetEndpoint().GetAddress().GetSocketAddress()
			addresses = append(addresses, socket.GetAddress())
		}
	}
	return addresses
}
