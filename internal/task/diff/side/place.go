package side

import (
	"cmp"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Place is where a message is written. The zero value is the place of a message that a side does not have.
type Place struct {
	File     string        // that has the text
	Resource *eds.Resource // from which Path starts
	Path     diag.Path     // to the message
	Requests string        // the requests that a route or virtual host matches, for people
}

// Join returns the place at a path below p.
func (p Place) Join(path diag.Path) Place {
	p.Path = p.Path.Join(path)
	return p
}

// Field returns the place of a field of the message at p.
func (p Place) Field(name string) Place { return p.Join(diag.Path{}.Field(name)) }

// Element returns the place of an element of a list in the message at p.
func (p Place) Element(list string, i int) Place { return p.Join(diag.Path{}.Field(list).Index(i)) }

// AssignmentPlace returns the place of the assignment of a resource, which may be nil.
func AssignmentPlace(r *eds.Resource) Place {
	if r == nil {
		return Place{}
	}
	return Place{File: r.File, Resource: r}
}

// ClusterPlace returns the place of the cluster of a resource. Both may be nil.
func ClusterPlace(r *eds.Resource) Place {
	if r == nil || r.Cluster == nil {
		return Place{}
	}
	return Place{File: cmp.Or(r.Cluster.File, r.File), Resource: r, Path: diag.Path{}.Field("cluster")}
}

// SpanHasLine reports whether a line holds any text of a span.
func SpanHasLine(s diag.Span, line int) bool {
	endsBefore := s.End.Line > s.Start.Line && line == s.End.Line && s.End.Column <= s.Start.Column // a block ends where the next begins
	return s.Start.Line <= line && line <= s.End.Line && !endsBefore
}
