package rewrite

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Chosen is the files of an edit, and the choice that applies within them.
type Chosen struct {
	Files  []*input.File
	Choice Choice
}

// Files returns the files of an edit, among those that its paths name and those that these load. The warnings are about
// assignments that it leaves out although they could be meant, and also come with an error.
func (c Choice) Files(ctx context.Context, s *Scope, selectors Selectors) (Chosen, diag.Notes, error) {
	chosen, warnings, err := c.matchFiles(ctx, s, selectors)
	if err != nil {
		return Chosen{}, warnings, err
	}
	return chosen, warnings, chosen.Choice.checkFileCount(s, chosen.Files)
}

// checkFileCount fails if the edit applies to several files and may not change them all.
func (c Choice) checkFileCount(s *Scope, files []*input.File) error {
	if len(files) < 2 || c.All {
		return nil
	}

	advice := "choose one of them"
	if c.Name == "" {
		advice += ", or use --name" + c.orAll(" or --all")
	}
	err := choiceErrorf("%s: the edit applies to %s; %s", s.Name(), escape.Count(len(files), "file"), advice)
	return hint.With(err, "files: "+phrase.Names(fileNames(files)))
}

func fileNames(files []*input.File) []string {
	return grouping.Map(files, func(in *input.File) string { return in.Name })
}

func (c Choice) matchFiles(ctx context.Context, s *Scope, selectors Selectors) (Chosen, diag.Notes, error) {
	if err := s.loadReferences(ctx); err != nil {
		return Chosen{}, nil, err
	}

	own := s.withAssignment(c.Name)
	loaded, unread, leftAlone := c.loadedCandidates(s, own)
	warnings := slices.Concat(s.missing, s.chartWarnings(), s.leftAloneWarnings(leftAlone, selectors))
	hasCandidates := len(own)+len(loaded) > 0
	if !hasCandidates && len(unread) > 0 {
		return Chosen{}, append(warnings, unreadWarnings(unread[1:])...), unreadError(unread[0])
	}
	if err := c.checkUnread(s, unread); err != nil {
		return Chosen{}, warnings, err
	}
	warnings = append(warnings, unreadWarnings(unread)...)

	switch {
	case !hasCandidates && len(leftAlone) > 0:
		return Chosen{}, warnings, fmt.Errorf("%s: %s because the edit matches no file that it may change", s.Name(), s.Refused())
	case !hasCandidates:
		return Chosen{}, warnings, s.noAssignmentError(c.Name)
	case len(loaded) == 0:
		chosen, err := c.narrowFiles(s, own, selectors)
		return chosen, warnings, err
	}

	// The load_assignment of an EDS cluster gets no traffic, so it does not compete with the cluster's file.
	inline := slices.DeleteFunc(c.candidatesIn(s, own), func(r *eds.Resource) bool { return r.Superseded })
	alsoMatched := grouping.Where(loaded, func(l workspace.Loaded) bool { return selectors.AnyMatches(l.Resource) })
	selectsLoadedHost := len(selectors) > 0 && len(alsoMatched) > 0
	if c.isUnqualified() && selectors.AllMatchIn(inline) && !selectsLoadedHost {
		warnings = append(warnings, c.alsoMeant(alsoMatched)...)
		chosen, err := c.narrowFiles(s, own, selectors)
		return chosen, warnings, err
	}

	if err := s.refuseVariants(s.Workspace.Variants(ctx, loaded), selectors); err != nil {
		return Chosen{}, warnings, err
	}
	matched, settled, err := c.matchAmong(s, slices.Concat(inline, distinctAssignments(loaded)), selectors)
	if err != nil {
		return Chosen{}, warnings, err
	}
	settled.reached = namesByManifest(loaded)
	reached, err := s.writable(ctx, loaded, matched)
	return Chosen{append(filesHolding(own, matched), reached...), settled}, warnings, err
}

// namesByManifest returns the names of the assignments that are loaded from keys.
func namesByManifest(loaded []workspace.Loaded) map[string][]string {
	names := map[string][]string{}
	for _, l := range loaded {
		if l.By.LoadsKeysOf(l.File) {
			names[l.File] = append(names[l.File], l.Name)
		}
	}
	return names
}

// loadedCandidates sorts the assignments that --name allows and that are loaded from files other than own. leftAlone are those
// whose files the paths do not stand for.
func (c Choice) loadedCandidates(s *Scope, own []*input.File) (loaded, unread, leftAlone []workspace.Loaded) {
	isOwn, isInput := pathSet(own), pathSet(s.Inputs)
	for _, l := range workspace.LoadedBy(s.Loaded) {
		switch file := workspace.AbsPath(l.File); {
		case !allowsName(c.Name, l.Resource):
		case l.Kind() == eds.KindUnreadable && isInput[file]: // Unparsed names it
		case l.IsMissing():
			unread = append(unread, l)
		case isOwn[file]:
		case s.Workspace.CheckIncluded(l, s.Paths) != nil:
			leftAlone = append(leftAlone, l)
		case l.Absent:
			unread = append(unread, l)
		default:
			loaded = append(loaded, l)
		}
	}

	fileOf := func(l workspace.Loaded) string { return workspace.AbsPath(l.File) }
	isReached := grouping.Set(loaded, fileOf) // through another of the paths
	return loaded, unread, slices.DeleteFunc(leftAlone, func(l workspace.Loaded) bool { return isReached[fileOf(l)] })
}

