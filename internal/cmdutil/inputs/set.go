package inputs

import (
	"slices"
	"sync"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/cmdutil/connect"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/fileflags"
	"github.com/edsctl/edsctl/internal/cmdutil/output"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/files/unsaved"
	"github.com/edsctl/edsctl/internal/project/istio"
	"github.com/edsctl/edsctl/internal/project/rendering"
)

// Request says what a command wants of its inputs, beyond what the shared flags say.
type Request struct {
	Args      []string       // a k8s:// argument stands for all its proxies
	Singles   []string       // further sources, in which k8s:// stands for one proxy
	StdinName string         // the path that stands for standard input
	Istio     *istio.Options // from ResolveWorkload

	FilesOnly     bool   // the command finds its own files, so no source is resolved
	Focus         string // see source.Client
	BareAddresses bool   // see source.Resolver
	WantsState    bool   // a client without assignments is no error if it says why
	HoldsServers  bool   // the command decides whether to read the control planes in HeldServers
	NeedsSubsets  bool   // see workspace.Config
	// OmitsEnvironments keeps the commands of the environments from running.
	OmitsEnvironments bool

	// A server's refusal of clusters needs no note if the command's report says the same.
	ReportsNoCluster bool // it says that a named assignment has no cluster
	ReportsUnread    bool // it says what a whole server did not supply

	AllFindings bool     // whatever --max-findings says
	RulesOff    []string // whatever --rule says
}

// Set is the opened inputs of a run. Commands only read it: a method that adds inputs returns another set.
type Set struct {
	cmd     *cobra.Command
	env     *console.Process
	options *Options
	request Request

	Names    []string   // of the sources in the request's args, and of the renderings
	paths    []string   // the args and singles that are not live
	disk     input.Tree // shared by all workspaces of a run, because a pipe can be read only once
	Rendered rendering.Outputs
	Istio    *istio.Options // nil without --workload

	Connection   connect.Connector
	OnlyFiles    bool             // no source is live
	Live         map[string]*Live // by the name of the source
	HeldServers  []HeldServer
	gaps         []error // what control planes have left unanswered
	client       string  // the value of --client, or the default that a gRPC source implies
	envoyVersion string  // the default of --envoy-version that the proxy implies, or ""

	suppliedNames func() map[string]bool // see readSuppliedNames
}

// Open resolves the sources and reads the live ones. A failure counts as that of a file, so a workspace reports it.
func (o *Options) Open(cmd *cobra.Command, env *console.Process, request Request) *Set {
	set := &Set{
		cmd: cmd, env: env, options: o, request: request,
		disk: input.Disk(env.Stdin), Istio: request.Istio,
		OnlyFiles: true, Live: map[string]*Live{}, client: o.Client,
	}
	set.suppliedNames = sync.OnceValue(set.readSuppliedNames)
	if !request.FilesOnly {
		set.Connection = o.Live.connectionFor(slices.Concat(request.Args, request.Singles))
		set.readSources()
		if !request.HoldsServers {
			set = set.WithHeldServers()
		}
	}

	if request.StdinName != "" {
		set.disk = unsaved.WithStdin(set.disk, request.StdinName)
		for i, name := range set.Names {
			if name == "-" {
				set.Names[i] = request.StdinName
			}
		}
	}
	return set
}

// OpenFiles is Open for a command without live sources.
func (o *Options) OpenFiles(cmd *cobra.Command, env *console.Process) *Set {
	return o.Open(cmd, env, Request{FilesOnly: true})
}

// WithRenderings adds the outputs of --render, and of the environments that the paths select. It is apart from Open so that a usage
// error can come before any program runs.
func (set *Set) WithRenderings() (*Set, error) {
	settings, err := set.env.ProjectConfig()
	if err != nil {
		return nil, exit.UsageError(err)
	}
	if set.request.OmitsEnvironments {
		settings = nil
	}
	commands, err := set.options.CommandsFor(settings, set.paths)
	if err != nil {
		return nil, err
	}

	rendered, err := set.options.RunRenderings(set.cmd.Context(), commands)
	if err != nil {
		return nil, err
	}

	out := *set
	out.Rendered = rendered
	out.Names = slices.Concat(set.Names, rendered.Names())
	return &out, nil
}

// WithUnsaved gives files other contents, by name.
func (set *Set) WithUnsaved(contents map[string][]byte) *Set {
	out := *set
	out.disk = unsaved.WithContents(set.disk, contents)
	return &out
}

// Profile returns that of the flags, with what the sources and the request imply.
func (set *Set) Profile() *fileflags.Profile {
	p := set.options.Profile
	p.Client = set.client
	if set.envoyVersion != "" {
		p.SetEnvoyVersion(set.envoyVersion)
	}
	if set.request.AllFindings {
		p.MaxFindings = new(uint(0))
	}
	return &p
}

// NewOutcome begins the outcome of a run with the gaps of its inputs.
func (set *Set) NewOutcome() *output.Outcome {
	result := &output.Outcome{}
	for _, err := range set.gaps {
		result.AddGaps(err)
	}
	return result
}
