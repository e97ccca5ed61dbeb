package flagset

import (
	"errors"
	"math"
	"strconv"
)

// LoadFlag is a limit on the load factor of hosts.
type LoadFlag struct {
	text   string
	Factor float64
	IsSet  bool
}

func (f *LoadFlag) String() string { return f.text }
func (f *LoadFlag) Type() string   { return "FACTOR" }

func (f *LoadFlag) Set(text string) error {
	factor, err := strconv.ParseFloat(text, 64)
	isFinite := !math.IsNaN(factor) && !math.IsInf(factor, 0)
	if err != nil || !isFinite || factor < 1 {
		return errors.New("must be a number of at least 1, such as 2 or 1.5")
	}
	*f = LoadFlag{text, factor, true}
	return nil
}
