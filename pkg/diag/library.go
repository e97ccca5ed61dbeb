package diag

import "strings"

// Library is an implementation of the client GRPC.
type Library uint8

// The libraries, in the order of output. C-core serves C++, Python, Ruby and PHP.
const (
	GRPCGo Library = iota
	GRPCJava
	GRPCCore
	numLibraries
)

func (l Library) String() string { return [...]string{"grpc-go", "grpc-java", "grpc-core"}[l] }

// Libraries is a set of libraries. In options, the empty set stands for grpc-go.
type Libraries uint8

// AllLibraries has every library.
const AllLibraries Libraries = 1<<numLibraries - 1

// LibrariesOf returns the set of some libraries.
func LibrariesOf(libraries ...Library) (set Libraries) {
	for _, l := range libraries {
		set |= 1 << l
	}
	return set
}

// Has reports whether a library is in the set.
func (s Libraries) Has(l Library) bool { return s&(1<<l) != 0 }

// Selected lists the libraries that an option selects, in the order of output. There is always at least one.
func (s Libraries) Selected() (libraries []Library) {
	for l := range numLibraries {
		if s.Has(l) {
			libraries = append(libraries, l)
		}
	}
	if len(libraries) == 0 {
		return []Library{GRPCGo}
	}
	return libraries
}

// First returns the first of the selected libraries.
func (s Libraries) First() Library {
	for l := range numLibraries {
		if s.Has(l) {
			return l
		}
	}
	return GRPCGo
}

// Names returns the names of the selected libraries.
func (s Libraries) Names() (names []string) {
	for _, l := range s.Selected() {
		names = append(names, l.String())
	}
	return names
}

// String returns "grpc" for all libraries, and otherwise their names with commas between them.
func (s Libraries) String() string {
	if s == AllLibraries {
		return GRPC.String()
	}
	return strings.Join(s.Names(), ",")
}

// LibraryEffect is what some libraries do with what a finding is about.
type LibraryEffect struct {
	Libraries Libraries
	Effect    Effect
}
