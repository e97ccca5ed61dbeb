package eds

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/document"
)

// edsPath is the EDS file of the resource's cluster, and where in the cluster it is written; empty when it has none. A dump
// has what Envoy made of the file.
func (r *Resource) edsPath() (string, diag.Path) {
	if r.Shape == ShapeConfigDump || r.Cluster == nil || r.Cluster.Message.GetType() != clusterv3.Cluster_EDS {
		return "", nil
	}
	base := diag.Path{}.Field("eds_cluster_config.eds_config")
	switch s := r.Cluster.Message.GetEdsClusterConfig().GetEdsConfig().GetConfigSourceSpecifier().(type) {
	case *corev3.ConfigSource_PathConfigSource:
		return s.PathConfigSource.GetPath(), base.Field("path_config_source.path")
	case *corev3.ConfigSource_Path: //nolint:staticcheck // deprecated, and in use
		return s.Path, base.Field("path")
	}
	return "", nil
}

// adopt makes a resource of an EDS file that of the cluster whose entry r is.
func (r *Resource) adopt(res *Resource) {
	if res.Alternative != nil {
		r.adopt(res.Alternative)
	}
	res.NamedBy, res.Cluster, res.Bootstrap, res.Origin = r, r.Cluster, r.Bootstrap, r.Origin
	if r.Bootstrap != nil && !res.Absent {
		r.Bootstrap.Assignments[r.Cluster.Message.GetName()] = res
	}
}

// followFiles puts the resources of EDS files in the place of the clusters that name them. It comes last, when the entries
// of these have all that is wrong with their own file.
func (r *reader) followFiles() {
	f := follower{reader: r, keys: map[document.Node]bool{}}
	entries := r.file.Resources
	r.file.Resources = make([]*Resource, 0, len(entries))
	for _, entry := range entries {
		f.follow(entry)
	}
	if len(f.keys) > 0 { // they are not judged once more alone
		r.file.Resources = slices.DeleteFunc(r.file.Resources, func(res *Resource) bool { return f.keys[res.host] })
	}
}

type follower struct {
	*reader
	keys  map[document.Node]bool // the embedded texts that were read as EDS files
	ofEDS *Loader                // one for all of them, since a loader learns its schema; nil until the first
}

// follow adds what an entry stands for.
func (f *follower) follow(entry *Resource) {
	name, at := entry.edsPath()
	if name == "" {
		f.add(entry)
		return
	}
	found, err := f.edsFile(entry, name)
	if err == nil && len(found) == 0 {
		err = errors.New("holds no ClusterLoadAssignment")
	}
	switch {
	case err != nil:
		entry.Problems = append(entry.Problems, diag.Problem{
			Rule: "eds-path-not-found", Path: diag.Path{}.Field("cluster").Join(at), Span: entry.Cluster.span(at),
			Message: fmt.Sprintf("the EDS file %q %v", name, err),
			Hint:    "if Envoy sees it elsewhere, say where with --path-map FROM=TO",
		})
		f.add(entry)
	case !entry.Absent: // Envoy checks a load_assignment that it does not use, so that stays with its own problems
		entry.Superseded = true
		f.add(entry)
		entry = new(*entry)
		entry.Absent, entry.Superseded, entry.Name, entry.Problems = true, false, edsName(entry.Cluster.Message), nil
	}
	for _, res := range found {
		entry.adopt(res)
		f.add(res)
	}
}

// edsFile reads the file that an entry names. The error is the end of a sentence about that file.
func (f *follower) edsFile(entry *Resource, written string) ([]*Resource, error) {
	name, src, err := f.opts.ReadFile(f.name, written)
	switch {
	case err == nil:
	case !errors.Is(err, fs.ErrNotExist):
		return nil, fmt.Errorf("cannot be read: %w", err)
	case name != written:
		return nil, fmt.Errorf("was not found at %q, where --path-map leads", name)
	default:
		return f.sibling(entry, path.Base(written))
	}
	sub := &reader{Loader: f.edsLoader(), file: &File{Name: name}, name: name, src: src, suffix: suffixOf(written), named: true, isEDSFile: true}
	sub.read()
	f.file.Followed = append(f.file.Followed, name)
	f.file.FollowedDocs = append(f.file.FollowedDocs, FollowedFile{Name: name, Source: src, Docs: sub.file.Docs})
	for _, res := range sub.file.Resources {
		res.Followed = true
	}
	return sub.file.Resources, nil
}

// sibling reads the text under another key beside that of an entry: the keys of a ConfigMap are files in one directory.
func (f *follower) sibling(entry *Resource, key string) ([]*Resource, error) {
	n := child(entry.folder, key).Target()
	if !n.IsValid() || n.Kind() != document.Scalar || envoyParser(suffixOf(key)) == TextProto {
		return nil, errors.New("was not found: neither as written nor beside the bootstrap")
	}
	sub := f.inside(key, n)
	sub.Loader, sub.isEDSFile = f.edsLoader(), true
	sub.readEmbedded()
	for _, res := range sub.file.Resources {
		res.Embedded, res.Followed = true, f.keys[n] // the first reading is the file's own, which can be edited
	}
	f.keys[n] = true
	return sub.file.Resources, nil
}

// edsLoader reads EDS files, whatever the user said of the file that names them.
func (f *follower) edsLoader() *Loader {
	if f.ofEDS != nil {
		return f.ofEDS
	}
	opts := f.opts
	opts.Shape, opts.Format = ShapeResponse, AutoFormat
	if opts.Source.InLoadAssignment() {
		opts.Source = ""
	}
	f.ofEDS = NewLoader(opts)
	return f.ofEDS
}

// Own are the resources that stand in the file's own text, with the entries of the clusters whose EDS files were found.
func (f *File) Own() []*Resource {
	own := make([]*Resource, 0, len(f.Resources))
	var entry *Resource
	for _, res := range f.Resources {
		if res.NamedBy != nil && res.NamedBy != entry {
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
