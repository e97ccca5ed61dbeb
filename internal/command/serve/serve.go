package serve

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/base/parallel"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/editing"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/fileflags"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/cmdutil/inputs"
	"github.com/edsctl/edsctl/internal/cmdutil/output"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/serve/reload"
	"github.com/edsctl/edsctl/internal/task/serve/server"
	"github.com/edsctl/edsctl/internal/task/serve/serveview"
	"github.com/edsctl/edsctl/internal/text/plaintext"
	"github.com/edsctl/edsctl/pkg/diag"
)

type serveOptions struct {
	inputs.Options
	listen              string
	cert, key, clientCA string
	force, noWatch      bool
	output              string
}

func NewCommand(env *console.Process) *cobra.Command {
	var o serveOptions
	cmd := &cobra.Command{
		Use:   "serve PATH...",
		Short: "Serve assignments to local Envoys and gRPC clients",
		Long: `Run a management server for the assignments in files and directories. One port
serves EDS and ADS (state of the world and delta), unary calls and REST, in
API versions v3, v3alpha and v2. In v3, each assignment also gets a cluster,
and a listener and route for gRPC clients (xds:///NAME).

The files are watched, and valid changes are pushed. An invalid change is only
reported, and clients keep the last good version. A deleted file takes effect
after five seconds, and a cluster stays for as long as a file declares it.
Connections, ACKs and NACKs are logged to standard output, as are changes that
a connected Envoy will not apply. Ctrl-C exits with code 0.`,
		Example: `  edsctl serve eds.yaml
  edsctl serve --cert server.pem --key server.key --client-ca ca.pem clusters/
  edsctl serve --client grpc -o ndjson eds.yaml`,
		GroupID: flagset.GroupLive,
		Args:    flagset.AtLeastOne("path"),
		RunE:    func(cmd *cobra.Command, args []string) error { return runServe(cmd, env, &o, args) },
	}
	o.Files.Bind(cmd)
	o.Profile.Bind(cmd, "input-format", "input-shape", "api-version", "client", "envoy-version", fileflags.DocumentedFlag)
	fs := cmd.Flags()
	fs.StringVar(&o.ClusterFile, "cluster", "", "file with the clusters to serve with the assignments")
	fs.StringVar(&o.listen, "listen", "127.0.0.1:18000", "address to listen on, HOST:PORT or unix:PATH; port 0 picks a free port")
	fs.StringVar(&o.cert, "cert", "", "server certificate file; enables TLS")
	fs.StringVar(&o.key, "key", "", "private key file for --cert")
	fs.StringVar(&o.clientCA, "client-ca", "", "require client certificates signed by a CA in this file")
	fs.BoolVar(&o.force, "force", false, "also push assignments that a client would reject")
	fs.BoolVar(&o.noWatch, "no-watch", false, "do not reload files when they change")
	flagset.NoProject(fs, "listen", "cert", "key", "client-ca")
	output.EventVar(cmd, &o.output, serveview.ServeFormats())
	return cmd
}

func runServe(cmd *cobra.Command, env *console.Process, o *serveOptions, args []string) error {
	cfg, err := o.tlsConfig(cmd.Context())
	if err != nil {
		return err
	}
	show := &serveLog{env: env, format: o.output, options: layout.Options{Color: console.UseColor(cmd, env, env.Stdout)}}
	srv := server.New(server.Options{TLS: cfg, Log: show.event})
	var files *server.FileWatch
	config := reload.Config{Workspace: o.OpenFiles(cmd, env).FlagConfig(), Paths: args, Force: o.force, Publish: srv.SetPartial}
	profileFor, err := o.ClientOverrides(cmd, env)
	if err != nil {
		return err
	}
	config.AsDocumented = func(file string) bool { return profileFor(file).Validation.AsDocumented }
	config.Workspace.ProfileFor = func(file string) workspace.Profile {
		p := profileFor(file)
		p.Validation.AsDocumented = false // the loader would resolve what has to be served as it is written
		return p
	}
	if !o.noWatch {
		config.Written = func(file string) bool { return files.Written(file) } // only a reload asks
	}
	source := reload.New(config)
	ctx := cmd.Context()
	defer console.SurviveClosedPipes()()
	// The watch begins before the files are read, so that no change falls in between.
	if !o.noWatch {
		if files, err = server.WatchFiles(source.Watched); err != nil {
			return err
		}
		defer func() { _ = files.Close() }()
	}
	loaded, err := source.Load(ctx)
	if err != nil {
		return err
	}
	first := serveState(loaded)
	isFixed := o.noWatch || !slices.ContainsFunc(args, func(arg string) bool { return arg != "-" })
	if len(first.Served) == 0 && (source.Empty() || isFixed) {
		return nothingToServe(args, first.Kept, source.Empty())
	}
	network, address := "tcp", o.listen
	if path, ok := strings.CutPrefix(o.listen, "unix:"); ok {
		network, address = "unix", path
	}
	lis, err := (&net.ListenConfig{}).Listen(ctx, network, address)
	if err != nil {
		return fmt.Errorf("listen on %q: %w", o.listen, errors.Unwrap(err))
	}
	first.Address, first.TLS = addressOf(lis), cfg != nil
	show.state(first)
	printNotes(env, loaded.Notes)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var watchErr error
	waitForWatcher := parallel.Go(func() {
		if files == nil {
			return
		}
		defer cancel() // a server that no longer follows its files would mislead
		watchErr = files.Run(ctx, func() {
			reloaded := source.Reload(ctx)
			if reloaded.IsNews() {
				show.state(serveState(reloaded))
			}
			printNotes(env, reloaded.Notes)
		})
	})
	err = srv.Serve(ctx, lis)
	cancel()
	waitForWatcher()
	return errors.Join(err, watchErr, show.failed())
}

