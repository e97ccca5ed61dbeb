package admindump

import (
	"math/bits"
	"path/filepath"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/lazy"
)

// Page is a kind of admin page.
type Page uint8

// The pages, as bits. A file whose name suggests none has the zero value.
const (
	ConfigDump Page = 1 << iota
	HostList
	Statistics
)

// PageGlobs match the usual names of saved pages that do not end in .json.
func PageGlobs() []string {
	return []string{"{config_dump,clusters,stats}", "*.{dump,config_dump,clusters,stats,metrics,prom}", "*{dump,clusters,stats,metrics}*.txt"}
}

// SavedPage is a file, by its index, with the page that it is named after.
type SavedPage struct {
	Index int
	Page  Page
}

var (
	pageWord      = lazy.Regexp(`(?:config[_-]?)?(dump)|(clusters)|(stats|metrics)`)
	pageExtension = lazy.Regexp(`(\.json|\.txt|\.prom)?(\.gz)?$`)
)

// proxyKey is a path without the name of the page and the extension.
type proxyKey struct{ dir, before, after string }

// reading is one way to split a path. There are several if a proxy's own name contains the name of a page.
type reading struct {
	key  proxyKey
	page Page
}

func readings(path string) []reading {
	dir, base := filepath.Split(path)
	if !slices.ContainsFunc([]string{"dump", "clusters", "stats", "metrics"}, func(word string) bool { return strings.Contains(base, word) }) {
		return nil // most files of a repository, which the regular expressions would slow down
	}

	base = base[:pageExtension().FindStringIndex(base)[0]]
	var found []reading
	for _, m := range pageWord().FindAllStringSubmatchIndex(base, -1) {
		after := base[m[1]:]
		endsWord := after == "" || strings.ContainsAny(after[:1], "._-")
		if !endsWord {
			continue
		}
		for i, page := range []Page{ConfigDump, HostList, Statistics} {
			if m[2+2*i] >= 0 {
				found = append(found, reading{proxyKey{filepath.Clean(dir), base[:m[0]], after}, page})
			}
		}
	}
	return found
}

// MayBe reports whether a file may be named after a page.
func MayBe(path string, page Page) bool {
	for _, r := range readings(path) {
		if r.page == page {
			return true
		}
	}
	return false
}

// NamedApart reports whether the paths of two pages say that they are from different proxies, as do a.dump.json and
// b.stats.txt, or a/dump.json and b/stats.txt.
func NamedApart(a, b string) bool {
	x, y := readings(a), readings(b)
	if len(x) == 0 || len(y) == 0 {
		return false
	}

	first, second := x[len(x)-1].key, y[len(y)-1].key
	if first.dir != second.dir {
		return true
	}
	bothNamed := first.before+first.after != "" && second.before+second.after != ""
	return bothNamed && first != second
}

// Group divides files among proxies, in the order of their first files. Files belong together if their paths differ only in
// the name of the page and the extension, as do a.dump.json and a.clusters.txt, or a/config_dump.json and a/stats.
func Group(paths []string) [][]SavedPage {
	candidates := make([][]reading, len(paths))
	pages := map[proxyKey]Page{}
	for i, path := range paths {
		candidates[i] = readings(path)
		for _, r := range candidates[i] {
			pages[r.key] |= r.page
		}
	}
	var groups [][]SavedPage
	group, taken := map[proxyKey]int{}, map[proxyKey]Page{}
	for i := range paths {
		var best reading // the reading that joins most pages, and the last of those
		for _, r := range candidates[i] {
			if bits.OnesCount8(uint8(pages[r.key])) >= bits.OnesCount8(uint8(pages[best.key])) {
				best = r
			}
		}
		if had := taken[best.key]; had == 0 || had&best.page != 0 {
			group[best.key], taken[best.key], groups = len(groups), 0, append(groups, nil)
		}
		taken[best.key] |= best.page
		groups[group[best.key]] = append(groups[group[best.key]], SavedPage{i, best.page})
	}
	return groups
}

// JoinLoneStats gives a file with statistics to the only proxy that has none, whatever the file is called. isLoneStats is asked
// about at most two files, each of which is a group by itself.
func JoinLoneStats(paths []string, groups [][]SavedPage, isLoneStats func(index int) bool) [][]SavedPage {
	var incomplete []int
	for i, group := range groups {
		if len(group) == 1 || !slices.ContainsFunc(group, func(p SavedPage) bool { return p.Page == Statistics }) {
			incomplete = append(incomplete, i)
		}
	}
	if len(incomplete) != 2 {
		return groups
	}
	isLone := func(i int) bool { return len(groups[i]) == 1 && isLoneStats(groups[i][0].Index) }
	for i, lone := range incomplete {
		owner := incomplete[1-i]
		stats := groups[lone][0].Index
		if isLone(lone) && !isLone(owner) && !NamedApart(paths[MainPage(groups[owner]).Index], paths[stats]) {
			groups[owner] = append(groups[owner], SavedPage{stats, Statistics})
			return slices.Delete(groups, lone, lone+1)
		}
	}
	return groups
}

// MainPage returns the file by which a proxy is named: its config dump, or else its first file.
func MainPage(group []SavedPage) SavedPage {
	return group[max(0, slices.IndexFunc(group, func(p SavedPage) bool { return p.Page == ConfigDump }))]
}
