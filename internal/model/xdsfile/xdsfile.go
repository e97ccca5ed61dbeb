// Package xdsfile describes the files that config sources name, as the loader found them.
package xdsfile

import (
	"fmt"

	"github.com/edsctl/edsctl/pkg/diag"
)

// Kind is the discovery service whose resources a file must hold.
type Kind string

// The kinds of files.
const (
	CDS Kind = "CDS"
	EDS Kind = "EDS"
	LDS Kind = "LDS"
	RDS Kind = "RDS"
)

// Reference is a config source that names a file.
type Reference struct {
	Kind Kind
	Path string // as Envoy is given it
	For  string // the cluster of an EDS file, or the route configuration of an RDS file

	File  string   // where it was found, as shown; empty if it is missing
	Names []string // of the resources in it
	// Problem says that the file is missing, or why Envoy cannot take resources from its text. Otherwise it is nil.
	Problem *diag.Problem
	// IsTemplate is set if rendering the file could change its Names or remove its Problem.
	IsTemplate bool
}

// IsMissing reports whether the file was not found, or could not be opened.
func (r *Reference) IsMissing() bool { return r.File == "" }

// IsBroken reports whether the file was found, and is unreadable or misshapen however it is rendered.
func (r *Reference) IsBroken() bool { return !r.IsMissing() && r.Problem != nil && !r.IsTemplate }

// String names a file that was found, for use in a sentence.
func (r *Reference) String() string { return fmt.Sprintf("the %s file %q", r.Kind, r.File) }
