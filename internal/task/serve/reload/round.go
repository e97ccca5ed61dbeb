package reload

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"
	"syscall"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/model/oldapi"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/serve/server"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// round is one reading of all files: what they offer, and what becomes of it.
type round struct {
	source   *Source
	offers   []offer
	copies   map[string][]namedCopy // all that the files have under each name, valid or not
	owners   map[string]string      // the file with the first claim to each name
	named    map[string]bool        // files that the user named
	infos    map[string]fs.FileInfo
	texts    map[string][]byte
	clusters map[string]string         // what is served with a cluster, and from where, by its name
	unpaired map[string][]*eds.Cluster // clusters without an assignment, by the name that they ask for
	declared map[string][]*eds.Cluster // all EDS clusters, by the name of their assignment
	needsCDS map[string]bool           // by the same names: proxies may have to be sent one of those clusters
	next     map[string]servedAssignment
	fed      map[string]bool     // files of which something new is served
	kept     map[string]keptBack // by assignment or file
	broken   map[string]bool     // files that cannot be read or parsed
	holds    bool                // a file holds an assignment, or what may be one and cannot be read

	// isStarting is set during the first holdTime of a server that watches its files. A writer may have been at work when it
	// started, and there is no last good version to hold.
	isStarting bool
}

// offer is what a file has for a name. Where that is not good, the last good version stands in for it.
type offer struct {
	name, file string
	assignment servedAssignment
	good       bool
	from       string // where it stands, if it is good: an EDS file of a bootstrap, or the file itself
	label      string // where kept tells why it is not
}

func newRound(s *Source) *round {
	return &round{
		source: s, clusters: map[string]string{}, next: map[string]servedAssignment{}, fed: map[string]bool{},
		kept: map[string]keptBack{}, broken: map[string]bool{}, needsCDS: map[string]bool{},
		owners: map[string]string{}, named: map[string]bool{}, infos: map[string]fs.FileInfo{}, unpaired: map[string][]*eds.Cluster{},
		declared: map[string][]*eds.Cluster{}, texts: map[string][]byte{}, copies: map[string][]namedCopy{},
		isStarting: s.config.Written != nil && s.config.Now().Sub(s.startedAt) < holdTime,
	}
}

func (r *round) addFiles(files []*workspace.File) {
	hadCluster := map[string]bool{}
	for _, a := range r.source.good {
		hadCluster[a.clusterFile] = true
	}

	for _, f := range files {
		r.named[f.Name] = f.Named
		r.broken[f.Name] = f.Err != nil || slices.ContainsFunc(f.Resources, func(res *eds.Resource) bool { return res.Unreadable || isNameless(res) })
		for _, res := range f.Resources {
			if hadCluster[f.Name] && len(f.Resources) == 1 && isForeign(res) {
				r.broken[f.Name] = true
			}
			r.declare(res)
			if res.Kind() == eds.KindCluster {
				r.unpaired[res.Name] = append(r.unpaired[res.Name], res.Cluster)
			}
		}
	}
	for _, res := range r.source.ws.GivenClusters() {
		r.declare(res)
	}

	for _, f := range files {
		switch {
		case f.Err != nil:
			r.addUnreadable(f)
		case !f.Referenced:
			r.take(f.File)
		}
	}
}

// addUnreadable records why a file cannot be read. Unless it is a stream, it may hold an assignment.
func (r *round) addUnreadable(f *workspace.File) {
	info, err := r.source.tried.Tree.Stat(f.Name)
	isSpecialFile := err == nil && !info.Mode().IsRegular()
	isStream := f.Name == input.Stdin || isSpecialFile
	if !isStream {
		r.holds = true
	}

	cause := f.Err
	if failed, ok := errors.AsType[*workspace.ReadError](cause); ok {
		cause = failed.Err
	}
	r.unread(f.Name, cause.Error())
}

// withCluster pairs an assignment with its cluster. While the cluster's own file is broken the last good cluster stays,
// so that a typo there does not reset the load balancing policy.
func (r *round) withCluster(res *eds.Resource, file string) servedAssignment {
	a := servedAssignment{Assignment: server.Assignment{Message: res.Assignment}, resource: res}
	old := r.source.good[res.Assignment.GetClusterName()]
	cluster := res.Cluster
	if slices.ContainsFunc(res.Problems, func(p diag.Problem) bool { return p.Rule == "cluster-ambiguous" }) {
		cluster = chooseCluster(versionsOfOne(r.unpaired[res.Name], old.Cluster.GetName()), old.clusterFile)
	}
	if old.clusterFile != file && r.broken[old.clusterFile] {
		a.Cluster, a.clusterFile = old.Cluster, old.clusterFile
	} else if cluster != nil {
		a.Cluster, a.clusterFile = cluster.Message, cluster.File
	}
	a.stamps = r.stampsOf(file, res.File, a.clusterFile)
	return a
}

// unread keeps what a file held that cannot be read now.
func (r *round) unread(file, why string) {
	r.keep(file, why)
	for _, name := range r.source.heldBy(file) {
		r.offers = append(r.offers, offer{name: name, file: file, label: file})
	}
}

// hidden keeps what files held that are there, but cannot be found: their folder cannot be listed.
func (r *round) hidden(found []*input.File, why error) {
	held := map[string]bool{}
	for _, a := range r.source.good {
		if a.Message != nil {
			held[a.file] = true
		}
	}
	for _, f := range found {
		delete(held, f.Name)
	}
	for _, file := range slices.Sorted(maps.Keys(held)) {
		if _, err := os.Stat(file); !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, syscall.ENOTDIR) {
			r.unread(file, oneLine(why))
		}
	}
}

