package workspace

import (
	"context"
	"io/fs"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/edsctl/edsctl/internal/check/assertion"
	"github.com/edsctl/edsctl/internal/files/settings"
	"github.com/edsctl/edsctl/internal/project"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/files/checkout"
	"github.com/edsctl/edsctl/internal/files/gittree"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/project/istio"
	"github.com/edsctl/edsctl/internal/project/launcher"
	"github.com/edsctl/edsctl/internal/project/rendering"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/placeholder"
	"github.com/edsctl/edsctl/internal/text/redact"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// Config says which files are read, and how. The zero value detects everything and validates for the newest Envoy.
type Config struct {
	Input       input.Options // its Tree supplies every file, including those that are referenced
	PathMap     []PathMapping
	ClusterFile string // the file or directory given with --cluster
	// MayLackClusters is set if ClusterFile may have the clusters of only some assignments. The others then get none.
	MayLackClusters bool
	// Confidential collects what reports must not show from the Kubernetes Secrets that are read. It may be nil.
	Confidential *redact.Confidential
	Compared     bool // the caller compares messages; see eds.Options.DigestUnknownTypes
	Node         launcher.Node
	// OmitConfigNotes leaves ConfigNotes to the caller of Inventory. They take as long as loading the files.
	OmitConfigNotes bool
	// Subject, if set, is the only cluster or assignment of interest. No note then says that others lack their endpoints.
	Subject string
	// NeedsSubsets is set if the caller simulates each cluster on its own, and only the routes can tell it the subset.
	NeedsSubsets bool
	// Output describes standard output, which may be redirected to one of the inputs. It may be nil.
	Output fs.FileInfo
	// Settings are those of the project, or nil. Input.Exclude includes theirs, and ExcludedByFlag does not.
	Settings       *settings.File
	ExcludedByFlag func(name string) bool
	// Assertions are those of the settings, or nil. Validate checks them only as far as AssertionScope says.
	Assertions     *assertion.Declared
	AssertionScope AssertionScope
	// Root, if set, is a directory in which referenced files are looked for first. It keeps the sides of a diff apart.
	Root string
	// Directory is set for a side of a diff that is a project of its own, and Place for one that is a file.
	Directory string
	Place     Place
	// Variables fill in placeholders. If the map is not nil, defaults such as ${PORT:-80} apply in every file.
	Variables map[string]string
	// Sample, if set, chooses the templates whose remaining placeholders get sample values, where they only stand for values.
	Sample func(name string) bool
	// Istio, if set, makes Inventory and Validate add what istiod generates from the Kubernetes and Istio objects in the files.
	Istio *istio.Options

	Profile Profile
	// ProfileFor returns the profile of one file. If it is nil, Profile applies to all files.
	ProfileFor func(name string) Profile

	// External loads the arguments that are not files to parse, such as live sources.
	External map[string]func() (*eds.File, error)
	// WholeProxy, if set, returns all that was read of an Envoy whose address ends in names, and nil for other inputs. Only its
	// routes are used.
	WholeProxy func(name string) *eds.File
	// Documents has the content of arguments that are parsed like files, but come from elsewhere.
	Documents map[string][]byte
	// Renderings are further such arguments. Each is a deployment of its own or part of a mesh, and the files that it uses are left out.
	Renderings rendering.Outputs
	// OtherRenderings are those of the other side of a comparison. Their files are left out too, so that both read the same.
	OtherRenderings rendering.Outputs
	// ParsedOnce may be set for both sides of a comparison, if they have the same Variables and profiles.
	ParsedOnce *ParsedOnce
	// Shared, if set, parses equal texts only once. It suits a command that reads its files twice, because it keeps them all.
	Shared *document.Shared
	// lists is set for the sides of a comparison. They have the same one if they have ParsedOnce.
	lists *parsedLists
	// Change is set for both sides of a comparison with a revision.
	Change *Change
	// readOld is set for the new side of a comparison of two whole projects. It reads the old version of one of its files.
	readOld func(name string) ([]byte, error)
	// Progress, if set, is called when work on a number of files begins. step must be safe for concurrent use.
	Progress func(total int) (step, done func())
	// LogProgress, if set, is called when the reading of a log begins. size is 0 if it is not known.
	LogProgress func(name string, size int64) (read func(bytes int64), done func())
}

// Profile holds the settings that a project can choose per path.
type Profile struct {
	Format     eds.Format
	Shape      eds.Shape
	APIVersion envoyapi.APIVersion
	Validation validate.Options
	// HasDefaultClient is set if nothing has chosen the clients in Validation, so that the file's directory decides.
	HasDefaultClient bool
}

// Workspace reads files under one Config. It is safe for concurrent use.
type Workspace struct {
	config   Config
	scope    *checkout.Scope
	projects *project.Projects
	earlier  *Workspace // reads the files as they were before a Change, which may have removed a key

	clusters           clusterOwners // from Config.ClusterFile
	clusterDeployments func() []*deployment.Deployment
	clusterFiles       []eds.FollowedFile

	clients       map[string]*File // linked versions of files, by absolute path; see WithClustersFor
	misshapen     Misshapen
	nodes         *nodeFinder
	focus         *searchFocus
	members       *sync.Map // the names of the environments of each plan.Member that has been linked, with its absolute path
	substitutions *sync.Map // a substitution for each file whose text was changed, by name
	standIns      *sync.Map // a note for each template that was read for a missing file, by name
	sampled       *sync.Map // a *Sampled for each template that has samples, by name
	variables     *sync.Map // the ReferencedVariables of each file, by name
	clientSigns   *sync.Map // the *clientsigns.Signs of each directory
	isSampling    bool      // the workspace only finds the samples of a referenced file

	declared       *declaredPaths
	environment    *environment              // set if the workspace reads files for one
	readers        memo[*Workspace]          // for each declared environment; see inDeclared
	oldReferrers   memo[[]byte]              // see oldReferrersBelow
	below          memo[map[string][]string] // the project's files below a directory, by their base names
	ownDirectories memo[bool]                // see isOnlyFor

	keys             *keySource // set if the workspace reads one proxy of a Kustomize build
	directoriesAbove memo[[]string]
	keyIndex         keyIndex
	unlinked         *sync.Map // the number of keys for each keyUse that has none or several
	ignoresKeys      bool      // the workspace only finds out whether a manifest is a template

	mu        sync.Mutex
	loaders   map[loaderKey]*eds.Loader      // reused because a loader caches the schema
	templates map[string]map[string][]string // see templatesIn
}

type loaderKey struct {
	format          eds.Format
	shape           eds.Shape
	apiVersion      envoyapi.APIVersion
	source          eds.Source
	origin          eds.Origin
	envoyVersion    int
	assignmentsOnly bool
	customTypes     string
	forManifest     bool
}

// Open returns a workspace. It fails only if Config.ClusterFile cannot be used.
func Open(ctx context.Context, c Config) (*Workspace, error) {
	w := newWorkspace(c.withDefaults())
	if c.ClusterFile != "" {
		if err := w.loadClusters(ctx); err != nil {
			return nil, err
		}
	}
	return w, nil
}

func (c Config) withDefaults() Config {
	if c.Input.MaxBytes == 0 {
		c.Input.MaxBytes = input.DefaultMaxBytes
	}
	if c.ProfileFor == nil {
		c.ProfileFor = func(string) Profile { return c.Profile }
	}
	if c.WholeProxy == nil {
		c.WholeProxy = func(string) *eds.File { return nil }
	}
	if c.Input.Tree == nil {
		c.Input.Tree = input.Disk(c.Input.Stdin)
	}
	if c.Progress == nil {
		c.Progress = func(int) (step, done func()) { return func() {}, func() {} }
	}
	return c
}

func newWorkspace(c Config) *Workspace {
	scope := &checkout.Scope{}
	read := func(name string) ([]byte, error) { return readRegular(c.Input.Tree, name, c.Input.MaxBytes) }
	return &Workspace{
		nodes:    &nodeFinder{Tree: c.Input.Tree, Read: read, Override: c.Node},
		projects: project.New(scope, project.Options{Input: c.Input, Settings: c.Settings, Directory: c.Directory}),
		config:   c, scope: scope, substitutions: &sync.Map{}, sampled: &sync.Map{}, standIns: &sync.Map{}, variables: &sync.Map{},
		loaders: map[loaderKey]*eds.Loader{}, templates: map[string]map[string][]string{},
		clientSigns: &sync.Map{}, members: &sync.Map{},
		unlinked: &sync.Map{}, declared: &declaredPaths{},
	}
}

// derive returns a workspace that reads the same files, but knows nothing of how other files use them.
func (w *Workspace) derive() *Workspace {
	derived := newWorkspace(w.config)
	derived.scope, derived.substitutions, derived.standIns = w.scope, w.substitutions, w.standIns
	derived.clientSigns, derived.keys = w.clientSigns, w.keys
	derived.projects, derived.earlier, derived.members = w.projects, w.earlier, w.members
	derived.sampled, derived.variables = w.sampled, w.variables
	derived.unlinked, derived.ignoresKeys = w.unlinked, w.ignoresKeys
	derived.declared, derived.environment = w.declared, w.environment
	return derived
}

// Find lists the files that the arguments name. It can return both files and an error.
func (w *Workspace) Find(ctx context.Context, args []string) ([]*input.File, error) {
	w.scope.Add(args...)
	return w.config.Find(ctx, args)
}

// Find is Workspace.Find without opening a workspace, which reads the cluster file.
func (c *Config) Find(ctx context.Context, args []string) ([]*input.File, error) {
	var paths []string
	var external []*input.File
	for i, arg := range args {
		if c.External[arg] == nil && c.Documents[arg] == nil && c.Renderings.Named(arg) == nil {
			paths = append(paths, arg)
		} else if slices.Index(args, arg) == i {
			external = append(external, input.InMemory(arg, c.Documents[arg]))
		}
	}
	options := c.Input
	options.Include = slices.Concat(options.Include, placeholder.SourceGlobs(), generatorGlobs(), []string{"Kustomization"})
	options.Exclude = c.exclusionFor(paths)
	files, err := gittree.Find(ctx, paths, options)
	files = slices.DeleteFunc(files, func(f *input.File) bool { return c.isRendered(f.Name) })
	return append(files, external...), err
}

// FindAmong returns those results of Find that have one of some names, without listing the other directories.
func (w *Workspace) FindAmong(ctx context.Context, args, names []string) ([]*input.File, error) {
	onTheWay := map[string]bool{}
	for _, name := range names {
		for ; !onTheWay[name]; name = path.Dir(name) {
			onTheWay[name] = true
		}
	}
	w.scope.Add(args...)
	c := w.config
	c.Input.Exclude = func(name string) bool { return !onTheWay[name] || w.isExcluded(name) }
	files, err := c.Find(ctx, args)
	return slices.DeleteFunc(files, func(f *input.File) bool { return !onTheWay[f.Name] }), err
}

func (w *Workspace) isExcluded(name string) bool {
	return w.config.Input.Exclude != nil && w.config.Input.Exclude(name)
}

// FindAll is like Find for one path, but ignores the include and exclude patterns.
func (w *Workspace) FindAll(ctx context.Context, arg string) ([]*input.File, error) {
	w.scope.Add(arg)
	return gittree.Find(ctx, []string{arg}, input.Options{Tree: w.config.Input.Tree, MaxBytes: w.config.Input.MaxBytes})
}

func (w *Workspace) loader(p Profile) *eds.Loader { return w.loaderFor(p, false) }

// loaderFor returns a loader. That for a manifest also follows paths to the keys of other manifests.
func (w *Workspace) loaderFor(p Profile, isManifest bool) *eds.Loader {
	key := loaderKey{p.Format, p.Shape, p.APIVersion, p.Validation.Source, p.Validation.Origin, p.Validation.EnvoyVersion, p.Validation.AssignmentsOnly,
		strings.Join(p.Validation.CustomTypes, " "), isManifest}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.loaders[key] == nil {
		read := w.readSubstituted
		var keys eds.KeySource
		if w.keys != nil {
			keys = w.keys
		} else if isManifest && !w.ignoresKeys {
			read = w.readForManifest
		}
		w.loaders[key] = eds.NewLoader(eds.Options{
			Format: key.format, Shape: key.shape, APIVersion: key.apiVersion,
			Source: key.source, Origin: key.origin, EnvoyVersion: key.envoyVersion, AssignmentsOnly: key.assignmentsOnly,
			CustomTypes:        p.Validation.CustomTypes,
			DigestUnknownTypes: w.config.Compared,
			Limits:             document.Limits{MaxBytes: int(w.config.Input.MaxBytes)},
			ShareMetadata:      true, // whatever changes an endpoint works on a copy
			Shared:             w.config.Shared,
			ReadFile:           read,
			Keys:               keys,
		})
	}
	return w.loaders[key]
}

// exclusionFor returns Input.Exclude, except that the settings do not apply below a path that they exclude. That is a project of its own.
func (c *Config) exclusionFor(paths []string) func(string) bool {
	own := grouping.Where(paths, c.Settings.Excluded)
	if len(own) == 0 || c.Change != nil {
		return c.Input.Exclude
	}
	return func(name string) bool {
		if slices.ContainsFunc(own, func(dir string) bool { return checkout.Contains(AbsPath(dir), AbsPath(name)) }) {
			return c.ExcludedByFlag(name)
		}
		return c.Input.Exclude(name)
	}
}
