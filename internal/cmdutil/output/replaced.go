package output

import (
	"bytes"
	"fmt"
	"os"
	"slices"

	"github.com/edsctl/edsctl/internal/base/fserror"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Replacement is a document that is about to take the place of a file.
type Replacement struct {
	File string
	Data []byte
	// Written says how to read the document.
	Written eds.Options
	// Own is what the command may have written to the file in an earlier run with other flags.
	Own []Content
}

// Check refuses to replace a file that holds more than the document, or something else.
func (r Replacement) Check() error {
	if !IsRegularFile(r.File) {
		return nil
	}
	data, err := os.ReadFile(r.File)
	if err != nil {
		return hint.With(fmt.Errorf("%s: %w", r.File, fserror.Bare(err)), "to replace it without reading it, use --force")
	}

	old := contentOf(r.File, data, r.Written)
	if old == Blank || slices.Contains(r.Own, old) || bytes.Equal(data, r.Data) {
		return nil
	}
	if old != Unrelated && old == contentOf(r.File, r.Data, r.Written) {
		return nil
	}
	return Spare(r.File, string(old))
}

// Spare is the error for a file that is not replaced, because what it holds would be lost.
func Spare(file, holds string, advice ...string) error {
	err := exit.Usagef("%s: nothing was written because the file holds %s, which would be lost", file, holds)
	return hint.With(err, append(advice, "write to another file, or replace this one with --force")...)
}

// holdsEnvoyConfig reports whether a report must not replace a file.
func holdsEnvoyConfig(file string) bool {
	if !IsRegularFile(file) {
		return false
	}
	data, _ := os.ReadFile(file) // like a shell's redirect, a report replaces a file that cannot be read
	return !reportStart.Match(data) && contentOf(file, data, eds.Options{}).isEnvoys()
}

func IsRegularFile(name string) bool {
	info, err := os.Stat(name)
	return err == nil && !isStream(name, info)
}
