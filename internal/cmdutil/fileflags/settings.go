package fileflags

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/check/assertion"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/files/settings"
	"github.com/edsctl/edsctl/internal/project/rendering"
	"github.com/edsctl/edsctl/internal/task/diff/gate"
)

// ProjectSettings says what a project's file may have, for the commands below root.
func ProjectSettings(root *cobra.Command) settings.Known {
	return settings.Known{
		Rules: flagset.RuleIDs(), Flags: flagset.ProjectFlags(root), PathFlags: PathFlags(),
		CheckFlag: checkEnvironmentFlag, CheckCondition: assertion.CheckStanding,
		CheckCommand: func(environment, command string) error {
			_, err := rendering.ParseNamed(environment, command)
			return err
		},
	}
}

func checkEnvironmentFlag(name, value string) error {
	flags := new(Profile).flags()
	if i := slices.IndexFunc(flags, func(f profileFlag) bool { return f.name == name }); i >= 0 {
		_, err := flags[i].parse(value)
		return err
	}
	return SetLimit(&gate.Limits{}, name, value)
}

// SetLimit gives the gate the value of one of its flags.
func SetLimit(limits *gate.Limits, name, value string) error {
	switch name {
	case "gate":
		mode, err := flagset.OneOf(value, gate.Modes())
		limits.Mode = gate.Mode(mode)
		return err
	case "max-load":
		var load flagset.LoadFlag
		limits.MaxLoad = &load.Factor
		return load.Set(value)
	case "max-shift":
		var shift flagset.PercentFlag
		limits.MaxShift = &shift.Fraction
		return shift.Set(value)
	}
	return fmt.Errorf("%s is no flag of the gate", name)
}
