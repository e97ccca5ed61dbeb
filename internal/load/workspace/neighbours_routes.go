package workspace

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/read/placeholder"
	"github.com/edsctl/edsctl/pkg/eds"
)

// withRoutes adds the routes of each folder in which some files have a served cluster, because no reference leads to those.
func (s *search) withRoutes(files []*File) []*File {
	isRead := grouping.Set(withFollowed(files), s.scope.Abs)
	unread := slices.DeleteFunc(grouping.Distinct(s.routing), func(name string) bool { return isRead[s.scope.Abs(name)] || s.isLeftOut(name) })
	byFolder := grouping.By(unread, s.folderOf)
	paths := grouping.Map(byFolder, func(names []string) string { return s.folderOf(names[0]) })

	for _, home := range grouping.Distinct(grouping.Map(files, s.servedFolder)) {
		if home == nil || home.hasBootstrap {
			continue
		}
		hasRoutesBelow := slices.ContainsFunc(paths, func(path string) bool { return path != home.path && isWithin(path, home.path) })
		if i := slices.Index(paths, home.path); i >= 0 && !hasRoutesBelow {
			files = append(files, s.readRoutes(home, byFolder[i])...)
		}
	}
	return withoutReferenced(files, nil)
}

// readRoutes returns all of a folder's files with routes, or none. With only some, a subset that the others select would seem unused.
func (s *search) readRoutes(home *folder, names []string) (files []*File) {
	for _, name := range names {
		data, err := s.readRegular(name)
		if cmp.Or(err, s.confine(name, name, data)) != nil {
			return nil
		}

		switch f := s.fillAddresses(s.parseNeighbour(name, data)); {
		case f.Unevaluated(), f.isDamaged():
			s.unusable = append(s.unusable, f)
			for _, hosts := range home.files {
				hosts.lacksRoutes = true
			}
			return nil
		case !f.isWrittenConfig(): // a dump, or another program's file
		case s.isForOthers(name, home):
			return nil
		default:
			f.lendsRoutes = true
			files = append(files, f)
		}
	}
	return slices.DeleteFunc(slices.Clone(files), func(f *File) bool { return hidesClusters(f, files) })
}

// hidesClusters reports whether a bootstrap has no routes of its own, and would keep those of a folder's other files from their
// clusters. It takes over the clusters beside it, which only the listeners of the same name then reach.
func hidesClusters(f *File, lenders []*File) bool {
	if len(f.Bootstraps()) == 0 || len(f.Listeners())+len(f.Followed) > 0 || len(lenders) == 1 {
		return false
	}

	hasListeners := func(other *File) bool { return len(other.Listeners()) > 0 }
	hasOtherName := func(other *File) bool { return deployment.NameOf(other.Name) != deployment.NameOf(f.Name) }
	return !slices.ContainsFunc(lenders, hasListeners) || slices.ContainsFunc(lenders, hasOtherName)
}

// isForOthers reports whether a file is named for a deployment to which one of a folder's assignments does not belong.
func (s *search) isForOthers(name string, home *folder) bool {
	output, _ := placeholder.RenderedName(name)
	label := deployment.LabelOf(output)
	if !label.MayNameDeployment() {
		return false
	}
	return slices.ContainsFunc(home.files, func(f *File) bool {
		return deployment.LabelOf(s.scope.Abs(f.Name)).OtherDeployments("")(label)
	})
}

func (f *File) isDamaged() bool {
	return slices.ContainsFunc(f.Resources, func(r *eds.Resource) bool { return r.Kind() == eds.KindUnreadable })
}