// take judges the assignments of one file.
func (r *round) take(loaded *eds.File) {
	file := loaded.Name
	held := r.source.heldBy(file)
	offered := map[string]bool{}
	label := ""   // under which the first part without a name is reported
	whole := true // everything could be read

	for _, res := range r.withoutRivals(servable(loaded)) {
		res = oldapi.AsV3(res) // each client gets the type that it asks for
		name := res.Assignment.GetClusterName()
		a := r.withCluster(res, file)
		if res.Kind() == eds.KindAssignment && name != "" {
			r.copies[name] = append(r.copies[name], namedCopy{a, file})
		}

		nameIsUnreadable := res.Unreadable && name == ""
		switch {
		case res.Kind() != eds.KindAssignment || nameIsUnreadable:
			part := r.source.lacking(res)
			r.holds = r.holds || part.name != "" || isBroken(res)
			whole = whole && !res.Unreadable && part.name == ""

			isHeld := slices.Contains(held, part.name)
			if part.why == "" && isHeld {
				part.why = noAssignment
			}
			if part.why == "" {
				continue
			}

			r.keep(part.label, part.why)
			label = cmp.Or(label, part.label)
			if !isHeld {
				continue
			}
			name = part.name
			r.offers = append(r.offers, offer{name: name, file: file, label: part.label})
		case isNameless(res) && !r.source.config.Force: // it may be any of those that the file held
			r.holds, whole = true, false
			r.keep(file, cmp.Or(r.source.refused(res), "an assignment has no cluster_name"))
			label = cmp.Or(label, file)
			continue
		case res.Unreadable:
			r.holds = true
			r.refuse(name, file, r.source.refused(res))
		case slices.ContainsFunc(res.Problems, func(p diag.Problem) bool { return p.Type != "" }):
			r.holds = true
			r.refuse(name, file, "it has a third-party type, which edsctl cannot encode")
		default:
			r.holds = true
			reason := cmp.Or(r.source.refused(served(res, a.Assignment)), ignoredHosts(res))
			if reason != "" && !r.source.config.Force {
				r.refuse(name, file, reason)
				break
			}
			r.offers = append(r.offers, offer{name: name, file: file, assignment: a, good: true, from: res.File})
		}
		offered[name] = true
	}
	if whole && len(offered) > 0 {
		return
	}

	// What was in the part that cannot be read is not known, and a file that holds nothing any more is seldom meant.
	for _, name := range held {
		if offered[name] {
			continue
		}
		if label == "" {
			label = file
			r.keep(label, noAssignment)
		}
		r.offers = append(r.offers, offer{name: name, file: file, label: label})
	}
}

func isNameless(r *eds.Resource) bool {
	return r.Kind() == eds.KindAssignment && r.Assignment.GetClusterName() == ""
}

// isForeign reports whether a text is something else than configuration, such as the error message of its generator.
func isForeign(r *eds.Resource) bool {
	return r.Kind() == eds.KindEmpty && r.Response == nil && r.Bootstrap == nil
}

// isBroken tells whether a text cannot be read because of what is in it, not because there is nothing.
func isBroken(r *eds.Resource) bool {
	return r.Unreadable && slices.ContainsFunc(r.Problems, func(p diag.Problem) bool { return p.Rule != "yaml-document" })
}

// settle decides what is served. Of two offers that cannot be served together, the first in the order of sortOffers is.
func (r *round) settle() map[string]servedAssignment {
	r.sortOffers()
	replaced := r.replacements()
	for _, o := range r.offers {
		switch {
		case o.good:
			if why := r.place(o.name, o.file, o.assignment); why != "" {
				_, isDuplicate := r.next[o.name]
				r.kept[inFile(o.name, o.file)] = keptBack{what: subject{o.name, o.file}, reason: why, serving: r.old(o.name, o.file), duplicate: isDuplicate}
				break
			}
			r.fed[o.file], r.fed[o.from] = true, true
		case !replaced[o.name]:
			k := r.kept[o.label]
			k.serving = r.old(o.name, o.file) || k.serving
			r.kept[o.label] = k
		case o.label == o.name: // served from another file
			r.kept[inFile(o.name, o.file)] = r.kept[o.label]
			delete(r.kept, o.label)
		}
	}
	for label, k := range r.kept {
		k.part = k.what.name == "" && r.fed[label]
		r.kept[label] = k
	}
	return r.next
}

// old places the last good version of what a file has now in a bad one, if there is one that can be served.
func (r *round) old(name, file string) bool {
	old := r.source.good[name]
	return old.Message != nil && r.place(name, file, old) == ""
}

// place serves an assignment, unless it says why it cannot be served beside the others.
func (r *round) place(name, file string, a servedAssignment) (why string) {
	if other, ok := r.next[name]; ok {
		if other.ClusterName() != a.ClusterName() && proto.Equal(other.Message, a.Message) {
			if r.sharers(name) != nil { // see reportSharers
				return ""
			}
			return fmt.Sprintf("cluster %q shares it with %q, and %s", a.ClusterName(), other.ClusterName(), oneClusterEach)
		}
		return "the name is already served from " + other.file
	}
	cluster := a.ClusterName()
	if other, ok := r.clusters[cluster]; ok {
		return fmt.Sprintf("cluster %q is already served with %s", cluster, other)
	}
	a.file = file
	r.next[name], r.clusters[cluster] = a, inFile(name, file)
	return ""
}
