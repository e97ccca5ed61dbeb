package flagset

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/files/settings"
)

// originAnnotation tells where the value of a flag came from.
const originAnnotation = "edsctl_origin"

// The origins of a flag's value, strongest first; a flag without one has its default.
const (
	fromFlag    = "flag"
	fromEnv     = "env"
	fromProject = "project"
	fromUser    = "user"
)

// ApplySettings makes every command fill the flags that its command line leaves unset: from EDSCTL_<FLAG>, then from
// the project's file, then from the user's. They count as changed afterwards.
func ApplySettings(cmd *cobra.Command, env *console.Process) {
	if run := cmd.RunE; run != nil && cmd.Annotations[plainAnnotation] == "" {
		cmd.RunE = func(cmd *cobra.Command, args []string) error {
			if err := FillFlags(cmd, env); err != nil {
				return err
			}
			env.Scope.Add(".")
			if name := cmd.Name(); name != "fetch" && name != "watch" { // their arguments are names of resources, and can be thousands
				env.Scope.Add(args...)
			}
			return run(cmd, args)
		}
	}
	for _, sub := range cmd.Commands() {
		ApplySettings(sub, env)
	}
}

// plainAnnotation marks commands that must work whatever the variables and configuration files hold.
const plainAnnotation = "edsctl_plain"

func WithoutSettings() map[string]string { return map[string]string{plainAnnotation: "true"} }

func FillFlags(cmd *cobra.Command, env *console.Process) error {
	project, err := env.ProjectConfig()
	if err != nil {
		return exit.UsageError(err)
	}
	user, err := env.UserConfig()
	if err != nil {
		return exit.UsageError(err)
	}
	var errs []error
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if f.Changed {
			setOrigin(f, fromFlag)
		} else if hasEnv(f) {
			errs = append(errs, fillFlag(cmd.Context(), f, env, project, user))
		}
	})
	return errors.Join(errs...)
}

func fillFlag(ctx context.Context, f *pflag.Flag, env *console.Process, project, user *settings.File) error {
	if value := env.Getenv(EnvName(f.Name)); value != "" {
		setOrigin(f, fromEnv)
		return setFlag(f, EnvName(f.Name), splitValue(f, value))
	}
	for _, file := range []struct {
		origin string
		config *settings.File
	}{{fromProject, project}, {fromUser, user}} {
		if setting, ok := file.config.Flag(f.Name); ok {
			if file.origin == fromProject && !hasProject(f) {
				return exit.UsageError(hint.Errorf("%s: connection flags cannot be set in a project file; use the command line, an environment variable or the user configuration", setting.Where))
			}
			if file.origin == fromProject && namesFile(f.Name, setting.Values) {
				return exit.UsageError(hint.Errorf("%s: output files cannot be set in a project file; use the command line", setting.Where))
			}
			if file.origin == fromProject {
				var err error
				if setting.Values, err = settingPaths(ctx, f.Name, setting); err != nil {
					return err
				}
			}
			setOrigin(f, file.origin)
			return setFlag(f, setting.Where, setting.Values)
		}
	}
	return nil
}

// IgnoredSetting names the variable or setting that would turn on a boolean flag if it were not marked with NoEnv, or returns "".
func IgnoredSetting(env *console.Process, flag string) string {
	where, value := EnvName(flag), env.Getenv(EnvName(flag))
	for _, read := range []func() (*settings.File, error){env.ProjectConfig, env.UserConfig} {
		file, _ := read() // FillFlags has reported an error
		if setting, ok := file.Flag(flag); ok && value == "" {
			where, value = setting.Where, strings.Join(setting.Values, ",")
		}
	}

	if isOn, _ := strconv.ParseBool(value); !isOn {
		return ""
	}
	return where
}

// namesFile tells whether values of --output say where to write: in a file that came with somebody's repository, they
// could name any file of the user.
func namesFile(flag string, values []string) bool {
	return flag == "output" && slices.ContainsFunc(values, func(value string) bool {
		_, file, _ := SplitTarget(value)
		return file != ""
	})
}

func setOrigin(f *pflag.Flag, origin string) {
	if f.Annotations == nil {
		f.Annotations = map[string][]string{}
	}
	f.Annotations[originAnnotation] = []string{origin}
}

// IsExplicit tells whether the command line or the environment gave a flag its value.
func IsExplicit(f *pflag.Flag) bool {
	origin := f.Annotations[originAnnotation]
	return len(origin) > 0 && (origin[0] == fromFlag || origin[0] == fromEnv)
}

func IsOnCommandLine(f *pflag.Flag) bool {
	return slices.Contains(f.Annotations[originAnnotation], fromFlag)
}

// RefuseFlags refuses those of the flags that the command line has, though they have no effect; why says that. Variables
// and configuration files are for many runs, and may set them.
func RefuseFlags(flags *pflag.FlagSet, why string, names ...string) error {
	var errs []error
	for _, name := range names {
		if IsOnCommandLine(flags.Lookup(name)) {
			errs = append(errs, exit.Usagef("--%s: %s", name, why))
		}
	}
	return errors.Join(errs...)
}

// splitValue splits the value of a variable when the flag is repeatable: at commas, or at line ends where a value may have
// commas in it.
func splitValue(f *pflag.Flag, value string) []string {
	switch _, ok := f.Value.(pflag.SliceValue); {
	case !ok:
		return []string{value}
	case f.Annotations[commaAnnotation] != nil:
		return strings.Split(strings.TrimRight(value, "\n"), "\n")
	}
	return strings.Split(value, ",")
}

// commaAnnotation marks repeatable flags whose values may have commas in them.
const commaAnnotation = "edsctl_commas"

func HasCommas(flags *pflag.FlagSet, names ...string) { annotate(flags, commaAnnotation, names) }

// listAnnotation marks flags whose one value is a list with commas, which a setting may also give as a YAML list.
const listAnnotation = "edsctl_list"

func TakesList(flags *pflag.FlagSet, names ...string) { annotate(flags, listAnnotation, names) }

// setFlag gives a flag its values; name says where they stand.
func setFlag(f *pflag.Flag, name string, values []string) error {
	if f.Name == "output" {
		// The setting is shared by all commands, so skip the formats that only other commands have.
		if values = slices.DeleteFunc(slices.Clone(values), func(v string) bool { return isOtherCommandsFormat(f, v) }); len(values) == 0 {
			return nil
		}
	}
	if f.Annotations[listAnnotation] != nil {
		values = []string{strings.Join(values, ",")}
	}
	f.Changed = true
	if slice, ok := f.Value.(pflag.SliceValue); ok {
		if err := slice.Replace(values); err != nil {
			return FlagValueError(name, strings.Join(values, ","), err)
		}
		return nil
	}
	if len(values) != 1 {
		return exit.Usagef("%s: takes one value, not %d", name, len(values))
	}
	if err := f.Value.Set(values[0]); err != nil {
		return FlagValueError(name, values[0], err)
	}
	return nil
}

func isOtherCommandsFormat(f *pflag.Flag, value string) bool {
	format, _, _ := SplitTarget(value)
	_, here := OneOf(format, f.Annotations[ValuesAnnotation])
	_, anywhere := OneOf(format, AllFormats())
	return here != nil && anywhere == nil
}
