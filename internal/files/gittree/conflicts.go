package gittree

import (
	"context"
	"maps"
	"slices"
	"strings"
)

// listing has "MODE TYPE ID" for each file of a tree, by its name.
type listing map[string]string

func idIn(entry string) string { return entry[strings.LastIndex(entry, " ")+1:] }

// versions are the trees that take part in a merge, and its result.
type versions struct{ mergeBase, revision, branch, merged listing }

func (t *Tree) listVersions(ctx context.Context, branch, merged string) (v versions, err error) {
	for files, id := range map[*listing]string{&v.mergeBase: t.mergeBase, &v.revision: t.id, &v.branch: branch, &v.merged: merged} {
		out, err := t.scratch.objects.git(ctx, "ls-tree", "-r", "-z", id)
		if err != nil {
			return v, err
		}
		*files = listing{}
		for record := range strings.FieldsFuncSeq(out, isNUL) {
			entry, name, _ := strings.Cut(record, "\t")
			(*files)[name] = entry
		}
	}
	return v, nil
}

// conflicts returns every name that the files among the stages of git merge-tree have, on either side. The contents of the stages
// are of no use, because they may come from an inner merge, with its markers.
func (v versions) conflicts(stages string, commits ...string) []string {
	names, isStaged := map[string]bool{}, map[string]bool{}
	for record := range strings.FieldsFuncSeq(stages, isNUL) {
		head, name, _ := strings.Cut(record, "\t") // MODE ID STAGE
		isStaged[strings.Fields(head)[1]] = true
		names[name] = true
		for _, commit := range commits { // git adds one to the name of a file that meets a link or a directory
			names[strings.TrimSuffix(name, "~"+commit)] = true
		}
	}

	for _, side := range []listing{v.mergeBase, v.revision, v.branch} {
		for name, entry := range side {
			if isMoved := v.merged[name] == "" && isStaged[idIn(entry)]; isMoved {
				names[name] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(names))
}

// withVersions returns a tree in which some files are those of another, or are missing if that lacks them.
func (t *Tree) withVersions(ctx context.Context, id string, names []string, from listing) (_ *Tree, err error) {
	var entries []string
	for _, name := range names {
		if from[name] != "" {
			entries = append(entries, from[name]+"\t"+name)
		}
	}

	if len(names) > 0 {
		id, err = t.scratch.writeTree(ctx, id, indexEdit{names, "--force-remove --stdin"}, indexEdit{entries, "--replace --index-info"})
		if err != nil {
			return nil, err
		}
	}
	return t.sibling(ctx, id, t.scratch.objects, t.scratch.blobs)
}
