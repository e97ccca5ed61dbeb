package impact

import (
	"bytes"
	"cmp"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// This file narrows a report to the compared paths, or to the files of its scope. Their neighbours were compared too.

// dropUnnamed removes what happens outside the paths, except for the effects of the changes in them, and the requests that newly
// fail on their way through a file in them.
func dropUnnamed(c *match.Comparison) {
	if len(c.Old.Unnamed)+len(c.New.Unnamed) == 0 {
		return
	}

	paths := newComparedPaths(c)
	c.Report.Results = slices.DeleteFunc(c.Report.Results, paths.excludes)
	c.Report.Other = slices.DeleteFunc(c.Report.Other, paths.excludes)
	c.Report.ChangedFiles = slices.DeleteFunc(c.Report.ChangedFiles, func(p result.FilePair) bool {
		return !slices.ContainsFunc(slices.Concat(result.FileNames(p.Old), result.FileNames(p.New)), paths.has)
	})
	c.Report.SetAside = slices.DeleteFunc(c.Report.SetAside, func(e result.SharedError) bool { return c.New.Unnamed[e.File] })
	c.Report.Notes = slices.DeleteFunc(c.Report.Notes, func(n diag.Note) bool { return n.File != "" && !paths.has(n.File) })
}

// comparedPaths tells the results of the compared paths from those of their neighbours.
type comparedPaths struct {
	*match.Comparison
	changedOutside map[string]bool

	// These have the clusters by the files of their hosts and routes: those with any file in the paths, and those whose hosts or
	// definition have changed there.
	involved, changed map[clusterInFile]bool
}

type clusterInFile struct{ cluster, file string }

func newComparedPaths(c *match.Comparison) *comparedPaths {
	p := &comparedPaths{Comparison: c, changedOutside: map[string]bool{}, involved: map[clusterInFile]bool{}, changed: map[clusterInFile]bool{}}
	for file := range c.Old.Unnamed {
		p.addIfChanged(file, c.SamePath(file))
	}
	for file := range c.New.Unnamed {
		p.addIfChanged(cmp.Or(c.Files.OldNames[file], file), file)
	}
	if len(p.changedOutside) == 0 {
		return p
	}

	for _, u := range c.Updates {
		a := cmp.Or(u.NewUse, u.OldUse)
		if a.Cluster == nil {
			continue
		}
		clusters, routes := a.Deployment.PartnersOf(a.Resource)
		files := slices.Concat(clusters, routes, []string{a.File})
		if !slices.ContainsFunc(files, p.has) {
			continue
		}

		isChanged := p.changes(u)
		for _, file := range files {
			key := clusterInFile{a.ClusterName(), file}
			p.involved[key], p.changed[key] = true, p.changed[key] || isChanged
		}
	}
	return p
}

// addIfChanged records a file outside the paths if its text differs, only one side has it, or the settings may deploy it elsewhere.
func (p *comparedPaths) addIfChanged(oldName, newName string) {
	textOf := func(s *side.Index, name string) (text []byte) {
		if content := s.Contents[name]; content != nil {
			text, _ = s.ContentText(content) // it has been read before
		}
		return text
	}

	isMoved := p.SamePath(oldName) != newName
	if isMoved || p.New.Workspace.HasNewSettings() || !bytes.Equal(textOf(p.Old, oldName), textOf(p.New, newName)) {
		p.changedOutside[oldName], p.changedOutside[newName] = !p.has(oldName), !p.has(newName)
	}
}

// has reports whether the paths lead to a file.
func (p *comparedPaths) has(file string) bool {
	return file != "" && !p.Old.Unnamed[file] && !p.New.Unnamed[file]
}

// changes reports whether the paths change an assignment or its cluster.
func (p *comparedPaths) changes(u *match.Update) bool {
	if u.Old == nil || u.New == nil || u.Old.Cluster == nil || u.New.Cluster == nil {
		r := cmp.Or(u.New, u.Old)
		return p.has(r.File) || r.Cluster != nil && p.has(r.Cluster.File)
	}
	hostsDiffer := (p.has(u.Old.File) || p.has(u.New.File)) && !proto.Equal(u.Old.Assignment, u.New.Assignment)
	return hostsDiffer || p.has(u.New.Cluster.File) && !proto.Equal(u.Old.Cluster.Message, u.New.Cluster.Message)
}

func (p *comparedPaths) excludes(r *result.Result) bool {
	isOwn := p.has(r.OldFile) || p.has(r.NewFile)
	isEmptySubset := func(reason result.Reason) bool { return reason.Kind == "destination-without-hosts" }
	fails := slices.ContainsFunc(r.Traffic, result.FailsMore) || slices.ContainsFunc(r.Reasons, isEmptySubset) || r.SubsetHarm != nil
	if r.Same() && !fails {
		return !isOwn
	}

	isInPaths := func(change diff.Change) bool {
		return p.has(change.File) || isOwn && slices.Contains([]string{"", r.OldFile, r.NewFile}, change.File)
	}
	isOutside := func(change diff.Change) bool { return p.changedOutside[cmp.Or(change.File, r.NewFile, r.OldFile)] }
	switch {
	case len(p.changedOutside) == 0, slices.ContainsFunc(r.Changes, isInPaths), concerns(r, p.changed), p.hasLostFile(r), p.hasLostListener(r):
		return false
	case fails:
		return !isOwn && !concerns(r, p.involved)
	}
	return len(r.Traffic) > 0 || slices.ContainsFunc(r.Changes, isOutside)
}

// hasLostFile reports whether a result is about a missing file, and its proxy used to load one in the paths.
func (p *comparedPaths) hasLostFile(r *result.Result) bool {
	isMissing := func(change diff.Change) bool { return change.Field == result.ReasonMissingFile }
	loadedOne := func(pair result.FilePair) bool {
		return pair.New != nil && slices.Contains(result.FileNames(pair.New), r.NewFile) && slices.ContainsFunc(result.FileNames(pair.Old), p.has)
	}
	return slices.ContainsFunc(r.Changes, isMissing) && slices.ContainsFunc(p.Files.Roots, loadedOne)
}

// hasLostListener reports whether a result is about a removed listener, and a file in the paths has lost one of that name. Among
// equal listeners of an inferred proxy, the comparison cannot tell which one is gone.
func (p *comparedPaths) hasLostListener(r *result.Result) bool {
	if r.Same() || r.Changes[0].Kind != result.KindListenerRemoved {
		return false
	}
	return slices.ContainsFunc(p.Files.Changed, func(pair result.FilePair) bool {
		return hasListener(pair.Old, r.Name) && p.has(pair.Old.Name) && !hasListener(pair.New, r.Name)
	})
}

// hasListener reports whether a file, which may be nil, has a listener.
func hasListener(f *workspace.File, name string) bool {
	return f != nil && slices.ContainsFunc(f.Listeners(), func(l eds.Listener) bool {
		return (&deployment.Chain{Listener: l.Message}).ListenerName() == name
	})
}

// concerns reports whether a result is about one of some clusters, or has the traffic to it.
func concerns(r *result.Result, clusters map[clusterInFile]bool) bool {
	names := []string{r.Name, r.Cluster}
	for _, t := range r.Traffic {
		for _, outcome := range []*simulate.Result{t.Before, t.After} {
			if outcome != nil {
				names = append(names, grouping.Map(outcome.Clusters, func(c simulate.ClusterShare) string { return c.Name })...)
			}
		}
	}
	return slices.ContainsFunc(names, func(name string) bool { return clusters[clusterInFile{name, cmp.Or(r.NewFile, r.OldFile)}] })
}
