package workspace

import (
	"cmp"
	"context"
	"errors"
	"path/filepath"
	"slices"

	"github.com/edsctl/edsctl/internal/admin/envoylog"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/files/checkout"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/oldapi"
	"github.com/edsctl/edsctl/internal/project/istio"
	"github.com/edsctl/edsctl/internal/project/rendering"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// File is one input and the resources found in it and in the files that it references.
type File struct {
	*eds.File
	// Data is the text that was parsed, which may be cleaned or filled in. See Workspace.Verbatim.
	Data    []byte
	Profile Profile
	Named   bool  // the user named the file, as opposed to its directory
	Err     error // why the file could not be read; it then has no resources
	// Referenced is set by Load if another input references this file, or is a page of the same proxy. That input
	// has the same resources with more context.
	Referenced bool
	// Manifests are those of the followed files from which it loads keys. They have only their names and documents.
	Manifests []*eds.File
	// Deployments is set by Load, to the same value for all files.
	Deployments *deployment.Set
	// Pages is set by Load for the file that stands for the saved admin pages of a proxy.
	Pages *Pages
	// Unchanged is set, on at least one side of a comparison, if git shows a skipped file to be the same on both.
	Unchanged bool
	// Log is set if the file is a log. Its resources are then those that the log prints.
	Log *envoylog.Log
	// Rendering is set if the file is the output of a command.
	Rendering *rendering.Output

	group    *keyGroup              // set if the file was read for a Kustomize build
	original []byte                 // as read
	report   func() validate.Report // see Report
	template *template              // nil for most files
	notes    diag.Notes             // about text that was ignored
	// signs is set if the file's directory has decided its client.
	signs *clientSigns
	// responses is set by groupResponses, to the same value for all linked files.
	responses *validate.Responses
	// standIns name the referenced files that were not read as expected, such as templates that were read for missing files.
	standIns diag.Notes
	// selection is set if the inputs were linked with neighbours. alone is then what the file had without them.
	selection *selection
	alone     *eds.File
	// readFor has the environments for which the file was read, if it has other readings.
	readFor []string
	// isNeighbour is set if the file is no input, but was found by a search.
	isNeighbour bool
	// hasStandIn is set for a template among the inputs if a neighbour with samples, which isStandIn, takes its place in linking.
	hasStandIn, isStandIn bool
	// unnamed is set for a neighbour in a Change. It has the files that only such neighbours lead to.
	unnamed map[string]bool
	// mayBeMisshapen is set if it has a bare assignment, and a bootstrap beyond the reach of the search could load it.
	mayBeMisshapen bool
	// unparsed is set if the file was not parsed on its own. After Load, it has the content that its referrer found in it.
	unparsed bool
	// isServedToBuild is set if some of its assignments may have their clusters in another Kustomize build.
	isServedToBuild bool
	// isBlank is set if the file has only white space and comments.
	isBlank bool
	// isManifest is set if the text has Kubernetes objects. whole is what it had before it gave up any keys, or nil.
	isManifest bool
	whole      *eds.File

	manifest *istio.Manifest // nil unless the file has Kubernetes objects that matter
	sidecar  *istio.Sidecar  // set if the file is what istiod generated for it
	stats    []byte          // the text of a /stats page, until Link has given it to its proxy
}

func namesOf(files []*File) []string {
	names := make([]string, len(files))
	for i, f := range files {
		names[i] = f.Name
	}
	return names
}

// ParseVerbatim loads the contents of one file exactly as they are.
func (w *Workspace) ParseVerbatim(name string, data []byte, named bool) *File {
	return w.load(name, data, named, w.config.ProfileFor(name))
}

func (w *Workspace) failed(name string, named bool, err error) *File {
	return &File{File: &eds.File{Name: name}, Profile: w.config.ProfileFor(name), Named: named, Err: &ReadError{name, err}}
}

// ReadError says why a file cannot be read.
type ReadError struct {
	File string
	Err  error
}

func (e *ReadError) Error() string { return e.File + ": " + e.Err.Error() }

func (e *ReadError) Unwrap() error { return e.Err }

func (w *Workspace) load(name string, data []byte, named bool, profile Profile) *File {
	f := &File{Data: data, Profile: profile, Named: named}
	if isStats(name, data) {
		f.File, f.stats = &eds.File{Name: name, Skipped: true, SkipReason: "statistics without a config dump or /clusters"}, append([]byte{}, data...)
		return f
	}

	f.isManifest = k8s.IsManifest(data)
	f.File = w.readerOf(name, data).loaderFor(f.Profile, f.isManifest).Load(name, data, named)
	if f.isManifest {
		f.Manifests = followedManifests(f.File)
	}

	f.completeClientStatus()
	w.nodes.Apply(f.File, data)
	f.Resources = w.attachClusters(f.Resources, f.Profile)
	w.misshapen.mark(f.File)
	w.resolveFollowed(f)
	w.addFollowedClients(f)
	f.standIns = slices.Concat(w.standInNotes(f.Followed), w.bypassedFileNotes(name, f.Followed), w.unusedOverrideNotes(f))
	return f
}

// resolveFollowed applies AsDocumented to the referenced files that have it, although the file that names them does not.
// Apart from that, its client and its rules, a referenced file takes its settings from the overrides of the file that names it.
func (w *Workspace) resolveFollowed(f *File) {
	if f.Profile.Validation.AsDocumented {
		return
	}
	for _, r := range f.Resources {
		if r.Followed && oldapi.IsUsedBy(r) && w.config.ProfileFor(r.File).Validation.AsDocumented {
			*r = *oldapi.Resolve(new(*r)) // in place, because its bootstrap points to it
		}
	}
}

// addFollowedClients has each referenced assignment judged for the clients of its own override too.
func (w *Workspace) addFollowedClients(f *File) {
	clients := map[string][]diag.Client{}
	for _, name := range f.Followed {
		if own := w.config.ProfileFor(name); !slices.Equal(own.Validation.Clients, w.config.Profile.Validation.Clients) {
			clients[name] = own.Validation.Clients
		}
	}
	if len(clients) > 0 {
		f.Profile.Validation.OtherClients = func(r *eds.Resource) []diag.Client { return clients[r.File] }
	}
}

// unusedOverrideNotes names the overrides that the files which f references do not get. One proxy has one version.
func (w *Workspace) unusedOverrideNotes(f *File) (notes diag.Notes) {
	for _, name := range f.Followed {
		own := w.config.ProfileFor(name)
		overridden := differingFlags(own, w.config.Profile)
		unused := slices.DeleteFunc(differingFlags(own, f.Profile), func(flag string) bool { return !slices.Contains(overridden, flag) })
		if len(unused) > 0 {
			note := diag.Notef("override-unused", "its override of %s is not used, because %s loads it; to apply that, validate it alone", phrase.And(unused), f.Name)
			note.File = name
			notes.Add(note)
		}
	}
	return notes
}

// differingFlags names the flags about the client in which two profiles differ.
func differingFlags(a, b Profile) (flags []string) {
	if a.Validation.EnvoyVersion != b.Validation.EnvoyVersion {
		flags = append(flags, "envoy-version")
	}
	if a.Validation.UnknownFields != b.Validation.UnknownFields {
		flags = append(flags, "unknown-fields")
	}
	return flags
}

// Read reads and parses one file.
func (w *Workspace) Read(ctx context.Context, in *input.File) *File {
	f := w.open(ctx, in)
	w.parseOpened(ctx, f)
	return f
}

// open reads an input, and leaves an ordinary file unparsed.
func (w *Workspace) open(ctx context.Context, in *input.File) *File {
	if load := w.config.External[in.Name]; load != nil {
		loaded, err := load()
		f := &File{File: cmp.Or(loaded, &eds.File{Name: in.Name}), Profile: w.config.Profile, Named: true, Err: err}
		f.notes = f.Unread
		f.Resources = w.attachClusters(f.Resources, f.Profile)
		return f
	}
	if out := w.config.Renderings.Named(in.Name); out != nil {
		return w.readRendering(out)
	}
	if f := w.streamLog(ctx, in); f != nil {
		return f
	}
	var data []byte
	err := ctx.Err()
	if err == nil {
		data, err = w.readInput(ctx, in)
	}
	if errors.Is(err, errOutside) && !in.Named {
		return &File{File: &eds.File{Name: in.Name, Skipped: true, SkipReason: err.Error()}, Profile: w.config.ProfileFor(in.Name)}
	}
	if err != nil && !in.Named && isGenerator(in.Name) { // such as a large installer, which must not fail the run
		return w.parseGenerator(in.Name, nil)
	}
	if err != nil {
		return w.failed(in.Name, in.Named, err)
	}
	return &File{File: &eds.File{Name: in.Name}, Data: data, Profile: w.config.ProfileFor(in.Name), Named: in.Named, original: data, unparsed: true}
}

// parseOpened completes a file that open left unparsed.
func (w *Workspace) parseOpened(ctx context.Context, f *File) {
	switch {
	case !f.unparsed:
	case ctx.Err() != nil:
		*f = *w.failed(f.Name, f.Named, ctx.Err())
	default:
		parsed := w.parseManifest(f.Name, f.original, f.Named)
		if parsed == nil {
			parsed = w.parseList(f.Name, f.original, f.Named)
		}
		parsed.isBlank = isBlank(f.original)
		*f = *parsed
	}
}

// Load reads the inputs in parallel and links them to each other. The result is in the order of the inputs, and ends
// with the further readings of files that several environments list.
func (w *Workspace) Load(ctx context.Context, inputs []*input.File) []*File {
	files := w.readAll(ctx, inputs)
	w.Link(files)
	return files
}

// reference is a file that follows another, and its name for that one.
type reference struct {
	file *File
	name string
}

// referencedFiles returns the first reference to each file. It starts from the bootstraps and ignores the references of
// referenced files, so that a cycle cannot hide all its files.
func referencedFiles(files []*File) map[*File]*reference {
	followed := map[string]bool{} // by base name, which spares most files of a repository the absolute path
	for _, f := range files {
		for _, name := range f.Followed {
			followed[filepath.Base(name)] = true
		}
	}

	absPath := checkout.AbsPaths()
	var bootstraps, others []*File
	byPath := map[string][]*File{} // the readings of each
	for _, f := range files {
		if len(f.Bootstraps()) > 0 {
			bootstraps = append(bootstraps, f)
			continue
		}
		others = append(others, f)
		if followed[filepath.Base(f.Name)] {
			byPath[absPath(f.Name)] = append(byPath[absPath(f.Name)], f)
		}
	}

	found := map[*File]*reference{}
	for _, f := range slices.Concat(bootstraps, others) {
		if found[f] != nil {
			continue
		}
		for _, name := range f.plainFollowed() {
			for _, target := range byPath[absPath(name)] {
				if target.Name != f.Name && found[target] == nil {
					found[target] = &reference{f, name}
				}
			}
		}
	}
	return found
}

// hasContent reports whether the loader found any resource or configuration in a file.
func hasContent(f *eds.File) bool { return len(f.Resources)+len(f.Configs) > 0 }
