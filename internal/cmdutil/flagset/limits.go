package flagset

import (
	"errors"

	"github.com/spf13/pflag"
)

// limited is the value of a flag that takes durations or numbers within limits only.
type limited struct {
	pflag.Value
	allowed string
	within  func() bool // of the value that was set
}

func (l limited) Set(s string) error {
	if l.Value.Set(s) != nil || !l.within() {
		return errors.New("must be " + l.allowed)
	}
	return nil
}

// LimitFlag gives a declared flag limits; allowed says them: "must be <allowed>".
func LimitFlag(fs *pflag.FlagSet, name, allowed string, within func() bool) {
	f := fs.Lookup(name)
	WrapValue(f, limited{f.Value, allowed, within})
}

// WrapValue replaces the value of a flag with one that contains it.
func WrapValue(f *pflag.Flag, wrapper pflag.Value) {
	f.Value = wrapper
	if f.DefValue == "0s" {
		f.DefValue = "0" // pflag leaves the zero out of the help of its own durations only
	}
}