// refuseVariants fails if the edit applies to an assignment that a bootstrap may load from either of two files.
func (s *Scope) refuseVariants(variants []workspace.Variant, selectors Selectors) error {
	for _, v := range variants {
		if selectors.AnyMatches(v.Resource) || selectors.AnyMatches(v.Of.Resource) {
			err := fmt.Errorf("%s: %s because %s", v.Of.By.Name, s.Refused(), v.Describe())
			return hint.With(err, "name the file to edit instead of the bootstrap, or choose it with --path-map FROM=TO")
		}
	}
	return nil
}

func pathSet(files []*input.File) map[string]bool {
	set := map[string]bool{}
	for _, in := range files {
		set[workspace.AbsPath(in.Name)] = true
	}
	return set
}

// checkUnread fails with --all if a referenced file cannot be parsed, as in a directory. A missing one is no error, because it
// may exist only where Envoy runs.
func (c Choice) checkUnread(s *Scope, unread []workspace.Loaded) error {
	for _, l := range unread {
		if l.Unreadable && c.All {
			return hint.Errorf("%w; %s", unreadError(l), s.Refused())
		}
	}
	return nil
}

func unreadError(l workspace.Loaded) error {
	if l.Unreadable {
		return workspace.AbsentError(l.Resource)
	}
	missing := l.Problems[0]
	return hint.With(fmt.Errorf("%s: %s", l.File, missing.Message), missing.Hint)
}

// alsoMeant warns of the loaded assignments to which a verb without a selector would apply too.
func (c Choice) alsoMeant(loaded []workspace.Loaded) diag.Notes {
	if len(loaded) == 0 {
		return nil
	}

	names := grouping.Map(loaded, func(l workspace.Loaded) string { return nameAndFile(l.Resource) })
	const text = "did not change %s, which the edit could also mean; choose with --name%s"
	return diag.Notes{diag.Notef("cluster-not-edited", text, phrase.Names(names), c.orAll(" or --all"))}
}

func nameAndFile(r *eds.Resource) string {
	if r.Cluster == nil {
		return r.Name + " in " + r.File
	}
	return r.Cluster.Message.GetName() + " in " + r.File
}

// distinctAssignments gives the copies of an assignment one node, because its file is parsed again for each cluster that loads it.
func distinctAssignments(loaded []workspace.Loaded) []*eds.Resource {
	type identity struct{ file, name string }
	first := map[identity]*eds.Resource{}
	return grouping.Map(loaded, func(l workspace.Loaded) *eds.Resource {
		id := identity{workspace.AbsPath(l.File), l.Name}
		if first[id] == nil {
			first[id] = l.Resource
		}

		r := *l.Resource
		r.Node = first[id].Node
		return &r
	})
}

// matchAmong returns the assignments to which an edit applies, and fails if it takes --name or --all to choose among them.
func (c Choice) matchAmong(s *Scope, matched []*eds.Resource, selectors Selectors) (_ []*eds.Resource, _ Choice, err error) {
	if len(selectors) > 0 {
		if matched, c, err = c.locate(selectors, matched); err != nil {
			return nil, c, err
		}
	}

	isAmbiguous := slices.ContainsFunc(matched, func(r *eds.Resource) bool { return r.Node != matched[0].Node })
	if isAmbiguous && c.isUnqualified() {
		err = choiceErrorf("%s: the edit applies to several assignments; choose one with --name%s", s.Name(), c.orAll(", or use --all"))
		return nil, c, hint.With(err, "available names: "+phrase.Names(grouping.Map(matched, nameAndFile)))
	}
	return matched, c, nil
}

// writable returns the files of those loaded assignments that are matched, and fails if one of them may not be written.
func (s *Scope) writable(ctx context.Context, loaded []workspace.Loaded, matched []*eds.Resource) (files []*input.File, _ error) {
	isPending := map[string]bool{}
	for _, r := range matched {
		isPending[workspace.AbsPath(r.File)] = true
	}

	var refusals []error
	for _, l := range loaded {
		file := workspace.AbsPath(l.File)
		if !isPending[file] {
			continue
		}
		delete(isPending, file)

		in, err := s.Workspace.Writable(ctx, l)
		if err != nil {
			err = fmt.Errorf("%s: %s because %w", l.File, s.Refused(), err)
			refusals = append(refusals, hint.With(err, "to edit "+l.File+", name it before the verb"))
			continue
		}
		files = append(files, in)
	}
	return files, errors.Join(refusals...)
}
