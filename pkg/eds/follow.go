package eds

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/model/xdsfile"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/pkg/diag"
)

// edsPath is the EDS file of the resource's cluster, and where in the cluster it is written; empty when it has none. A dump
// has what Envoy made of the file.
func (r *Resource) edsPath() (string, diag.Path) {
	if r.Shape == ShapeConfigDump || r.Cluster == nil || r.Cluster.Message.GetType() != clusterv3.Cluster_EDS {
		return "", nil
	}
	return sourcePath(r.Cluster.Message.GetEdsClusterConfig().GetEdsConfig(), diag.Path{}.Field("cluster.eds_cluster_config.eds_config"))
}

// sourcePath returns the file that the config source at a path reads, if any, and the path of the field that names it.
func sourcePath(source *corev3.ConfigSource, at diag.Path) (string, diag.Path) {
	if s := source.GetPathConfigSource(); s != nil {
		return s.GetPath(), at.Field("path_config_source.path")
	}
	return source.GetPath(), at.Field("path") //nolint:staticcheck // deprecated, and in use
}

// adopt makes a resource of an EDS file that of the cluster whose entry r is.
func (r *Resource) adopt(res *Resource) {
	if res.Alternative != nil {
		r.adopt(res.Alternative)
	}
	res.NamedBy, res.Cluster, res.Bootstrap, res.Origin = r, r.Cluster, r.Bootstrap, r.Origin
	if r.Bootstrap != nil && r.Shape == ShapeBootstrap && !res.Absent {
		r.Bootstrap.Assignments[r.Cluster.Message.GetName()] = res
	}
}

// followFiles loads the files that config sources reference: first each bootstrap's CDS file, then each cluster's EDS file,
// whose resources replace the cluster's entry. It runs last, when the entries have all the problems of their own file.
func (r *reader) followFiles() {
	f := follower{reader: r, keys: map[document.Node]bool{}, ambiguous: map[document.Node]bool{}, loaders: map[Shape]*Loader{}, manifests: map[string]*manifest{}}
	entries := r.file.Resources
	for _, c := range r.file.Configs {
		if c.Entry.Shape == ShapeBootstrap {
			entries = append(entries, f.followCDS(c.Entry)...)
		}
	}
	r.file.Resources = make([]*Resource, 0, len(entries))
	for _, entry := range entries {
		if !f.keys[entry.host] {
			f.followEDS(entry)
		}
	}
	if !r.opts.AssignmentsOnly {
		f.followListeners()
	}
	// A key that was read in the context of its bootstrap is not checked again on its own.
	r.file.Resources = slices.DeleteFunc(r.file.Resources, func(res *Resource) bool { return f.keys[res.host] })
	r.file.Configs = slices.DeleteFunc(r.file.Configs, f.isInReferencedKey)
}

// isInReferencedKey reports whether a listener or route configuration stands in a key that a reference has led to, or may mean.
func (f *follower) isInReferencedKey(c *Config) bool {
	return (f.keys[c.Entry.host] || f.ambiguous[c.Entry.host]) && c.Entry.Shape != ShapeBootstrap
}

type follower struct {
	*reader
	ambiguous map[document.Node]bool // the file's own keys among several that a reference may mean
	keys      map[document.Node]bool // the embedded texts that were read as referenced files
	loaders   map[Shape]*Loader      // reused because a loader caches the schema
	manifests map[string]*manifest   // by name
}

// followCDS returns the entries of the clusters in the CDS file of an entry's bootstrap.
func (f *follower) followCDS(entry *Resource) []*Resource {
	b := entry.Bootstrap
	name, at := sourcePath(b.Message.GetDynamicResources().GetCdsConfig(), diag.Path{}.Field("bootstrap.dynamic_resources.cds_config"))
	if name == "" {
		return nil
	}
	ref := xdsfile.Reference{Kind: xdsfile.CDS, Path: name}
	file, err := f.open(entry, name, cdsFile)
	if err != nil {
		entry.reportMissing("config-path-not-found", ref, at, err)
		return nil
	}

	if !slices.ContainsFunc(file.Resources, func(r *Resource) bool { return r.Unreadable }) {
		b.CDSClusters = []*Cluster{} // even an empty file shows which clusters there are
	}
	b.adoptCDS(file)
	entry.recordFound(ref, f.textOf(file), file.Resources)
	return file.Resources
}

// adoptCDS makes the clusters of a file the dynamic clusters of a bootstrap.
func (b *Bootstrap) adoptCDS(file *File) {
	if b.aggregates == nil {
		b.aggregates = aggregatesOf(b.Clusters)
	}
	b.CDSFile = file.Name
	for _, res := range file.Resources {
		res.Bootstrap = b
		if res.Alternative != nil {
			res.Alternative.Bootstrap = b
		}
		if res.Cluster == nil {
			res.reportNotCluster()
			continue
		}
		b.CDSClusters = append(b.CDSClusters, res.Cluster)
		for _, member := range policy.AggregateMembers(res.Cluster.Message) {
			b.aggregates[member] = cmp.Or(b.aggregates[member], res.Cluster)
		}
	}
}

