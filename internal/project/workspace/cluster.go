package workspace

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/project/plan"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/internal/text/placeholder"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// loadClusters reads Config.ClusterFile: a Cluster, a CDS response or a bootstrap.
func (w *Workspace) loadClusters(ctx context.Context) error {
	files, err := w.FindAll(ctx, w.config.ClusterFile)
	if errors.Is(err, fs.ErrNotExist) {
		return NoClusterFileError{fmt.Errorf("--cluster: %w", err), w.config.ClusterFile}
	}
	if err != nil {
		return fmt.Errorf("--cluster: %w", err)
	}

	// The profile's format and shape describe the assignments, not this file.
	profile := Profile{Validation: validate.Options{EnvoyVersion: w.config.Profile.Validation.EnvoyVersion}}
	w.clusters, w.misshapen = clusterOwners{}, Misshapen{}
	var all []*eds.File
	w.clusterDeployments = sync.OnceValue(func() []*deployment.Deployment {
		locate := func(name string) plan.Place {
			return plan.Place{Path: filepath.ToSlash(w.scope.Abs(name)), IsArgument: true}
		}
		return plan.Link(all, plan.Settings{Locate: locate, Inputs: deployment.Inputs{Identify: w.scope.Abs}}).Deployments
	})

	for _, file := range files {
		data, err := w.readInput(ctx, file)
		if errors.Is(err, errOutside) && !file.Named {
			continue
		}
		if err != nil {
			return fmt.Errorf("--cluster: %s: %w", file.Name, err)
		}

		data = w.prepare(file.Name, data)
		w.clusterFiles = append(w.clusterFiles, eds.FollowedFile{Name: file.Name, Source: data})
		loaded := w.loaderFor(profile, k8s.IsManifest(data)).Load(file.Name, data, true)
		if _, ok := placeholder.RenderedName(file.Name); ok {
			ignoreExtension(loaded)
		}
		w.nodes.Apply(loaded, data)

		w.clusterFiles = append(w.clusterFiles, loaded.FollowedDocs...)
		all = append(all, loaded)
		maps.Copy(w.misshapen, misshapenIn([]*File{{File: loaded}}))
		for _, r := range loaded.Used() {
			if r = cmp.Or(r.NamedBy, r); r.Cluster != nil {
				w.clusters.add(r)
			}
		}
	}

	if len(w.clusters) == 0 {
		return hint.With(fmt.Errorf("--cluster: no cluster found in %s", w.config.ClusterFile), "give a file with a Cluster, a CDS response or a bootstrap")
	}
	return nil
}

// ContinuesClustersOf reports whether each cluster from the Config.ClusterFile of an earlier version has a clear successor. Several
// clusters of one name pair by their order, so they must be unchanged.
func (w *Workspace) ContinuesClustersOf(earlier *Workspace) bool {
	isEqual := func(a, b *eds.Resource) bool { return proto.Equal(a.Cluster.Message, b.Cluster.Message) }
	successors := w.clusters.byClusterName()
	for name, was := range earlier.clusters.byClusterName() {
		now := successors[name]
		isUnique := len(was) == 1 && len(now) == 1
		if !isUnique && !slices.EqualFunc(was, now, isEqual) {
			return false
		}
	}
	return true
}

// ClusterDeployments returns the proxies of the clusters that come from Config.ClusterFile or WithClustersFor. Some may be nil.
func (w *Workspace) ClusterDeployments() []*deployment.Deployment {
	if w.clusterDeployments == nil {
		return nil
	}
	return slices.Clone(w.clusterDeployments())
}

// DeploymentOf returns the proxy of an assignment in a linked file. If its cluster comes from other files, so do the listeners.
// It prefers an HTTP proxy, because a TCP proxy ignores drops.
func (f *File) DeploymentOf(r *eds.Resource) *deployment.Deployment {
	own := f.Deployments.Of(r)
	if own == nil || len(own.Listeners()) > 0 || r.Cluster.File == r.File {
		return own
	}

	lenders := f.Deployments.LendersOf(r)
	if len(lenders) == 0 {
		return own
	}
	overHTTP := slices.IndexFunc(lenders, func(d *deployment.Deployment) bool { return d.Usage(r.ClusterName()).HTTP })
	return lenders[max(overHTTP, 0)]
}

