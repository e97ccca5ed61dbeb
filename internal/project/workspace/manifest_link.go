package workspace

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// A manifest whose keys other files load is never Referenced, because it can have further keys and objects. It gives up only
// the resources of those keys.

// followedManifests returns the texts of the manifests among the files that a manifest references.
func followedManifests(f *eds.File) []*eds.File {
	return followedTexts(f, func(text eds.FollowedFile) bool { return k8s.IsManifest(text.Source) })
}

// followedTexts returns the documents of those referenced files that hold keys.
func followedTexts(f *eds.File, holdsKeys func(eds.FollowedFile) bool) (manifests []*eds.File) {
	for _, text := range f.FollowedDocs {
		if !holdsKeys(text) {
			continue
		}

		m := &eds.File{Name: text.Name}
		for _, doc := range text.Docs {
			if doc.Host().IsValid() {
				m.Embedded = append(m.Embedded, doc)
			} else {
				m.Docs = append(m.Docs, doc)
			}
		}
		manifests = append(manifests, m)
	}
	return manifests
}

// LoadsKeysOf reports whether a name in Followed is that of a manifest.
func (f *File) LoadsKeysOf(name string) bool {
	return slices.ContainsFunc(f.Manifests, func(m *eds.File) bool { return m.Name == name })
}

// plainFollowed returns the files that a file loads as a whole.
func (f *File) plainFollowed() []string {
	if len(f.Manifests) == 0 {
		return f.Followed
	}
	return slices.DeleteFunc(slices.Clone(f.Followed), f.LoadsKeysOf)
}

// WithAllKeys returns a linked file with the resources that it has given up to others.
func (f *File) WithAllKeys() *File {
	if f.whole == nil {
		return f
	}
	restored := new(*f)
	restored.File, restored.whole = f.whole, nil
	return restored
}

// handOverKeys leaves each key to the files that load it. Bootstraps go first, so that a cycle cannot hide all its keys.
func handOverKeys(files []*File) {
	var referrers []*File
	for _, f := range files {
		if len(f.Manifests) > 0 && len(f.Followed) > 0 && f.group == nil { // a build reads each key once
			referrers = append(referrers, f)
		}
	}
	if len(referrers) == 0 {
		return
	}
	slices.SortStableFunc(referrers, func(a, b *File) int { return cmp.Compare(len(b.Bootstraps()), len(a.Bootstraps())) })

	byPath := map[string]*File{}
	for _, f := range files {
		byPath[AbsPath(f.Name)] = f
	}
	for _, referrer := range referrers {
		for _, m := range referrer.Manifests {
			if f := byPath[AbsPath(m.Name)]; f != nil && f != referrer && len(m.Docs) > 0 {
				f.giveUpKeys(m, referrer)
			}
		}
	}
}

// giveUpKeys removes the resources that a referrer has too. m is the file as the referrer has read it.
func (f *File) giveUpKeys(m *eds.File, referrer *File) {
	keys := k8s.SharedKeys(m.Docs...)
	isLoaded := loadedKeys(referrer, m.Name, keys)

	f.whole = cmp.Or(f.whole, f.File)
	f.File = new(*f.File)
	if f.Skipped { // it has no assignment or cluster
		f.Skipped, f.Docs, f.Data = false, m.Docs, m.Docs[0].Source()
	}

	isReached := grouping.Set(referrer.Configs, func(c *eds.Config) string { return c.Entry.File })
	f.Configs = slices.DeleteFunc(slices.Clone(f.Configs), func(c *eds.Config) bool {
		switch {
		case c.Entry.Bootstrap != nil:
			return false
		case c.Entry.File != f.Name: // the routes of its listeners
			return isReached[c.Entry.File]
		}
		return isLoaded[k8s.KeyAt(keys, positionOf(c.Entry))]
	})
	f.Resources = slices.DeleteFunc(slices.Clone(f.Resources), func(r *eds.Resource) bool {
		origin := cmp.Or(r.NamedBy, r)
		if !origin.Embedded {
			return slices.ContainsFunc(r.Problems, func(p diag.Problem) bool { return p.Rule == "no-assignment" })
		}
		return r.Bootstrap == nil && isLoaded[k8s.KeyAt(keys, positionOf(origin))]
	})
}

// loadedKeys returns the indexes of those keys of a manifest from which a file has anything.
func loadedKeys(f *File, manifest string, keys []k8s.Key) map[int]bool {
	loaded := map[int]bool{}
	add := func(r *eds.Resource) {
		if r != nil && r.File == manifest {
			loaded[k8s.KeyAt(keys, positionOf(r))] = true
		}
	}
	for _, r := range f.Resources {
		add(r)
		add(r.NamedBy)
	}
	for _, c := range f.Configs {
		add(c.Entry)
	}
	delete(loaded, -1)
	return loaded
}

// positionOf returns a place in the text that a resource comes from, even if that could not be decoded.
func positionOf(r *eds.Resource) diag.Position {
	if start := r.Start(); start.IsKnown() {
		return start
	}
	if r.Cluster != nil && r.NamedBy == nil && !r.Cluster.FromFlag {
		return r.Cluster.Node.Span().Start
	}
	for _, p := range slices.Concat(r.Problems, r.Around) {
		if p.Span.IsKnown() {
			return p.Span.Start
		}
	}
	return diag.Position{}
}

// hasUnloadedNamesake reports whether the manifest of a loaded assignment has another of that name, which its referrer does not load.
func (w *Workspace) hasUnloadedNamesake(l Loaded) bool {
	manifest := w.Parse(l.File, w.manifestText(l.File), true)
	keys := k8s.SharedKeys(manifest.Docs...)
	isLoaded := loadedKeys(l.By, l.File, keys)
	return slices.ContainsFunc(manifest.Own(), func(r *eds.Resource) bool {
		return r.Kind() == eds.KindAssignment && r.Name == l.Name && !isLoaded[k8s.KeyAt(keys, r.Start())]
	})
}
