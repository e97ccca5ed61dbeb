package cli

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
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

// reportRepeats covers the flags that look repeatable but keep only their last value, which could let a check pass unnoticed.
func reportRepeats(cmd *cobra.Command, env *Env) {
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if _, repeatable := f.Value.(pflag.SliceValue); repeatable {
			return
		}
		switch f.Name {
		case "route", "failures":
			f.Value = &watchedValue{Value: f.Value, onRepeat: func(string) error { return errors.New("the flag can be given only once") }}
		case "name", "cluster", "local-cluster", "sweep", "listener", "until":
			f.Value = &watchedValue{Value: f.Value, onRepeat: func(previous string) error {
				fmt.Fprintf(env.Stderr, "warning: --%s %q has no effect, because only the last --%[1]s is used\n", f.Name, previous)
				return nil
			}}
		}
	})
}
