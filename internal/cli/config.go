package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/fileflags"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/files/checkout"
	"github.com/edsctl/edsctl/internal/files/settings"
)

// loadConfigs gives the environment the two configuration files, read once, when they are first asked for. They may
// set the flags of any command of the whole tree.
func loadConfigs(env *console.Process, root *cobra.Command) {
	env.ProjectConfig = sync.OnceValues(func() (*settings.File, error) {
		name, err := settings.FindProject(".")
		if name == "" || err != nil {
			return nil, err
		}
		return loadProject(name, func() settings.Known { return fileflags.ProjectSettings(root) })
	})
	env.UserConfig = sync.OnceValues(func() (*settings.File, error) {
		dir, err := env.UserConfigDir()
		if err != nil {
			return nil, nil // without a home there is no such file
		}
		if _, err := os.Stat(filepath.Join(dir, "edsctl")); errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.ENOTDIR) {
			return nil, nil // nor in one that cannot be entered, such as root's in many containers
		}
		return settings.Load(filepath.Join(dir, "edsctl", "config.yaml"), func() settings.Known {
			return settings.Known{Rules: flagset.RuleIDs(), Flags: flagset.SettableFlags(root), PathFlags: fileflags.PathFlags(), IsPersonal: true}
		})
	})
}

// loadProject reads the project file, which may come from a stranger.
func loadProject(name string, known func() settings.Known) (*settings.File, error) {
	if info, err := os.Stat(name); err == nil && !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%s: not a regular file", name)
	}
	file, err := settings.Load(name, known)
	if err != nil {
		if _, outside := new(checkout.Scope).Destination(name); outside != nil { // the error would quote the file
			return nil, fmt.Errorf("%s: %w, which is not a valid project file", name, outside)
		}
	}
	return file, err
}
