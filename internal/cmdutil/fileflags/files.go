package fileflags

import (
	"context"
	"errors"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/check/assertion"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/files/settings"
	"github.com/edsctl/edsctl/internal/project/workspace"
)

// Files are the flags that say which files are read; a profile says how each is read.
type Files struct {
	Include   []string
	exclude   []string
	MaxBytes  int64
	PathMap   []workspace.PathMapping
	Variables variableOptions
	renderingOptions
}

func (o *Files) Bind(cmd *cobra.Command) {
	o.BindPaths(cmd)
	o.Variables.bind(cmd.Flags())
}

// BindPaths declares the flags of a command that takes its files exactly as they are.
func (o *Files) BindPaths(cmd *cobra.Command) {
	flagset.ListVar(cmd.Flags(), &o.Include, "include", "GLOB", "also read matching files in directories (repeatable)", parseGlob)
	o.bindReading(cmd)
}

// BindFile declares the flags of a command that reads one file.
func (o *Files) BindFile(cmd *cobra.Command) {
	o.bindReading(cmd)
	o.Variables.bind(cmd.Flags())
}

func (o *Files) bindReading(cmd *cobra.Command) {
	flags := cmd.Flags()
	o.MaxBytes = input.DefaultMaxBytes
	flags.Var((*ByteLimit)(&o.MaxBytes), "max-bytes", "maximum size of a file, in bytes")
	flagset.ListVar(flags, &o.exclude, "exclude", "GLOB", "skip matching files and directories (repeatable)", parseGlob)
	flagset.NoProject(flags, "exclude") // that file has its own setting, which is relative to the file
	o.bindPathMap(cmd)
}

// Excluded returns the test for the globs of --exclude. They work as they would in a project file in the working directory,
// or in the root directory if they are absolute.
func (o *Files) Excluded() func(name string) bool {
	var globs []*settings.File
	for _, glob := range o.exclude {
		dir := workspace.AbsPath(".")
		if filepath.IsAbs(glob) {
			volume := filepath.VolumeName(glob)
			dir = volume + "/"
			glob = path.Clean(filepath.ToSlash(glob[len(volume):]))
		} else if strings.HasPrefix(glob, "./") {
			glob = glob[1:] // the slash keeps it from matching at any depth
		}
		globs = append(globs, &settings.File{Dir: filepath.ToSlash(dir), Exclude: []string{glob}})
	}
	return func(name string) bool {
		return slices.ContainsFunc(globs, func(f *settings.File) bool { return f.Excluded(name) })
	}
}

func (o *Files) bindPathMap(cmd *cobra.Command) {
	flagset.ListVar(cmd.Flags(), &o.PathMap, "path-map", "FROM=TO", "where to find the files that a bootstrap references (repeatable)", parsePathMapping)
}

// Configured returns what the environment and the configuration files say about the project, for a command without those flags.
func Configured(ctx context.Context, env *console.Process) (workspace.Config, error) {
	var o Files
	holder := &cobra.Command{}
	holder.SetContext(ctx)
	o.bindPathMap(holder)
	if err := flagset.FillFlags(holder, env); err != nil {
		return workspace.Config{}, err
	}

	settings, err := env.ProjectConfig()
	return workspace.Config{Input: input.Options{Exclude: settings.Excluded}, PathMap: o.PathMap, Settings: settings, Assertions: assertion.OfSettings(settings), ExcludedByFlag: o.Excluded()}, err
}

func parseGlob(s string) (string, error) {
	if !input.ValidGlob(s) {
		return "", errors.New("not a valid glob")
	}
	return s, nil
}

// ByteLimit is the value of --max-bytes: at least 1.
type ByteLimit int64

func (l *ByteLimit) String() string { return strconv.FormatInt(int64(*l), 10) }
func (l *ByteLimit) Type() string   { return "int" }

func (l *ByteLimit) Set(s string) error {
	n, err := strconv.ParseInt(s, 10, 64)
	if err != nil || n < 1 {
		return errors.New("must be a number of bytes, at least 1")
	}
	*l = ByteLimit(n)
	return nil
}

func parsePathMapping(s string) (workspace.PathMapping, error) {
	from, to, err := flagset.SplitPair(s, "FROM=TO")
	return workspace.PathMapping{From: path.Clean(from), To: to}, err
}