// reportNotCluster corrects an entry of a CDS file that the loader took for part of an EDS response.
func (r *Resource) reportNotCluster() {
	if !r.Absent {
		r.Problems = []diag.Problem{wrongResourceType(envoyapi.AssignmentURL(r.APIVersion), r.Span(nil), &clusterv3.Cluster{})}
		r.Absent, r.Unreadable = true, true
		return
	}
	for i := range r.Problems {
		p := &r.Problems[i]
		p.Envoy.Message = strings.ReplaceAll(p.Envoy.Message, "endpoint.v3.ClusterLoadAssignment", "cluster.v3.Cluster")
	}
}

// followEDS adds an entry, or the resources of its cluster's EDS file.
func (f *follower) followEDS(entry *Resource) {
	name, at := entry.edsPath()
	if name == "" || entry.Superseded {
		f.add(entry)
		return
	}
	ref := xdsfile.Reference{Kind: xdsfile.EDS, Path: name, For: entry.Cluster.Message.GetName()}
	file, err := f.open(entry, name, edsFile)
	if err == nil && len(file.Resources) == 0 {
		err = errors.New("contains no ClusterLoadAssignment")
	}
	if err != nil {
		entry.reportMissing("eds-path-not-found", ref, at, err)
		f.add(entry)
		return
	}
	entry.recordFound(ref, f.textOf(file), file.Resources)
	f.addAssignmentsOf(entry, file.Resources)
}

// addAssignmentsOf adds what an EDS cluster receives, in place of the cluster's entry.
func (r *reader) addAssignmentsOf(entry *Resource, assignments []*Resource) {
	if !entry.Absent { // its load_assignment was said to come by EDS, and stays with its own problems
		entry.Superseded = true
		r.add(entry)
		entry = new(*entry)
		entry.Absent, entry.Superseded, entry.Name, entry.Problems = true, false, envoyapi.EDSName(entry.Cluster.Message), nil
	}
	for _, res := range assignments {
		entry.adopt(res)
		r.add(res)
	}
}

// open reads a file that an entry references. The error completes a sentence about that file.
func (f *follower) open(entry *Resource, written string, kind fileKind) (*File, error) {
	if f.opts.Keys != nil {
		if key, src, ok := f.opts.Keys.Follow(written); ok {
			return f.openBuiltKey(key, src, kind)
		}
	} else if folder, ok := f.folderWith(entry, path.Base(written)); ok && !f.isMapped(written) {
		return f.openKey(folder, path.Base(written), kind), nil
	}

	name, src, err := f.opts.ReadFile(f.name, written)
	keys := offeredKeys(err, entry, written)
	if errors.Is(err, fs.ErrNotExist) && entry.File != f.name {
		name, src, err = f.opts.ReadFile(entry.File, written)
	}
	switch {
	case err == nil:
	case !errors.Is(err, fs.ErrNotExist):
		return nil, fmt.Errorf("cannot be read: %w", err)
	case len(keys) > 0:
		return f.openOffered(keys, kind)
	case name != written:
		return nil, fmt.Errorf("was not found at %q (from --path-map)", name)
	default:
		return nil, errors.New("was not found at that path or next to the bootstrap")
	}
	sub := &reader{Loader: f.loaderFor(kind), file: &File{Name: name}, name: name, src: src, suffix: suffixOf(written), named: true, kind: kind}
	sub.withBudget(sub.read)
	f.file.Followed = append(f.file.Followed, name)
	f.file.FollowedDocs = append(f.file.FollowedDocs, FollowedFile{Name: name, Source: src, Docs: sub.file.Docs})
	for _, res := range sub.file.Resources {
		res.Followed = true
	}
	return sub.file, nil
}

// isMapped reports whether the user has mapped a path. Nothing is beside standard input, so only a mapping changes the name.
func (f *follower) isMapped(written string) bool {
	name, _, _ := f.opts.ReadFile("<stdin>", written)
	return path.Clean(name) != path.Clean(written)
}

// loaderFor returns the loader of referenced files, to which the user's format and shape do not apply.
func (f *follower) loaderFor(kind fileKind) *Loader {
	shape := ShapeResponse
	if kind == cdsFile {
		shape = ShapeCDS
	}
	if f.loaders[shape] == nil {
		opts := f.opts
		opts.Shape, opts.Format = shape, AutoFormat
		if shape == ShapeCDS {
			opts.Source, opts.Origin = FromCDS, OriginCDS
		} else if opts.Source.InLoadAssignment() {
			opts.Source = ""
		}
		f.loaders[shape] = NewLoader(opts)
	}
	return f.loaders[shape]
}

// Own are the resources that stand in the file's own text, with the entries of the clusters whose EDS files were found.
func (f *File) Own() []*Resource {
	own := make([]*Resource, 0, len(f.Resources))
	var entry *Resource
	for _, res := range f.Resources {
		if res.NamedBy != nil && res.NamedBy != entry && !res.NamedBy.Followed {
			entry = res.NamedBy
			own = append(own, entry)
		}
		if !res.Followed {
			own = append(own, res)
		}
	}
	return own
}

// Used are the resources without those that are superseded.
func (f *File) Used() []*Resource {
	return slices.DeleteFunc(slices.Clone(f.Resources), func(res *Resource) bool { return res.Superseded })
}

// textOf returns the text of a file that open has returned. For a key of the same manifest, that is the manifest's.
func (f *follower) textOf(file *File) FollowedFile {
	for _, text := range slices.Backward(f.file.FollowedDocs) { // it is usually the last of many
		if text.Name == file.Name {
			return text
		}
	}
	return FollowedFile{Name: file.Name, Source: f.src}
}
