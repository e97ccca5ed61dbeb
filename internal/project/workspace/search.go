package workspace

import (
	"bytes"
	"context"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/parallel"
	"github.com/edsctl/edsctl/internal/project"
	"github.com/edsctl/edsctl/internal/project/plan"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/internal/text/placeholder"
	"github.com/edsctl/edsctl/internal/text/skim"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// search decodes the neighbours of some files: those of their project that can affect their links. It decides no link. Decoding
// more files would only take longer.
type search struct {
	*Workspace // which follows only the EDS files that matter

	keyUses  keyUses
	topics   *plan.Topics
	unread   []*text
	mentions []string // the names of the files whose loaders have not been looked for yet
	links    []string // the symbolic links of the project

	decoded       []*text
	found         []*File
	unusable      []*File         // templates and damaged files
	beside, aloof map[string]bool // see project.Files
	above         map[string]bool // likewise
	notes         diag.Notes
	unreadable    *sync.Map // the error for each file that could not be read, by name

	// isForFindings is set if nothing is simulated or compared, so that more placeholders can get samples.
	isForFindings bool
}

// text is a file of the project that may have Envoy's resources.
type text struct {
	name   string
	source []byte
	plain  []byte // with the data of its Secrets decoded
	filled []byte // with Config.Variables

	isEDSFile, mayReference, mayRoute bool
}

// newSearch reads the project around some arguments, apart from the files that are known already. walked are the user's paths.
func (w *Workspace) newSearch(ctx context.Context, arguments []project.Argument, known, walked []string, keys keyUses) *search {
	s := &search{Workspace: w.derive(), topics: plan.NewTopics(), keyUses: keys, unreadable: &sync.Map{}}
	s.focus = newSearchFocus(w.config.Input.Tree, w.scope)
	s.focus.AddFiles(known...)
	if w.config.Place.Of != "" {
		s.focus.Redirect(w.config.Place.Of, arguments[0].Name)
	}

	if keys.hasProxies { // their files were walked, but are not among the known ones
		walked = nil
	}
	around := w.projects.Around(ctx, arguments, walked, func(name string) bool { return mayBeLink(name) || mayBeNeighbour(name) })
	s.beside, s.aloof, s.notes = around.Beside, around.Aloof, around.Notes
	s.above = around.Above
	isKnown := grouping.Set(known, func(name string) string { return name })
	names := slices.DeleteFunc(slices.Clone(around.Names), func(name string) bool {
		return isKnown[name] || w.declared.untouched.files[name] || !mayBeNeighbour(name)
	})

	s.unread = make([]*text, len(names))
	parallel.For(len(names), 0, func(i int) { s.unread[i] = s.readText(names[i]) })
	s.unread = slices.DeleteFunc(s.unread, func(t *text) bool { return t == nil })
	for _, t := range s.unread {
		if t.isEDSFile {
			s.focus.Omit(t.name)
		}
	}
	if len(s.unread) > 0 {
		s.links = s.linksAmong(around.Names)
	}
	return s
}

// readText returns nil for a file that cannot be a neighbour. There can be thousands, so the cheapest tests come first.
func (s *search) readText(name string) *text {
	if s.isExcluded(name) && !s.beside[name] && !s.isAboveExcluded(name) {
		return nil
	}
	data, err := s.readRegular(name)
	if err != nil {
		s.unreadable.Store(name, err)
		return nil
	}
	if skim.StartsLikeDump(data) {
		return nil
	}

	plain, isBinary := data, !isText(name, data)
	if !isBinary {
		plain = placeholder.Replace(decodeData(data)).Text
	}

	t := &text{name: name, source: data, plain: plain, filled: plain, isEDSFile: holdsOnlyAssignments(data)}
	if !isBinary && !skim.MayHaveResources(plain) || s.isLeftOut(name) {
		return nil
	}
	if s.config.Variables != nil {
		t.filled = s.substitute(name, data, false).Text
	}
	if !t.isEDSFile {
		t.mayReference, t.mayRoute = skim.MayReference(name, plain), isBinary || skim.MayRoute(plain)
	}
	return t
}

// isLeftOut reports whether a file would not be read with its directory, or is another name of a known file.
func (s *search) isLeftOut(name string) bool {
	isOtherSide := slices.ContainsFunc(s.config.Place.Without, func(other string) bool { return s.isBelow(other, name) })
	return isOtherSide || s.keyUses.isClosed(name) || s.hasOutput(name) || s.Uses(name) || s.focus.Has(name) || s.focus.Spell(name) != name
}

// isAboveExcluded reports whether a file lies in an excluded directory that has a known file below it, which it may load.
func (s *search) isAboveExcluded(name string) bool {
	return s.isExcluded(path.Dir(name)) && s.focus.HasFileBelow(path.Dir(name))
}

// linksAmong returns the symbolic links in the directories of some files.
func (s *search) linksAmong(names []string) (links []string) {
	dirs := grouping.Map(grouping.Where(names, mayBeLink), path.Dir)
	for _, dir := range grouping.Distinct(dirs) {
		entries, _ := s.config.Input.Tree.ReadDir(dir) // one that cannot be listed has no links to follow
		for _, entry := range entries {
			if entry.Type()&fs.ModeSymlink != 0 {
				links = append(links, path.Join(dir, entry.Name()))
			}
		}
	}
	return links
}

// seekLoaders has the search find the files that load some others.
func (s *search) seekLoaders(names ...string) {
	s.mentions = slices.Concat(s.mentions, names, s.focus.AddLinks(s.links))
}

// seekPartners has the search find the files that can be paired with some others. A file's titles lead to the cluster of an
// assignment whose name is misspelt.
func (s *search) seekPartners(files []*File) {
	if len(s.unread) == 0 {
		return
	}
	s.topics = plan.NewTopics(grouping.Map(files, func(f *File) *eds.File { return f.File })...)
	for _, f := range files {
		if slices.ContainsFunc(f.Resources, lacksCluster) {
			s.topics.Add(titlesOf(f.Name)...)
		}
	}
	s.extendTopics()
}

func (s *search) extendTopics() {
	s.topics.Extend(grouping.Map(s.found, func(f *File) *eds.File { return f.File })...)
}

// run decodes the files that are sought, and those that these make relevant.
func (s *search) run(ctx context.Context) {
	for wanted := s.takeWanted(); len(wanted) > 0 && ctx.Err() == nil; wanted = s.takeWanted() {
		s.decode(wanted)
		s.extendTopics()
	}
}

// takeWanted returns the unread texts that may route requests or that have a topic, and those that may load any of them.
func (s *search) takeWanted() (wanted []*text) {
	for isFirst := true; isFirst || len(s.mentions) > 0; isFirst = false {
		words, byDirectory := fileWords(s.mentions...), s.byDirectory(s.mentions)
		isWanted := make([]bool, len(s.unread))
		parallel.For(len(s.unread), 0, func(i int) {
			t := s.unread[i]
			isPartner := isFirst && !s.above[t.name] && (t.mayRoute && s.topics.NeedsRouting || s.topics.MayBeIn(t.filled))
			isWanted[i] = isPartner || t.mayReference && (skim.ContainsAny(t.plain, words...) || s.mentionsKeyOf(byDirectory, t))
		})

		all := s.unread
		s.unread, s.mentions = nil, nil
		for i, t := range all {
			if isWanted[i] {
				wanted, s.mentions = append(wanted, t), append(s.mentions, t.name)
			} else {
				s.unread = append(s.unread, t)
			}
		}
	}
	return wanted
}

// byDirectory groups files by the absolute paths of their directories.
func (s *search) byDirectory(names []string) map[string][]string {
	groups := map[string][]string{}
	for _, name := range names {
		dir := s.scope.Abs(path.Dir(name))
		groups[dir] = append(groups[dir], name)
	}
	return groups
}

// include decodes the unread texts that have one of some names.
func (s *search) include(ctx context.Context, names map[string]bool) {
	wanted := grouping.Where(s.unread, func(t *text) bool { return names[t.name] })
	if len(wanted) > 0 {
		s.unread = slices.DeleteFunc(s.unread, func(t *text) bool { return names[t.name] })
		s.decode(wanted)
		s.run(ctx)
	}
}

// decode parses some texts, unless another one loads them. Bootstraps go first, so that a CDS file is parsed only once.
func (s *search) decode(texts []*text) {
	s.decoded = append(s.decoded, texts...)
	if s.focus.Admit(grouping.Map(texts, func(t *text) string { return t.name })) { // an earlier file lacks one of them
		texts, s.found, s.unusable = s.decoded, nil, nil
	}

	turnOf := func(t *text) int {
		switch {
		case t.mayReference && skim.ContainsAny(t.plain, "_resources", "cResources"):
			return 0
		case t.mayReference:
			return 1
		}
		return 2
	}
	for turn := range 3 {
		isLoaded := map[string]bool{}
		for _, f := range s.found {
			maps.Copy(isLoaded, grouping.Set(f.plainFollowed(), s.scope.Abs))
		}
		next := slices.DeleteFunc(slices.Clone(texts), func(t *text) bool { return turnOf(t) != turn || isLoaded[s.scope.Abs(t.name)] })

		files := make([][]*File, len(next))
		parallel.For(len(next), 0, func(i int) { files[i] = s.decodeOne(next[i]) })
		for _, f := range slices.Concat(files...) {
			s.add(f)
		}
	}
}

// decodeOne returns the readings of a text, and none for a file that must not be shown.
func (s *search) decodeOne(t *text) []*File {
	if s.confine(t.name, t.name, t.source) != nil {
		return nil
	}
	parse := func(reader *Workspace) *File {
		own := new(*s)
		own.Workspace = reader
		f := own.withHarmlessSamples(own.Parse(t.name, t.source, false))
		f.isNeighbour = true
		return f
	}
	first := parse(s.Workspace)
	return append([]*File{first}, s.otherReadings(first, parse)...)
}

func (s *search) add(f *File) {
	switch {
	case f.Unevaluated():
		s.unusable = append(s.unusable, f)
		if s.followTemplate(f) {
			s.found = append(s.found, f)
		}
	case f.hasSyntaxError() && len(f.Followed) == 0:
		s.unusable = append(s.unusable, f)
	case f.isWrittenConfig():
		s.found = append(s.found, f)
	}
}

// neighbours returns the files that were found, except those that another one or an input loads.
func (s *search) neighbours(inputs []*File) []*File {
	referenced := referencedFiles(slices.Concat(inputs, s.found))
	neighbours := slices.DeleteFunc(slices.Clone(s.found), func(f *File) bool { return referenced[f] != nil })
	slices.SortStableFunc(neighbours, func(a, b *File) int { return strings.Compare(a.Name, b.Name) })
	return neighbours
}

// mentionsKeyOf reports whether a manifest has the name of a key that a file of its directory offers to it, or offered before a Change.
func (s *search) mentionsKeyOf(byDirectory map[string][]string, t *text) bool {
	if len(byDirectory) == 0 || !k8s.IsManifest(t.source) {
		return false
	}
	isMentionedIn := func(w *Workspace, file string) bool {
		return slices.ContainsFunc(w.offeredKeys(file), func(k k8s.StoredKey) bool {
			return bytes.Contains(t.plain, []byte(k.Name)) && w.mayMean(t.name, k)
		})
	}
	return slices.ContainsFunc(byDirectory[s.scope.Abs(path.Dir(t.name))], func(file string) bool {
		return isMentionedIn(s.Workspace, file) || s.earlier != nil && isMentionedIn(s.earlier, file)
	})
}

// fileWords returns the words by which a text can mention some files: their names, and for a template that of its output.
func fileWords(names ...string) (words []string) {
	for _, name := range names {
		output, _ := placeholder.RenderedName(path.Base(name))
		words = append(words, path.Base(name), output)
	}
	return slices.Compact(slices.Sorted(slices.Values(words)))
}

func mayBeNeighbour(name string) bool {
	return hasConfigExtension(name) || placeholder.MatchesSourceGlobs(name)
}

// mayBeLink reports whether a name suits a link to configuration, or to a directory such as "current".
func mayBeLink(name string) bool { return hasConfigExtension(name) || path.Ext(name) == "" }

func hasConfigExtension(name string) bool {
	return slices.Contains([]string{".yaml", ".yml", ".json", ".pb", ".pb_text", ".textproto", ".conf"}, strings.ToLower(path.Ext(name)))
}

func holdsOnlyAssignments(data []byte) bool {
	return skim.ContainsAny(data, ".ClusterLoadAssignment") && !skim.ContainsAny(data, "eds_config", "edsConfig") && !k8s.IsManifest(data)
}
