package flagset

import (
	"context"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/files/checkout"
	"github.com/edsctl/edsctl/internal/files/gittree"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/files/settings"
	"github.com/edsctl/edsctl/internal/project/workspace"
)

// settingPaths returns the values of a setting in the project file, with its paths made relative to the working
// directory. The file may come from a stranger, so it cannot name files outside its checkout, except Envoy configuration.
func settingPaths(ctx context.Context, flag string, setting settings.Setting) ([]string, error) {
	resolve := func(name string) string {
		if name == "" || name == "-" || filepath.IsAbs(name) {
			return name
		}
		return path.Join(setting.Dir, name)
	}
	values := slices.Clone(setting.Values)
	for i, value := range values {
		switch flag {
		case "cluster", "local-cluster", "hash-keys", "baseline":
			values[i] = resolve(value)
			if name := outsideFile(ctx, setting.Dir, values[i], strings.HasSuffix(flag, "cluster")); name != "" {
				return nil, exit.UsageError(hint.With(fmt.Errorf("%s: %s is outside the checkout", setting.Where, name),
					fmt.Sprintf("to use it, pass --%s on the command line", flag)))
			}
		case "path-map": // the workspace confines the files that are found through it
			if from, to, ok := strings.Cut(value, "="); ok {
				values[i] = from + "=" + resolve(to)
			}
		}
	}
	return values, nil
}

// outsideFile returns the first file that a path, directory or glob names outside the checkout of a project, or "".
func outsideFile(ctx context.Context, projectDir, arg string, allowEnvoyConfig bool) string {
	var scope checkout.Scope
	scope.Add(projectDir)
	root := scope.Of(path.Join(projectDir, settings.ProjectFile))
	files, _ := gittree.Find(ctx, []string{arg}, input.Options{}) // the command reports what is missing
	for _, f := range files {
		if checkout.Contains(root, scope.Anywhere(f.Name).Path) {
			continue
		}
		if !allowEnvoyConfig || !workspace.IsEnvoyFile(f.Name) {
			return f.Name
		}
	}
	return ""
}