// clusterOwners has the resources of clusters by the name that they ask for.
type clusterOwners map[string][]*eds.Resource

func (c clusterOwners) byClusterName() map[string][]*eds.Resource {
	named := map[string][]*eds.Resource{}
	for _, assignment := range slices.Sorted(maps.Keys(c)) {
		for _, r := range c[assignment] {
			named[r.ClusterName()] = append(named[r.ClusterName()], r)
		}
	}
	return named
}

// add keeps one of equal clusters, preferably with its bootstrap.
func (c clusterOwners) add(r *eds.Resource) {
	i := slices.IndexFunc(c[r.Name], func(other *eds.Resource) bool { return proto.Equal(other.Cluster.Message, r.Cluster.Message) })
	if i < 0 {
		c[r.Name] = append(c[r.Name], r)
	} else if c[r.Name][i].Bootstrap == nil && r.Bootstrap != nil {
		c[r.Name][i] = r
	}
}

// attachClusters gives each resource the cluster from Config.ClusterFile that asks for it. An assignment that several of them
// ask for is repeated for each.
func (w *Workspace) attachClusters(resources []*eds.Resource, p Profile) []*eds.Resource {
	var fallback []*eds.Resource
	if !w.config.MayLackClusters {
		fallback = w.clusters.fallbackClusters(resources)
	}

	attached := w.clusters.attachTo(resources, fallback, p, w.config.ClusterFile == "")
	for _, r := range attached {
		if w.clusters[r.Name] != nil { // as if the files were read together
			r.Source = deployment.SourceOf(r)
		}
	}
	if w.config.ClusterFile != "" {
		shareStream(attached, false)
	}
	return attached
}

// shareStream gives the assignments without a cluster the stream over which another one in their file or key arrives. isServed is set
// if a build may have the cluster of that one.
func shareStream(resources []*eds.Resource, isServed bool) {
	type text struct {
		file string
		key  *document.Document
	}
	textOf := func(r *eds.Resource) text {
		if r.Embedded && r.Node.IsValid() {
			return text{r.File, r.Node.Document()}
		}
		return text{file: r.File}
	}

	streams := map[text]eds.Source{}
	for _, r := range slices.Backward(resources) {
		if r.Cluster != nil && (r.Source == eds.FromSotW || r.Source == eds.FromDelta) {
			streams[textOf(r)] = r.Source
		} else if isServed && !r.Embedded {
			streams[textOf(r)] = cmp.Or(streams[textOf(r)], eds.FromSotW)
		}
	}

	for i, r := range resources {
		isAssumedFile := r.Cluster == nil && r.Source == eds.FromFile && !r.SourceGiven && !r.Unreadable
		if stream := streams[textOf(r)]; isAssumedFile && stream != "" {
			resources[i] = new(*r)
			resources[i].Source = stream
		}
	}
}

// attachTo pairs resources and clusters by name. If all the clusters are known to use the file, each gets its only assignment,
// so that one which asks for another name is reported.
func (c clusterOwners) attachTo(resources, fallback []*eds.Resource, p Profile, allUseFile bool) []*eds.Resource {
	out := make([]*eds.Resource, 0, len(resources))
	present := grouping.Set(resources, clusterUseOf)
	for _, r := range resources {
		isForTwin := func(owner *eds.Resource) bool {
			return ShowsCluster(r) && owner.ClusterName() != r.ClusterName() && present[clusterUseOf(owner)]
		}
		owners := slices.DeleteFunc(slices.Clone(c[cmp.Or(r.NamedBy, r).Name]), isForTwin)
		switch {
		case allUseFile && len(resources) == 1 && lacksCluster(r):
			readsOtherFile := func(owner *eds.Resource) bool { return ReadsOtherFile(owner, r.File) }
			owners = slices.Concat(owners, slices.DeleteFunc(c.askingForOtherThan(r.Name), readsOtherFile))
		case len(owners) == 0 && r.Cluster == nil:
			owners = fallback
		}
		if len(owners) == 0 {
			out = append(out, r)
		}
		for i, owner := range owners {
			attached := *r
			attached.Followed = r.Followed || i > 0 // an edit changes the text once
			AttachCluster(&attached, owner, p)
			out = append(out, &attached)
		}
	}
	return out
}

