package fileflags

import (
	"maps"

	"github.com/spf13/pflag"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/diag"
)

// BootstrapProfile returns how the file of --bootstrap is judged: by the configuration files, and by those flags of the command
// that describe the proxy instead of the inputs. It skips invalid settings, which validate reports.
func BootstrapProfile(flags *pflag.FlagSet, env *console.Process, file string) workspace.Profile {
	value := func(name string) string {
		if flag := flags.Lookup(name); flag != nil {
			return flag.Value.String()
		}
		return ""
	}
	p := Profile{
		envoyVersion: value("envoy-version"),
		unknownKeys:  value("unknown-fields"),
		asDocumented: value(DocumentedFlag) == "true",
		customTypes:  []string{"*"}, // the proxy's build is not known
		Rules:        map[string]diag.Severity{},
	}

	if user, err := env.UserConfig(); err == nil {
		maps.Copy(p.Rules, user.RuleLevels())
	}
	if project, err := env.ProjectConfig(); err == nil {
		maps.Copy(p.Rules, project.RuleLevels())
		p, _ = p.With(project.For(file), flags, nil)
	}
	return p.Resolve(env.ClientGetenv())
}
