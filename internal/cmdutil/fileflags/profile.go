package fileflags

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/files/settings"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// Profile is how one file is read and judged: the flags that a project's file may set for some paths only.
type Profile struct {
	inputFormat, InputShape, apiVersion   string
	Client, source, origin                string
	envoyVersion, expectName, unknownKeys string
	scope                                 string
	asDocumented, hasClientFlag           bool
	customTypes                           []string
	Rules                                 map[string]diag.Severity
	MaxFindings                           *uint // nil for commands without the flag
}

const DocumentedFlag = "as-documented"

const DefaultMaxFindings uint = 25_000

// profileFlag is one flag of a profile. Without allowed values it takes any text.
type profileFlag struct {
	name, byDefault, help string
	allowed               []string
	value                 *string
}

// parse returns the value that a setting gives the flag.
func (f profileFlag) parse(text string) (string, error) {
	switch {
	case f.name == "client":
		return normalizeClients(text)
	case f.allowed != nil:
		return flagset.OneOf(text, f.allowed)
	}
	return text, nil
}

func (p *Profile) flags() []profileFlag {
	return []profileFlag{
		{"input-format", "", "input format (detected by default)", []string{"yaml", "json", "jsonl", "pb", "textpb"}, &p.inputFormat},
		{"input-shape", "", "input shape (detected by default)", []string{"assignment", "list", "response", "delta-response", "any", "resource",
			"cluster", "cds", "bootstrap", "config-dump", "embedded"}, &p.InputShape},
		{"api-version", "v3", "API version to assume", []string{"v2", "v3alpha", "v3"}, &p.apiVersion},
		{"client", "", "client to check for, or a list (inferred by default)", clientWords(), &p.Client},
		{"source", "", "how the assignment reaches Envoy (inferred by default)", []string{"bootstrap", "cds", "file", "sotw", "delta", "rest"}, &p.source},
		{"cluster-origin", "", "where the EDS cluster is defined (inferred by default)", []string{"bootstrap", "cds"}, &p.origin},
		{"envoy-version", EnvoyVersions()[0], "Envoy version", EnvoyVersions(), &p.envoyVersion},
		{"expect-name", "", "name that the EDS cluster asks for", nil, &p.expectName},
		{"scope", "all", "what to check: the whole configuration, or only assignments and their clusters", []string{"all", "assignments"}, &p.scope},
		{"unknown-fields", "default", "how Envoy is configured to treat unknown fields", []string{"default", "strict", "warn", "ignore"}, &p.unknownKeys},
	}
}

// Bind declares the named flags of the profile on a command, all when none is named, and gives every value its default.
func (p *Profile) Bind(cmd *cobra.Command, names ...string) {
	for _, f := range p.flags() {
		*f.value = f.byDefault
		if len(names) > 0 && !slices.Contains(names, f.name) {
			continue
		}
		if f.allowed == nil {
			cmd.Flags().StringVar(f.value, f.name, f.byDefault, f.help)
			continue
		}
		flagset.EnumVar(cmd, f.value, f.name, f.byDefault, f.allowed, f.help)
		if declared := cmd.Flags().Lookup(f.name); f.name == "client" {
			p.hasClientFlag = true
			flagset.TakesList(cmd.Flags(), f.name)
			flagset.WrapValue(declared, clientValue{declared.Value, &p.Client})
		}
	}
	if len(names) == 0 || slices.Contains(names, "custom-type") {
		flagset.ListVar(cmd.Flags(), &p.customTypes, "custom-type", "TYPE", "type that your build adds to Envoy, or a prefix that ends in * (repeatable)", parseCustomType)
	}
	if len(names) == 0 || slices.Contains(names, DocumentedFlag) {
		cmd.Flags().BoolVar(&p.asDocumented, DocumentedFlag, false, "accept the parts of the original API that today's clients lack")
		flagset.NoEnv(cmd.Flags(), DocumentedFlag) // a setting that was meant for simulate must not make a check pass
	}
}

var customTypePattern = lazy.Regexp(`^(\S+/)?([\w.]+|[\w.]*\*)$`)

func parseCustomType(s string) (string, error) {
	if !customTypePattern().MatchString(s) {
		return "", errors.New(`must be the full name of a message, or a prefix that ends in "*"`)
	}
	return s, nil
}

