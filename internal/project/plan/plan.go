// Package plan decides which resources are deployed together. It is the only package that compares paths, and no word of a path has
// a meaning to it. docs/reference/linking.md has its rules.
//
// [Link] indexes some files (index.go), pairs their resources by name and nearness (infer.go, match.go) or as the settings declare
// (environments.go), finds the doubtful pairs (doubts.go), sorts the resources into proxies (groups.go), and has package deployment
// apply the result. It also says which files each environment deploys (scopes.go), and follows the resources of an earlier version
// (record.go, departures.go). [Serve] (builds.go) uses the same pairs to complete the environments of Kustomize builds. Neither reads a file.
package plan

import (
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Place is what a plan knows about a file besides its content.
type Place struct {
	Root string // of its project, with slashes
	Path string // below Root

	// Two files can be paired if both are arguments, or if they have the same Root and neither is apart.
	IsArgument, IsApart bool
	// IsExcluded keeps a file from being paired, except through references.
	IsExcluded bool

	Listings []Listing
}

// Listing says that an environment has a file.
type Listing struct {
	Environment string
	Layer       int // the index of the last of its paths that includes the file
}

// Settings describe the project. With the zero value, all files are one environment, as a snapshot, a dump or a server is.
type Settings struct {
	Locate func(file string) Place
	Inputs deployment.Inputs
	// ReadFor has the environments of each reading of a file whose references lead elsewhere in other environments.
	ReadFor map[*eds.File][]string
	// IsOneScope is set if the files are deployed together. Their directories then do not divide them into proxies.
	IsOneScope bool
	// IsNew, if set, reports whether a file is added by a change. It then does not displace an equally good one. Earlier replaces it.
	IsNew func(file string) bool
	// Unreadable has the templates and damaged files.
	Unreadable []Unreadable

	// Earlier is set for the new side of a comparison. The pairs that it had, and those that LocateAsEarlier would give, are doubtful.
	Earlier         *Record
	LocateAsEarlier func(file string) Place // nil if the settings have not changed
}

// Result is a linked project.
type Result struct {
	*deployment.Set
	// Circles has a number for each file with a resource. It is equal for those that are linked or lie in one directory.
	Circles map[string]int
	// Members includes those of LocateAsEarlier, so that a change of the settings takes no file out of an environment.
	Members Members
	Record  *Record
	Scopes  []Scope
	// Departures are set if there is an earlier version.
	Departures []Departure
}

// Alone links the resources of one file.
func Alone(f *eds.File) *deployment.Set { return Link([]*eds.File{f}, Settings{}).Set }

// Link pairs the resources of some files. Every command gets its links from here.
func Link(files []*eds.File, s Settings) *Result {
	if s.Locate == nil {
		s.Locate = func(file string) Place { return Place{Path: file, IsArgument: true} }
	}

	x := s.index(files, s.Locate)
	for _, i := range x.items {
		i.isNew = s.IsNew != nil && s.IsNew(i.file)
	}

	past := s.Earlier.follow(x)
	certain := x.pairAll(past, false)
	doubts := x.findDoubts(certain, past)
	members := Members{}
	members.add(x.environments)

	if s.LocateAsEarlier != nil {
		asEarlier := s.index(files, s.LocateAsEarlier)
		doubts = append(doubts, asEarlier.pairAll(&history{}, false).linksIn(x)...)
		members.add(asEarlier.environments)
	}

	links := certain.export()
	links.Doubts = exportDoubts(doubts, certain)
	x.group(certain, &links)
	return &Result{
		Set: deployment.Link(files, links, s.Inputs), Circles: x.circles(certain), Members: members, Record: x.record(certain),
		Scopes: x.scopes(certain, links.Homes, s.Earlier), Departures: past.departures(certain, s.Inputs.InSettings),
	}
}

// pairAll applies the environments, and infers the pairs that have an unlisted file.
func (x *index) pairAll(past *history, withDoubts bool) pairs {
	inferred := infer(x.openItems(), terms{withDoubts, past.lost, blindSpots{x.unreadable, x.positionOf}})
	all := x.pairEnvironments()
	all.addUnlisted(inferred)
	return all
}
