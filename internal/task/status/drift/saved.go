package drift

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/files/gittree"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/text/capture"
	"github.com/edsctl/edsctl/internal/text/plaintext"
)

// saved is the files that were saved from one Envoy.
type saved struct {
	files []*input.File // of all proxies
	pages []admindump.SavedPage
}

// SavedProxies returns the proxies saved in files, directories and globs. A path without files counts as unreachable.
func SavedProxies(ctx context.Context, paths []string, o input.Options) []Source {
	o.Include = slices.Concat(o.Include, admindump.PageGlobs(), []string{"*.txt", "*dump", "*clusters", "*stats", "*dump-*", "clusters-*", "stats-*"})
	var files []*input.File
	var failed []Source
	seen := map[string]bool{}
	for _, path := range paths {
		found, err := gittree.Find(ctx, []string{path}, o)
		if err != nil || len(found) == 0 {
			failed = append(failed, Unreadable(path, cmp.Or(err, errors.New("no saved admin pages found"))))
		}
		for _, f := range found {
			if name := filepath.Clean(f.Name); !seen[name] {
				seen[name], files = true, append(files, f)
			}
		}
	}
	return append(groupFiles(ctx, files), failed...)
}

// Unreadable returns a source that is reported as unreachable because of err.
func Unreadable(name string, err error) Source { return unreadable{name, err} }

type unreadable struct {
	path string
	err  error
}

func (m unreadable) name() string { return m.path }

func (m unreadable) read(context.Context, *decoder) ([]*snapshot, error) { return nil, m.err }

// groupFiles returns a source for each proxy.
func groupFiles(ctx context.Context, files []*input.File) []Source {
	names := make([]string, len(files))
	for i, f := range files {
		names[i] = f.Name
	}
	groups := admindump.JoinLoneStats(names, admindump.Group(names), func(i int) bool {
		if !files[i].Named {
			return false
		}
		data, err := files[i].Read(ctx)
		if err != nil { // read reports it
			return false
		}
		files[i] = input.InMemory(names[i], data) // a pipe can be read only once
		return admindump.IsStats(data)
	})
	var sources []Source
	for _, group := range groups {
		sources = append(sources, &saved{files, group})
	}
	return sources
}

func (v *saved) name() string { return v.files[admindump.MainPage(v.pages).Index].Name }

func (v *saved) read(ctx context.Context, d *decoder) ([]*snapshot, error) {
	p := &admindump.Pages{}
	dumpFirst := func(a, b admindump.SavedPage) int { return cmp.Compare(a.Page, b.Page) }
	for _, page := range slices.SortedStableFunc(slices.Values(v.pages), dumpFirst) {
		f := v.files[page.Index]
		data, err := f.Read(ctx)
		if err == nil {
			err = addPage(p, data, len(v.pages) > 1 && page.Page == admindump.Statistics)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", filepath.Base(f.Name), err)
		}
	}
	s := newSnapshot(v.name(), nil)
	return []*snapshot{s}, d.decode(s, p)
}

// SavedPages returns the proxy whose pages a workspace has loaded.
func SavedPages(pages *workspace.Pages) Source {
	v := &saved{}
	add := func(kind admindump.Page, page workspace.Page) {
		if page.Name != "" {
			v.pages = append(v.pages, admindump.SavedPage{Index: len(v.files), Page: kind})
			v.files = append(v.files, input.InMemory(page.Name, page.Data))
		}
	}
	add(admindump.ConfigDump, pages.Dump)
	add(admindump.HostList, pages.Hosts)
	add(admindump.Statistics, pages.Stats)
	return v
}

// SavedBootstrap returns the JSON of the bootstrap in a saved config dump. It returns nil for any other file, and for one that cannot be read.
func SavedBootstrap(ctx context.Context, f *input.File) []byte {
	data, err := f.Read(ctx)
	if err != nil {
		return nil
	}
	p := &admindump.Pages{}
	if err := addPage(p, data, false); err != nil || p.Dump == nil {
		return nil
	}
	return p.Dump.Bootstrap
}

// splitDump also accepts YAML, as written by fetch --with-clusters.
func splitDump(data []byte) (_ *admindump.Dump, err error) {
	if bytes.HasPrefix(bytes.TrimLeft(data, "\n"), []byte("configs:")) {
		data, err = yaml.YAMLToJSON(data)
		if err != nil {
			return nil, err
		}
	}
	return admindump.Split(data)
}

// addPage takes the statistics, or a page that it recognizes by its content.
func addPage(p *admindump.Pages, data []byte, isStats bool) error {
	cleaned, err := capture.Clean(data, input.DefaultMaxBytes)
	if err != nil {
		return err
	}
	text, err := plaintext.Decode(cleaned.Text)
	if err != nil {
		return err
	}
	data = []byte(text)

	if isStats {
		p.Stats = data
		return nil
	}

	if admindump.IsEmptyPage(data) && p.Dump.HasNoClusters() {
		p.Hosts, err = admindump.Clusters([]byte("{}"))
		return err
	}
	if strings.TrimSpace(text) == "" {
		return errors.New("the file is empty")
	}

	if dump, err := splitDump(data); !errors.Is(err, admindump.ErrNotDump) {
		p.Dump = dump
		return err
	}
	p.Hosts, err = admindump.Clusters(data)
	if errors.Is(err, admindump.ErrNotClusters) {
		return hint.Errorf("not a JSON config dump or the output of /clusters; pass assignments with --against")
	}
	return err
}
