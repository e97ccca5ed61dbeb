package cli

import (
	"errors"

	"github.com/spf13/pflag"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/cmdutil/output"
)

// watchedValue calls onRepeat when a flag gets a second, different value.
type watchedValue struct {
	pflag.Value
	isSet    bool
	onRepeat func(previous string) error
}

func (v *watchedValue) Set(s string) error {
	previous, wasSet := v.String(), v.isSet
	v.isSet = true
	if err := v.Value.Set(s); err != nil || !wasSet || v.String() == previous {
		return err
	}
	return v.onRepeat(previous)
}

// reportRepeats makes each flag that keeps only its last value warn of a value that it drops, which could let a check pass unnoticed.
func reportRepeats(flags *pflag.FlagSet, env *console.Process) {
	flags.VisitAll(func(f *pflag.Flag) {
		onRepeat := func(previous string) error {
			if f.Name == "route" || f.Name == "failures" {
				return errors.New("the flag can be given only once")
			}
			console.PrintLine(env.Stderr, "warning: --%s %q has no effect, because only the last --%[1]s is used", f.Name, flagset.PrintableValue(f.Name, previous))
			return nil
		}

		switch value := f.Value.(type) {
		case *output.TargetList:
			value.OnReplace = onRepeat
		case pflag.SliceValue: // it keeps all values
		case *flagset.CountedString: // its command refuses a repeat
		default:
			if !flagset.IsSwitch(f) {
				flagset.WrapValue(f, &watchedValue{Value: value, onRepeat: onRepeat})
			}
		}
	})
}