// PathFlags names the flags that an override of a project's file may set.
func PathFlags() (names []string) {
	for _, f := range new(Profile).flags() {
		names = append(names, f.name)
	}
	return append(names, DocumentedFlag)
}

// With returns the profile for one file: the overrides of the project's file in their order, where neither the command
// line nor the environment gave the flag a value. Rules given by flag stay on top of those of the overrides.
func (p Profile) With(overrides []settings.Override, flags *pflag.FlagSet, flagRules map[string]diag.Severity) (Profile, error) {
	if len(overrides) == 0 {
		return p, nil
	}
	p.Rules = maps.Clone(p.Rules)
	for _, o := range overrides {
		for id, level := range o.Rules {
			if _, ok := flagRules[id]; !ok {
				p.Rules[id] = level
			}
		}
		for _, f := range p.flags() {
			setting, ok := o.Flags[f.name]
			if !ok || !canOverride(flags, f.name) {
				continue
			}
			text := strings.Join(setting.Values, ",")
			word, err := f.parse(text)
			if err != nil {
				return p, flagset.FlagValueError(setting.Where, text, err)
			}
			*f.value = word
		}
		if setting, ok := o.Flags[DocumentedFlag]; ok && canOverride(flags, DocumentedFlag) {
			text := strings.Join(setting.Values, ",")
			var err error
			if p.asDocumented, err = strconv.ParseBool(text); err != nil {
				return p, flagset.FlagValueError(setting.Where, text, errors.New("must be true or false"))
			}
		}
	}
	return p, nil
}

func canOverride(flags *pflag.FlagSet, name string) bool {
	declared := flags.Lookup(name)
	return declared != nil && !flagset.IsExplicit(declared)
}

// ClientOverrides returns the profile of each file, for the commands that take only client and as-documented from overrides.
func (p *Profile) ClientOverrides(cmd *cobra.Command, env *console.Process) (func(file string) workspace.Profile, error) {
	project, err := env.ProjectConfig()
	if err != nil {
		return nil, exit.UsageError(err)
	}

	base := *p
	base.Rules = map[string]diag.Severity{}
	if _, err := base.With(project.All(), cmd.Flags(), nil); err != nil {
		return nil, err
	}
	getenv := env.ClientGetenv()
	return func(file string) workspace.Profile {
		overridden, _ := base.With(project.For(file), cmd.Flags(), nil) // checked above
		own := *p
		own.Client, own.asDocumented = overridden.Client, overridden.asDocumented
		return own.Resolve(getenv)
	}, nil
}

// SetEnvoyVersion replaces the value of --envoy-version with one of EnvoyVersions.
func (p *Profile) SetEnvoyVersion(version string) { p.envoyVersion = version }

// minorVersion is the minor version of Envoy.
func (p *Profile) minorVersion() int {
	if minor, err := strconv.Atoi(strings.TrimPrefix(p.envoyVersion, "1.")); err == nil {
		return minor
	}
	return validate.NewestEnvoy
}

// Resolve converts the flag values to what the workspace needs.
func (p *Profile) Resolve(getenv func(string) string) workspace.Profile {
	clients, libraries := SelectedClients(p.Client)
	return workspace.Profile{
		Format: eds.Format(p.inputFormat), Shape: eds.Shape(p.InputShape), APIVersion: envoyapi.APIVersion(p.apiVersion),
		HasDefaultClient: p.hasClientFlag && p.Client == "",
		Validation: validate.Options{
			Clients: clients, Libraries: libraries, Source: eds.Source(p.source), Origin: eds.Origin(p.origin), EnvoyVersion: p.minorVersion(),
			UnknownFields: p.unknownKeys, ExpectName: p.expectName, RuleLevels: p.Rules, Getenv: getenv,
			MaxFindings:     int(*cmp.Or(p.MaxFindings, new(DefaultMaxFindings))),
			CustomTypes:     p.customTypes,
			AsDocumented:    p.asDocumented,
			AssignmentsOnly: p.scope == "assignments",
		},
	}
}

// EnvoyVersions lists the values of --envoy-version, newest first.
func EnvoyVersions() []string {
	var out []string
	for minor := envoyapi.NewestEnvoy; minor >= envoyapi.OldestEnvoy; minor-- {
		out = append(out, fmt.Sprintf("1.%d", minor))
	}
	return out
}
