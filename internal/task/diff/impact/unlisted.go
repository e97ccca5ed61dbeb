package impact

import (
	"path"

	"github.com/edsctl/edsctl/internal/base/grouping"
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
	wasFollowed := grouping.Set(before, func(name string) string { return d.samePath(0, name) })
	isFollowed := grouping.Set(after, func(name string) string { return d.samePath(1, name) })
	lost := map[string]string{} // by base name
	for _, name := range before {
		if !isFollowed[name] && versions[0].Lists(name) {
			lost[path.Base(name)] = name
		}
	}

	for _, name := range after {
		former := lost[path.Base(name)]
		if former == "" || wasFollowed[name] || versions[1].Lists(name) {
			continue
		}

		u := result.Uncompared{Field: result.ReasonMissingFile, Text: "used in place of " + former, File: name, Line: 1}
		message := result.TheSubject + " is not listed in its environment or kustomization"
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
