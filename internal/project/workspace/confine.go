package workspace

import (
	"context"
	"errors"
	"strings"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/files/checkout"
	"github.com/edsctl/edsctl/internal/files/gittree"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/files/unsaved"
	"github.com/edsctl/edsctl/pkg/eds"
)

// errOutside is the error for a file whose content must not be shown.
var errOutside = errors.New("it is outside the checkout and is not Envoy configuration")

// confine returns errOutside if the file that was read under a name is outside the checkout of the file from, unless it
// is evidently Envoy configuration. Everything that a workspace parses passes through here.
func (w *Workspace) confine(from, name string, data []byte) error {
	if !w.isInside(from, name) && !isEnvoyConfig(w.config.Input.Tree, name, data) {
		return errOutside
	}
	return nil
}

func (w *Workspace) isInside(from, name string) bool {
	if name == input.Stdin || unsaved.IsStdin(w.config.Input.Tree, name) || w.config.Documents[name] != nil {
		return true
	}

	absolute := w.scope.Abs(name)
	_, isRevision := w.config.Input.Tree.(*gittree.Tree)
	isInputOnDisk := name == from && !isRevision
	if isInputOnDisk && w.scope.RealPath(name) == absolute && !strings.Contains(strings.ToLower(absolute), ".git") {
		return true // an input without links, as most are
	}

	path, err := w.config.Input.Tree.RealPath(absolute)
	return err == nil && checkout.Contains(w.scope.Of(from), path)
}

// emptyResponse matches the files that give Envoy no resources.
var emptyResponse = lazy.Regexp(`^([-\s{}\[\],]|"?resources"?:|"?version_?[iI]nfo"?:\s*["']?[\w.-]*["']?)*$`)

// isEnvoyConfig reports whether a file is evidently Envoy configuration. It uses no settings, because those can come from
// the repository.
func isEnvoyConfig(tree input.Tree, name string, data []byte) bool {
	if emptyResponse().Match(data) {
		return true
	}
	// The files of /proc have no size, and their content, such as the environment, can be made to look like anything.
	if info, err := tree.Stat(name); err != nil || info.Size() == 0 {
		return false
	}
	f := eds.NewLoader(eds.Options{}).Load(name, data, false)
	return !f.Skipped || len(f.Configs) > 0
}

// IsEnvoyFile reports whether a regular file on the disk is evidently Envoy configuration.
func IsEnvoyFile(name string) bool {
	tree := input.Disk(nil)
	data, err := readRegular(tree, name, input.DefaultMaxBytes)
	return err == nil && isEnvoyConfig(tree, name, data)
}

// readInput reads a file that Find returned. One that the user named may be anywhere, but a link in a repository must
// not choose another file for them.
func (w *Workspace) readInput(ctx context.Context, in *input.File) ([]byte, error) {
	data, err := in.Read(ctx)
	if err == nil && (!in.Named || w.scope.InRepository(in.Name)) {
		err = w.confine(in.Name, in.Name, data)
	}
	return data, err
}

// Destination returns the place at which a file that Find returned may be rewritten. Only a file that the user named may
// be a link out of the checkout.
func (w *Workspace) Destination(in *input.File) (checkout.Destination, error) {
	if in.Named {
		return w.scope.Anywhere(in.Name), nil
	}
	return w.scope.Destination(in.Name)
}
