package cli

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/document"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/input"
)

// inputOptions are the flags that say which files are read; a profile says how each is read.
type inputOptions struct {
	include  []string
	maxBytes int64
	pathMap  []pathMapping
}

// pathMapping is one --path-map: EDS files that a bootstrap names below from are read below to.
type pathMapping struct{ from, to string }

func (o *inputOptions) bind(cmd *cobra.Command) {
	listVar(cmd.Flags(), &o.include, "include", "GLOB", "further files of directories to read (repeatable)", parseGlob)
	o.bindFile(cmd)
}

// bindFile declares the flags of a command that reads one file.
func (o *inputOptions) bindFile(cmd *cobra.Command) {
	flags := cmd.Flags()
	o.maxBytes = input.DefaultMaxBytes
	flags.Var((*byteLimit)(&o.maxBytes), "max-bytes", "limit for one document, in bytes")
	listVar(flags, &o.pathMap, "path-map", "FROM=TO", "where to find EDS files that a bootstrap names (repeatable)", parsePathMapping)
}

func parseGlob(s string) (string, error) {
	if !input.ValidGlob(s) {
		return "", errors.New("not a valid glob")
	}
	return s, nil
}

// byteLimit is the value of --max-bytes: at least 1.
type byteLimit int64

func (l *byteLimit) String() string { return strconv.FormatInt(int64(*l), 10) }
func (l *byteLimit) Type() string   { return "int" }

func (l *byteLimit) Set(s string) error {
	n, err := strconv.ParseInt(s, 10, 64)
	if err != nil || n < 1 {
		return errors.New("must be a number of bytes, at least 1")
	}
	*l = byteLimit(n)
	return nil
}

func parsePathMapping(s string) (pathMapping, error) {
	from, to, err := splitPair(s, "FROM=TO")
	return pathMapping{path.Clean(from), to}, err
}

// loaders makes one loader for each way to read files and keeps it: a loader knows the schema that it has read with.
type loaders struct {
	options inputOptions
	tried   func(place string) // told where an EDS file of a bootstrap may be; nil: nobody is
	mu      sync.Mutex
	made    map[loaderKey]*eds.Loader
}

type loaderKey struct {
	format, shape, apiVersion, source, origin string
	envoyVersion                              int
}

func newLoaders(o inputOptions) *loaders {
	return &loaders{options: o, made: map[loaderKey]*eds.Loader{}}
}

// of returns the loader for files of a profile.
func (l *loaders) of(p *profile) *eds.Loader {
	key := loaderKey{p.inputFormat, p.inputShape, p.apiVersion, p.source, p.origin, p.minorVersion()}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.made[key] == nil {
		l.made[key] = eds.NewLoader(eds.Options{
			Format: eds.Format(key.format), Shape: eds.Shape(key.shape), APIVersion: eds.APIVersion(key.apiVersion),
			Source: eds.Source(key.source), Origin: eds.Origin(key.origin), EnvoyVersion: key.envoyVersion,
			Limits:   document.Limits{MaxBytes: int(l.options.maxBytes)},
			ReadFile: l.followed,
		})
	}
	return l.made[key]
}

func (l *loaders) followed(bootstrap, name string) (string, []byte, error) {
	if l.tried != nil {
		for _, place := range l.options.places(bootstrap, name) {
			l.tried(place)
		}
	}
	return l.options.followed(bootstrap, name)
}

// followed reads an EDS file that a bootstrap names: where a --path-map leads, else as written, else beside the bootstrap.
func (o *inputOptions) followed(bootstrap, name string) (string, []byte, error) {
	var err error
	for _, candidate := range o.places(bootstrap, name) {
		var data []byte
		if data, err = o.readLimited(candidate); !errors.Is(err, fs.ErrNotExist) {
			return candidate, data, err
		}
	}
	if place, ok := o.mapped(name); ok {
		name = place
	}
	return name, nil, err
}

// mapped is where a --path-map leads for a path.
func (o *inputOptions) mapped(name string) (string, bool) {
	clean := path.Clean(filepath.ToSlash(name))
	for _, m := range o.pathMap {
		if rest, ok := strings.CutPrefix(clean, m.from); ok && (rest == "" || m.from == "/" || strings.HasPrefix(rest, "/")) {
			return path.Join(m.to, rest), true
		}
	}
	return "", false
}

// places are where an EDS file is looked for. Beside the bootstrap the longest end of the path wins: /etc/a/eds.yaml is
// a/eds.yaml rather than eds.yaml.
func (o *inputOptions) places(bootstrap, name string) []string {
	if place, ok := o.mapped(name); ok {
		return []string{place}
	}
	clean := path.Clean(filepath.ToSlash(name))
	places := []string{clean}
	if strings.HasPrefix(bootstrap, "<") {
		return places
	}
	for end, more := strings.TrimPrefix(clean, "/"), true; more; _, end, more = strings.Cut(end, "/") {
		places = append(places, path.Join(path.Dir(bootstrap), end))
	}
	return places
}

// absolute is the one spelling of a path by which two are compared.
func absolute(name string) string {
	if abs, err := filepath.Abs(name); err == nil {
		return abs
	}
	return name
}

// readLimited reads a regular file up to the limit.
func (o *inputOptions) readLimited(name string) ([]byte, error) {
	info, err := os.Stat(name)
	if errors.Is(err, syscall.ENOTDIR) { // a file has the name of a directory of the path
		err = fs.ErrNotExist
	}
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() {
		return nil, errors.New("not a regular file")
	}
	if info.Size() > o.maxBytes {
		return nil, &input.TooLargeError{Limit: o.maxBytes}
	}
	return os.ReadFile(name)
}
