package cli

import (
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/connect"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/console"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/fileflags"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/output"
	"github.com/edsctl/edsctl/pkg/internal/load/istio"
	"github.com/edsctl/edsctl/pkg/internal/load/rendering"
	"github.com/edsctl/edsctl/pkg/internal/load/source"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
)

// inputRequest says what a command wants of its inputs, beyond what the shared flags say.
type inputRequest struct {
	args      []string       // a k8s:// argument stands for all its proxies
	singles   []string       // further sources, in which k8s:// stands for one proxy
	stdinName string         // the path that stands for standard input
	istio     *istio.Options // from resolveWorkload

	filesOnly     bool   // the command finds its own files, so no source is resolved
	focus         string // see source.Client
	bareAddresses bool   // see source.Resolver
	wantsState    bool   // a client without assignments is no error if it says why
	holdsServers  bool   // control planes are not read, but returned in heldServers

	allFindings bool     // whatever --max-findings says
	rulesOff    []string // whatever --rule says
}

// inputSet is the opened inputs of a run. Commands only read it: a method that adds inputs returns another set.
type inputSet struct {
	cmd     *cobra.Command
	env     *console.Process
	options *sourceOptions
	request inputRequest

	names    []string   // of the sources in the request's args, and of the renderings
	disk     input.Tree // shared by all workspaces of a run, because a pipe can be read only once
	rendered rendering.Outputs
	istio    *istio.Options // nil without --workload

	connection  connect.Connector
	onlyFiles   bool                  // no source is live
	live        map[string]*liveInput // by the name of the source
	heldServers []*source.Source
	gaps        []error // what control planes have left unanswered
	client      string  // the value of --client, or the default that a gRPC source implies
}

// openInputs resolves the sources and reads the live ones. A failure counts as that of a file, so a workspace reports it.
func (o *sourceOptions) openInputs(cmd *cobra.Command, env *console.Process, request inputRequest) *inputSet {
	set := &inputSet{
		cmd: cmd, env: env, options: o, request: request,
		disk: input.Disk(env.Stdin), istio: request.istio,
		onlyFiles: true, live: map[string]*liveInput{}, client: o.Client,
	}
	if !request.filesOnly {
		set.connection = o.live.connectionFor(slices.Concat(request.args, request.singles))
		set.readSources()
	}

	if request.stdinName != "" {
		set.disk = workspace.StdinAs(input.Disk(env.Stdin), request.stdinName)
		for i, name := range set.names {
			if name == "-" {
				set.names[i] = request.stdinName
			}
		}
	}
	return set
}

// openFiles is openInputs for a command without live sources.
func (o *sourceOptions) openFiles(cmd *cobra.Command, env *console.Process) *inputSet {
	return o.openInputs(cmd, env, inputRequest{filesOnly: true})
}

// withRenderings adds the outputs of --render. It is apart from openInputs so that a usage error can come before any program runs.
func (set *inputSet) withRenderings() (*inputSet, error) {
	rendered, err := set.options.RunRenderings(set.cmd.Context())
	if err != nil {
		return nil, err
	}

	out := *set
	out.rendered = rendered
	out.names = slices.Concat(set.names, rendered.Names())
	return &out, nil
}

// withHeldServers reads the control planes that were held back.
func (set *inputSet) withHeldServers() *inputSet {
	out := *set
	out.heldServers = nil
	out.live = maps.Clone(set.live)
	out.gaps = slices.Clone(set.gaps)
	out.readLive(set.heldServers)
	return &out
}

// withoutHeldServers leaves the control planes to a command that asks them itself.
func (set *inputSet) withoutHeldServers() *inputSet {
	out := *set
	out.heldServers = nil
	out.names = slices.DeleteFunc(slices.Clone(set.names), source.IsControlPlane)
	return &out
}

// profile returns that of the flags, with what the sources and the request imply.
func (set *inputSet) profile() *fileflags.Profile {
	p := set.options.Profile
	p.Client = set.client
	if set.request.allFindings {
		p.MaxFindings = new(uint(0))
	}
	return &p
}

// newOutcome begins the outcome of a run with the gaps of its inputs.
func (set *inputSet) newOutcome() *output.Outcome {
	result := &output.Outcome{}
	for _, err := range set.gaps {
		result.AddGaps(err)
	}
	return result
}
