package workspace

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Pages are the saved admin pages of one proxy. A missing page is the zero Page.
type Pages struct{ Dump, Hosts, Stats Page }

// Page is the name and the text of a file.
type Page struct {
	Name string
	Data []byte
}

func pageOf(f *File) Page {
	switch {
	case f == nil:
		return Page{}
	case f.stats != nil:
		return Page{f.Name, f.stats}
	}
	return Page{f.Name, f.Data}
}

// findWithPages is Find, but also takes the saved admin pages in directories.
func (w *Workspace) findWithPages(ctx context.Context, args []string) ([]*input.File, error) {
	w.scope.Add(args...)
	c := w.config
	c.Input.Include = slices.Concat(c.Input.Include, admindump.PageGlobs())
	return c.Find(ctx, args)
}

// isStats reports whether a file is a saved /stats page, which is empty if the proxy's stats_matcher hides everything.
func isStats(name string, data []byte) bool {
	return admindump.MayBe(name, admindump.Statistics) && (admindump.IsStats(data) || len(bytes.TrimSpace(data)) == 0)
}

// page returns the admin page that a file holds, or 0.
func (f *File) page() admindump.Page {
	listsNoHosts := func(r *eds.Resource) bool { return !r.Shape.ListsHosts() || r.Unreadable }
	switch {
	case f.Referenced || f.Err != nil || f.Log != nil || f.sidecar != nil, f.IsClientStatus():
		return 0
	case f.stats != nil:
		return admindump.Statistics
	case len(f.Resources) > 0 && !slices.ContainsFunc(f.Resources, listsNoHosts):
		return admindump.HostList
	case isDump(f):
		return admindump.ConfigDump
	}
	return 0
}

// combinePages merges the saved pages of each proxy into one of them, and marks the others as referenced.
func combinePages(files []*File) {
	names := namesOf(files)
	var groups [][]admindump.SavedPage
	for _, group := range admindump.Group(names) {
		var pages []admindump.SavedPage
		for _, file := range group {
			if file.Page == admindump.HostList && listsNoClusters(files[file.Index], group, files) {
				pages = append(pages, file)
			} else if page := files[file.Index].page(); page != 0 {
				pages = append(pages, admindump.SavedPage{Index: file.Index, Page: page})
			}
		}

		isStrayStats := len(pages) == 1 && pages[0].Page == admindump.Statistics && !files[pages[0].Index].Named
		if len(pages) > 0 && !isStrayStats {
			groups = append(groups, pages)
		}
	}

	for _, group := range admindump.JoinLoneStats(names, groups, func(i int) bool { return files[i].stats != nil }) {
		byPage := map[admindump.Page]*File{}
		for _, file := range group {
			byPage[file.Page] = files[file.Index]
		}
		combine(byPage[admindump.ConfigDump], byPage[admindump.HostList], byPage[admindump.Statistics])
	}
}

// listsNoClusters reports whether a file is the empty /clusters page of a proxy without clusters, and not a failed download.
func listsNoClusters(f *File, group []admindump.SavedPage, files []*File) bool {
	return f.Err == nil && admindump.IsEmptyPage(f.Data) && slices.ContainsFunc(group, func(other admindump.SavedPage) bool {
		dump, _ := admindump.Split(files[other.Index].Data) // nil for another page
		return dump.HasNoClusters()
	})
}

// combine merges the pages of one proxy, of which any two may be nil.
func combine(dump, hosts, stats *File) {
	main := cmp.Or(dump, hosts)
	if main == nil {
		stats.Skipped = false
		stats.Err = hint.With(fmt.Errorf("%s: no config dump or /clusters page belongs to these statistics", stats.Name),
			"name the pages of a proxy alike, such as a.dump.json, a.clusters.txt and a.stats.txt")
		return
	}
	main.Pages = &Pages{Dump: pageOf(dump), Hosts: pageOf(hosts), Stats: pageOf(stats)}
	var listed *eds.File
	if dump != nil && hosts != nil {
		listed = hosts.File
		hosts.Referenced = true
	}
	main.AddPages(listed, main.Pages.Stats.Data)
	main.notes = append(main.notes, main.State().Notes(main.Name)...)
	main.Skipped = main.Skipped && len(main.Resources) == 0
	if stats != nil {
		stats.Referenced = true
		stats.Skipped = false
		stats.stats = nil
	}
}

// isDump also recognizes a dump that has only listeners or routes, which are read but not validated.
func isDump(f *File) bool {
	return slices.ContainsFunc(f.Resources, func(r *eds.Resource) bool { return r.Shape == eds.ShapeConfigDump }) ||
		slices.ContainsFunc(f.Configs, func(c *eds.Config) bool {
			// The bootstrap that a server's resources are linked with is unchecked too.
			isDumped := c.Unchecked && !c.Entry.Embedded && c.Entry.Shape != eds.ShapeBootstrap
			return c.Entry.Shape == eds.ShapeConfigDump || isDumped
		})
}
