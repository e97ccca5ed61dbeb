package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/base/hint"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/task/rewrite"
)

// chooseFiles returns the files of an edit, among those that its paths name and those that these load. The warnings are about
// assignments that it leaves out although they could be meant.
func (o *editOptions) chooseFiles(ctx context.Context, s *editScope, selectors rewrite.Selectors) ([]*input.File, diag.Notes, error) {
	if err := s.loadReferences(ctx); err != nil {
		return nil, nil, err
	}

	own := s.withAssignment(o.name)
	loaded, unread, leftAlone := o.loadedCandidates(s, own)
	warnings := slices.Concat(s.missing, s.leftAloneWarnings(leftAlone, selectors))
	hasCandidates := len(own)+len(loaded) > 0
	if !hasCandidates && len(unread) > 0 {
		return nil, append(warnings, unreadWarnings(unread[1:])...), unreadError(unread[0])
	}
	if err := o.checkUnread(unread); err != nil {
		return nil, warnings, err
	}
	warnings = append(warnings, unreadWarnings(unread)...)

	var err error
	switch {
	case !hasCandidates && len(leftAlone) > 0:
		return nil, warnings, fmt.Errorf("%s: nothing was written because the edit matches no file that it may change", s.name())
	case !hasCandidates:
		return nil, warnings, s.noAssignmentError(o.name)
	case len(loaded) == 0:
		own, err = o.narrowFiles(s, own, selectors)
		return own, warnings, err
	}

	// The load_assignment of an EDS cluster gets no traffic, so it does not compete with the cluster's file.
	inline := slices.DeleteFunc(o.candidatesIn(s, own), func(r *eds.Resource) bool { return r.Superseded })
	if o.isUnqualified() && selectors.AllMatchIn(inline) {
		warnings = append(warnings, o.alsoMeant(loaded, selectors)...)
		own, err = o.narrowFiles(s, own, selectors)
		return own, warnings, err
	}

	if err := refuseVariants(s.ws.Variants(loaded), selectors); err != nil {
		return nil, warnings, err
	}
	matched, err := o.matchAmong(s, slices.Concat(inline, distinctAssignments(loaded)), selectors)
	if err != nil {
		return nil, warnings, err
	}
	reached, err := s.writable(ctx, loaded, matched)
	return append(filesHolding(own, matched), reached...), warnings, err
}

// loadedCandidates sorts the assignments that --name allows and that are loaded from files other than own. leftAlone are those
// whose files the paths do not stand for.
func (o *editOptions) loadedCandidates(s *editScope, own []*input.File) (loaded, unread, leftAlone []workspace.Loaded) {
	isOwn, isInput := pathSet(own), pathSet(s.inputs)
	for _, l := range workspace.LoadedBy(s.loaded) {
		switch file := workspace.AbsPath(l.File); {
		case !allowsName(o.name, l.Resource):
		case l.Kind() == eds.KindUnreadable && isInput[file]: // checkUnparsed names it
		case l.IsMissing():
			unread = append(unread, l)
		case isOwn[file]:
		case s.ws.CheckIncluded(l, s.paths) != nil:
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
func refuseVariants(variants []workspace.Variant, selectors rewrite.Selectors) error {
	for _, v := range variants {
		if selectors.AnyMatches(v.Resource) || selectors.AnyMatches(v.Of.Resource) {
			err := fmt.Errorf("%s: nothing was written because %s", v.Of.By.Name, v.Describe())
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
func (o *editOptions) checkUnread(unread []workspace.Loaded) error {
	for _, l := range unread {
		if l.Unreadable && o.all {
			return fmt.Errorf("%w; nothing was written", unreadError(l))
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

// alsoMeant warns of the loaded assignments to which an edit of others would apply too.
func (o *editOptions) alsoMeant(loaded []workspace.Loaded, selectors rewrite.Selectors) diag.Notes {
	var names []string
	for _, l := range loaded {
		if selectors.AnyMatches(l.Resource) {
			names = append(names, nameAndFile(l.Resource))
		}
	}

	if len(names) == 0 {
		return nil
	}
	const text = "did not change %s, which the edit could also mean; choose with --name%s"
	return diag.Notes{diag.Notef("cluster-not-edited", text, someNames(names), o.orAll(" or --all"))}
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
func (o *editOptions) matchAmong(s *editScope, matched []*eds.Resource, selectors rewrite.Selectors) (_ []*eds.Resource, err error) {
	if len(selectors) > 0 {
		if matched, err = o.locate(selectors, matched); err != nil {
			return nil, err
		}
	}

	isAmbiguous := slices.ContainsFunc(matched, func(r *eds.Resource) bool { return r.Node != matched[0].Node })
	if isAmbiguous && o.isUnqualified() {
		err = usagef("%s: the edit applies to several assignments; choose one with --name%s", s.name(), o.orAll(", or use --all"))
		return nil, hint.With(err, "available names: "+someNames(grouping.Map(matched, nameAndFile)))
	}
	return matched, nil
}

// writable returns the files of those loaded assignments that are matched, and fails if one of them may not be written.
func (s *editScope) writable(ctx context.Context, loaded []workspace.Loaded, matched []*eds.Resource) (files []*input.File, _ error) {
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

		in, err := s.ws.Writable(ctx, l)
		if err != nil {
			err = fmt.Errorf("%s: nothing was written because %w", l.File, err)
			refusals = append(refusals, hint.With(err, "to edit "+l.File+", name it before the verb"))
			continue
		}
		files = append(files, in)
	}
	return files, errors.Join(refusals...)
}
