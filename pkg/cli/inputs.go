package cli

import (
	"context"
	"errors"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/config"
	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/console"
	"github.com/edsctl/edsctl/pkg/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
)

// inputOptions are the flags that say which files are read; a profile says how each is read.
type inputOptions struct {
	include   []string
	exclude   []string
	maxBytes  int64
	pathMap   []workspace.PathMapping
	variables variableOptions
	renderingOptions
}

func (o *inputOptions) bind(cmd *cobra.Command) {
	o.bindPaths(cmd)
	o.variables.bind(cmd.Flags())
}

// bindPaths declares the flags of a command that takes its files exactly as they are.
func (o *inputOptions) bindPaths(cmd *cobra.Command) {
	flagset.ListVar(cmd.Flags(), &o.include, "include", "GLOB", "also read matching files in directories (repeatable)", parseGlob)
	o.bindReading(cmd)
}

// bindFile declares the flags of a command that reads one file.
func (o *inputOptions) bindFile(cmd *cobra.Command) {
	o.bindReading(cmd)
	o.variables.bind(cmd.Flags())
}

func (o *inputOptions) bindReading(cmd *cobra.Command) {
	flags := cmd.Flags()
	o.maxBytes = input.DefaultMaxBytes
	flags.Var((*byteLimit)(&o.maxBytes), "max-bytes", "maximum size of a file, in bytes")
	flagset.ListVar(flags, &o.exclude, "exclude", "GLOB", "skip matching files and directories (repeatable)", parseGlob)
	flagset.NoProject(flags, "exclude") // that file has its own setting, which is relative to the file
	o.bindPathMap(cmd)
}

// excluded returns the test for the globs of --exclude. They work as they would in a project file in the working directory,
// or in the root directory if they are absolute.
func (o *inputOptions) excluded() func(name string) bool {
	var settings []*config.File
	for _, glob := range o.exclude {
		dir := workspace.AbsPath(".")
		if filepath.IsAbs(glob) {
			volume := filepath.VolumeName(glob)
			dir = volume + "/"
			glob = path.Clean(filepath.ToSlash(glob[len(volume):]))
		} else if strings.HasPrefix(glob, "./") {
			glob = glob[1:] // the slash keeps it from matching at any depth
		}
		settings = append(settings, &config.File{Dir: filepath.ToSlash(dir), Exclude: []string{glob}})
	}
	return func(name string) bool {
		return slices.ContainsFunc(settings, func(f *config.File) bool { return f.Excluded(name) })
	}
}

func (o *inputOptions) bindPathMap(cmd *cobra.Command) {
	flagset.ListVar(cmd.Flags(), &o.pathMap, "path-map", "FROM=TO", "where to find the files that a bootstrap references (repeatable)", parsePathMapping)
}

// configuredPathMap returns the path-map of the environment or the configuration files, for a command without that flag.
func configuredPathMap(ctx context.Context, env *console.Process) ([]workspace.PathMapping, error) {
	var o inputOptions
	holder := &cobra.Command{}
	holder.SetContext(ctx)
	o.bindPathMap(holder)
	err := flagset.FillFlags(holder, env)
	return o.pathMap, err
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

func parsePathMapping(s string) (workspace.PathMapping, error) {
	from, to, err := flagset.SplitPair(s, "FROM=TO")
	return workspace.PathMapping{From: path.Clean(from), To: to}, err
}