func printNotes(env *console.Process, notes diag.Notes) {
	for _, line := range notes.Format(nil) {
		console.PrintNote(env.Stderr, line)
	}
}

func serveState(s reload.State) serveview.ServeState {
	out := serveview.ServeState{Change: s.Change}
	for _, u := range s.Unapplied {
		out.Findings = append(out.Findings, serveview.ServeFinding{
			Name: u.Resource, Rule: u.Rule, Severity: u.Severity.String(), Message: u.Message, Hint: editing.Remedy(&u.Finding, u.Assignment, editing.PlainEdit),
		})
	}
	return out
}

// nothingToServe is the error at the start for files without an assignment, and where there is no file whose change could
// bring a good one.
func nothingToServe(args []string, kept []reload.KeptBack, nothing bool) error {
	errs := []error{fmt.Errorf("serve: no assignment found in %s", phrase.QuotedList(args, phrase.Many))}
	if !nothing {
		errs[0] = fmt.Errorf("serve: nothing in %s can be served, and no file is watched", phrase.QuotedList(args, phrase.Many))
	}
	for _, k := range kept {
		errs = append(errs, fmt.Errorf("%s: %s", k.Name, k.Reason))
	}
	return errors.Join(errs...)
}

// addressOf is where a listener listens, in the form of --listen.
func addressOf(lis net.Listener) string {
	if lis.Addr().Network() == "unix" {
		return "unix:" + lis.Addr().String()
	}
	return lis.Addr().String()
}

// tlsConfig is nil for plaintext.
func (o *serveOptions) tlsConfig(ctx context.Context) (*tls.Config, error) {
	if o.cert == "" && o.key == "" {
		if o.clientCA != "" {
			return nil, exit.Usagef("--client-ca needs --cert and --key")
		}
		return nil, nil
	}
	if o.cert == "" || o.key == "" {
		return nil, exit.Usagef("--cert and --key must be used together")
	}
	files := flagset.NewFlagFiles(flagset.MaxCredentials)
	cert, err := files.Read(ctx, o.cert)
	if err != nil {
		return nil, fmt.Errorf("read the server's certificate: %s: %w", o.cert, err)
	}
	key, err := files.Read(ctx, o.key)
	if err != nil {
		return nil, fmt.Errorf("read the key of the server's certificate: %s: %w", o.key, err)
	}
	pair, err := tls.X509KeyPair(plaintext.UTF8(cert), plaintext.UTF8(key))
	if err != nil {
		return nil, fmt.Errorf("read the server's certificate: %w", err)
	}
	cfg := &tls.Config{MinVersion: tls.VersionTLS12, Certificates: []tls.Certificate{pair}}
	if o.clientCA != "" {
		pem, err := files.Read(ctx, o.clientCA)
		if err != nil {
			return nil, fmt.Errorf("read the clients' CA certificate: %s: %w", o.clientCA, err)
		}
		cfg.ClientCAs = x509.NewCertPool()
		if !cfg.ClientCAs.AppendCertsFromPEM(plaintext.UTF8(pem)) {
			return nil, fmt.Errorf("read the clients' CA certificate: %q contains no PEM certificate", o.clientCA)
		}
		cfg.ClientAuth = tls.RequireAndVerifyClientCert
	}
	return cfg, nil
}

// serveLog writes what happens to standard output, one line an event.
type serveLog struct {
	env     *console.Process
	format  string
	options layout.Options
	mu      sync.Mutex
	err     error // the first of writing
}

func (l *serveLog) event(ev server.Event) {
	l.write(func() error { return serveview.ServeEvent(l.env.Stdout, l.format, &ev, l.options) })
}

func (l *serveLog) state(s serveview.ServeState) {
	l.write(func() error { return serveview.ServeChange(l.env.Stdout, l.format, &s, l.options) })
}

func (l *serveLog) write(f func() error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if err := f(); err != nil && l.err == nil {
		l.err = err
		fmt.Fprintf(l.env.Stderr, "note: cannot write the event log, but still serving: %s\n", err)
	}
}

func (l *serveLog) failed() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.err
}
