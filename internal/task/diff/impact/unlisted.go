package impact

import (
	"path"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
)

// reviewUnlisted returns a review for each reference that led to a file of its scope, and now leads to one outside. That file lies
// near the bootstrap, but nothing shows that it is deployed.
func (d *division) reviewUnlisted(versions [2]loadable, sides [2]side.Side) (results []*result.Result) {
	if versions[0] == nil || versions[1] == nil {
		return nil
	}

	before, after := followedIn(sides[0]), followedIn(sides[1])
	unlisted := grouping.Where(after, func(file string) bool { return len(versions[1].SuppliedAs(file)) == 0 })
	build, isBuild := versions[1].(*workspace.BuiltProxy)
	if !isBuild || !build.IsDeployed { // neither the settings nor a base deploy anything, so a file may leave their lists
		wasFollowed := grouping.Set(before, func(name string) string { return d.samePath(0, name) })
		unlisted = grouping.Where(unlisted, func(file string) bool { return !wasFollowed[file] })
	}
	if len(unlisted) == 0 {
		return nil
	}

	isFollowed := grouping.Set(after, func(name string) string { return name })
	lost := map[string]string{} // the old files, by the names that they no longer supply
	for _, file := range before {
		now := d.samePath(0, file)
		for _, name := range versions[0].SuppliedAs(file) {
			if !isFollowed[now] || !slices.Contains(versions[1].SuppliedAs(now), name) {
				lost[name] = file
			}
		}
	}

	list := "environment"
	if isBuild {
		list = "kustomization"
	}
	for _, name := range unlisted {
		former := lost[path.Base(name)]
		if former == "" {
			continue
		}

		u := result.Uncompared{Field: result.ReasonMissingFile, Text: "used in place of " + former, File: name, Line: 1}
		if d.samePath(0, former) == name {
			u.Text = "the old version listed it"
		}
		message := result.TheSubject + " is not listed under that name in its " + list
		results = append(results, u.ReviewWith(name, message, "the proxy gets that file", "if it is deployed, list it there"))
	}
	return results
}

func followedIn(s side.Side) (names []string) {
	for _, f := range s.Files {
		names = append(names, f.Followed...)
	}
	return grouping.Distinct(names)
}
