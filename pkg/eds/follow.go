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
)

// edsPath is the file that the entry of an EDS cluster waits for, and where in the cluster it is written; empty for any
// other resource.
func (r *Resource) edsPath() (string, diag.Path) {
	if !r.Absent || r.NamedBy != nil || r.Cluster == nil || r.Cluster.Message.GetType() != clusterv3.Cluster_EDS {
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
	entries := r.file.Resources
	r.file.Resources = make([]*Resource, 0, len(entries))
	for _, entry := range entries {
		name, at := entry.edsPath()
		if name == "" {
			r.add(entry)
			continue
		}
		found, err := r.follow(name)
		if err != nil {
			entry.Problems = append(entry.Problems, diag.Problem{
				Rule: "eds-path-not-found", Path: diag.Path{}.Field("cluster").Join(at), Span: entry.Cluster.span(at),
				Message: fmt.Sprintf("the EDS file %q %v", name, err),
				Hint:    "if Envoy sees it elsewhere, say where with --path-map FROM=TO",
			})
			r.add(entry)
		}
		for _, res := range found {
			res.Followed = true
			entry.adopt(res)
			r.add(res)
		}
	}
}

// follow reads an EDS file. The error is the end of a sentence about the file: why there are no resources.
func (r *reader) follow(written string) ([]*Resource, error) {
	name, src, err := r.opts.ReadFile(r.name, written)
	switch {
	case err == nil:
	case !errors.Is(err, fs.ErrNotExist):
		return nil, fmt.Errorf("cannot be read: %w", err)
	case name != written:
		return nil, fmt.Errorf("was not found at %q, where --path-map leads", name)
	default:
		return nil, errors.New("was not found: neither as written nor beside the bootstrap")
	}
	opts := r.opts
	opts.Shape, opts.Format = ShapeResponse, AutoFormat
	if opts.Source == FromBootstrap || opts.Source == FromCDS {
		opts.Source = ""
	}
	sub := &reader{Loader: NewLoader(opts), file: &File{Name: name}, name: name, src: src, suffix: suffixOf(written), named: true}
	sub.read()
	r.file.Followed = append(r.file.Followed, name)
	r.file.FollowedDocs = append(r.file.FollowedDocs, FollowedFile{Name: name, Source: src, Docs: sub.file.Docs})
	if len(sub.file.Resources) == 0 {
		return nil, errors.New("holds no ClusterLoadAssignment")
	}
	return sub.file.Resources, nil
}

// embeddedText is what the text under one key holds: at least one resource.
type embeddedText struct {
	key       string
	resources []*Resource
}

// followSiblings gives a cluster the response under the key that has the name of its EDS file: the keys of a ConfigMap are
// files in one directory.
func (r *reader) followSiblings(texts []embeddedText) {
	for _, text := range texts {
		for _, entry := range text.resources {
			name, _ := entry.edsPath()
			if name == "" {
				continue
			}
			i := slices.IndexFunc(texts, func(t embeddedText) bool {
				return t.key == path.Base(name) && t.resources[0].Shape == ShapeResponse && t.resources[0].Cluster == nil
			})
			if i < 0 {
				continue
			}
			for _, res := range texts[i].resources {
				entry.adopt(res)
			}
			r.file.Resources = slices.DeleteFunc(r.file.Resources, func(res *Resource) bool { return res == entry })
		}
	}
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
