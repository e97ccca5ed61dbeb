package output

import (
	"bytes"
	"fmt"
	"os"
	"slices"

	"github.com/edsctl/edsctl/internal/base/fserror"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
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
	// FollowsSource is set if the document has all that its source has, so that a name may rightly be gone.
	FollowsSource bool
	// MayRename lets the document take the place of a single assignment with another name.
	MayRename bool
	// Advice is for a file of another kind.
	Advice []string
}

// templatedName captures a cluster_name that a template fills in, and that therefore does not load as a string.
var templatedName = lazy.Regexp(`(?m)^[^#\n]*\bcluster(?:_n|N)ame: *(\{\{.*?\}\})`)

// Check refuses to replace a file that holds more than the document, or something else.
func (r Replacement) Check(env *console.Process) error {
	if !IsRegularFile(r.File) {
		return nil
	}
	data, err := os.ReadFile(r.File)
	if err != nil {
		return hint.With(fmt.Errorf("%s: %w", r.File, fserror.Bare(err)), "to replace it without reading it, use --force")
	}

	if bytes.Equal(data, r.Data) {
		return nil
	}

	old, oldNames := contentOf(r.File, data, r.Written)
	if old == Blank {
		return nil
	}
	for _, m := range templatedName().FindAllSubmatch(data, -1) {
		if !bytes.Contains(r.Data, m[1]) {
			oldNames = append(oldNames, string(m[1]))
		}
	}
	if !slices.Contains(r.Own, old) {
		if content, _ := contentOf(r.File, r.Data, r.Written); old != content || old == Unrelated {
			return Spare(r.File, string(old), r.Advice...)
		}
	}
	return r.checkNames(env, old, oldNames)
}

// checkNames refuses a document that lacks a name of the file. If it follows its source, one name in common shows that the file is
// an earlier copy.
func (r Replacement) checkNames(env *console.Process, content Content, old []string) error {
	isKept := grouping.Set(namesIn(eds.NewLoader(r.Written).Load(r.File, r.Data, true)), func(name string) string { return name })
	lost := slices.DeleteFunc(slices.Clone(old), func(name string) bool { return isKept[name] })

	switch {
	case len(lost) == 0, r.MayRename && len(old) == 1:
		return nil
	case r.FollowsSource && len(lost) < len(old):
		console.PrintLine(env.Stderr, "warning: %s loses %s, which the source no longer has", r.File, phrase.Names(lost))
		return nil
	case content == Assignments:
		return Spare(r.File, "the endpoints of "+phrase.Names(lost))
	}
	return Spare(r.File, "the configuration of "+phrase.Names(lost))
}

// Spare is the error for a file that is not replaced, because what it holds would be lost.
func Spare(file, holds string, advice ...string) error {
	err := exit.Usagef("%s: nothing was written because the file holds %s, which would be lost", file, holds)
	return hint.With(err, append(advice, "write to another file, or replace this one with --force")...)
}

func IsRegularFile(name string) bool {
	info, err := os.Stat(name)
	return err == nil && !isStream(name, info)
}