// clusterUse names a cluster and the assignment that it asks for.
type clusterUse struct{ cluster, assignment string }

func clusterUseOf(r *eds.Resource) clusterUse { return clusterUse{r.ClusterName(), r.Name} }

func (c clusterOwners) askingForOtherThan(name string) (owners []*eds.Resource) {
	for _, other := range slices.Sorted(maps.Keys(c)) {
		if other != name {
			owners = append(owners, c[other]...)
		}
	}
	return owners
}

// fallbackClusters returns the clusters for a file's assignments that none asks for. If all clusters ask for one name, they
// apply to the others too, so that a misspelt name is reported. An EDS cluster that finds its assignment in the file does not.
func (c clusterOwners) fallbackClusters(resources []*eds.Resource) []*eds.Resource {
	if len(c) != 1 {
		return nil
	}
	owners := slices.Collect(maps.Values(c))[0]
	found := slices.ContainsFunc(resources, func(r *eds.Resource) bool { return r.Kind() == eds.KindAssignment && r.Name == owners[0].Name })
	if found && policy.ClusterType(owners[0].Cluster.Message) == policy.TypeEDS {
		return nil
	}
	return owners
}

// AttachCluster gives r the cluster and the bootstrap of another resource.
//
// An assignment normally gets its cluster while it is loaded or linked. The cluster is attached separately in only three cases:
// for --cluster, for the unsaved result of edit (uses.go), and in diff, where one side can borrow the cluster of
// the other (copies.go, and lendCluster in impact/match).
func AttachCluster(r, owner *eds.Resource, p Profile) {
	cluster := *owner.Cluster
	cluster.FromFlag = true
	r.Cluster, r.Bootstrap, r.Dumped = &cluster, owner.Bootstrap, owner.Dumped
	if owner.Shape == eds.ShapeCDS && p.Validation.Origin == "" {
		r.Origin = eds.OriginCDS
	}
	if cluster.Message.GetLoadAssignment() != nil && policy.ClusterType(cluster.Message) != policy.TypeEDS && p.Validation.Source == "" {
		r.Source = eds.FromCDS // it takes the place of the cluster's own load_assignment
	}
}

// ReadsOtherFile reports whether the cluster of r plainly gets its hosts from another file than the named one. A namesake may be
// an overlay or a template of the cluster's file, so it does not count as another.
func ReadsOtherFile(r *eds.Resource, name string) bool {
	if r.Cluster == nil {
		return false
	}
	source := envoyapi.SourceFile(r.Cluster.Message.GetEdsClusterConfig().GetEdsConfig())
	if source == "" || strings.HasPrefix(filepath.Base(name), filepath.Base(source)) {
		return false
	}
	if !filepath.IsAbs(source) {
		source = filepath.Join(filepath.Dir(r.Cluster.File), source)
	}

	read, err := os.Stat(source)
	if err != nil {
		return false
	}
	named, err := os.Stat(name)
	return err == nil && !os.SameFile(read, named)
}

// GivenClusters returns the entries of the clusters in Config.ClusterFile, sorted by the names that they ask for.
func (w *Workspace) GivenClusters() (entries []*eds.Resource) {
	for _, name := range slices.Sorted(maps.Keys(w.clusters)) {
		entries = append(entries, w.clusters[name]...)
	}
	return entries
}
