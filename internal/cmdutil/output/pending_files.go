package output

import (
	"cmp"
	"errors"
	"io"
	"io/fs"
	"os"
	"strings"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/files/atomicfile"
	"github.com/edsctl/edsctl/internal/files/checkout"
)

// Destination returns the place of an output file. A link that came with a repository must not redirect it.
func Destination(env *console.Process, name string) (checkout.Destination, error) {
	to, err := env.Scope.Destination(name)
	if err != nil {
		return to, hint.With(err, "to write there, give that path instead")
	}
	return to, nil
}

// isStream reports whether an output is a device, a pipe, or a descriptor of the process. A descriptor may lead to a log that
// the shell has opened, which must not be replaced.
func isStream(name string, info fs.FileInfo) bool {
	isDescriptor := name == "/dev/stdout" || name == "/dev/stderr" || strings.HasPrefix(name, "/dev/fd/") || strings.HasPrefix(name, "/proc/self/fd/")
	return isDescriptor || !info.Mode().IsRegular()
}

func openStream(name string) (*os.File, error) { return os.OpenFile(name, os.O_WRONLY|os.O_APPEND, 0) }

// pendingFiles are output files that are not in their places yet.
type pendingFiles struct {
	files []*atomicfile.Pending
	names []string // of files
	dirs  []*os.Root
}

// write adds a file. A device or a pipe is written at once.
func (p *pendingFiles) write(env *console.Process, name string, write func(io.Writer) error) error {
	to, err := Destination(env, name)
	if err != nil {
		return err
	}

	info, err := os.Stat(name)
	exists := err == nil
	switch {
	case name == "/dev/stdout": // opened again, a log would have a second offset, and later output would overwrite the report
		return write(env.Stdout)
	case exists && isStream(name, info):
		f, err := openStream(name)
		if err != nil {
			return err
		}
		return cmp.Or(write(f), f.Close())
	case exists && info.Mode().Perm()&0o222 == 0:
		return errors.New("the file is read-only")
	}

	dir, base, err := to.OpenDir()
	if err != nil {
		return err
	}
	p.dirs = append(p.dirs, dir)
	f, err := atomicfile.NewPendingIn(dir, base)
	if err != nil {
		return err
	}
	p.files = append(p.files, f)
	p.names = append(p.names, name)

	if exists {
		if err := atomicfile.KeepAccess(f, name, info); err != nil {
			return err
		}
	}
	return write(f)
}

// cleanup removes the files that have not reached their places.
func (p *pendingFiles) cleanup() {
	for _, f := range p.files {
		_ = f.Cleanup()
	}
	for _, dir := range p.dirs {
		_ = dir.Close()
	}
}
