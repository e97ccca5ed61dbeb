package cli

import (
	"errors"
	"math"
	"strconv"
)

// loadFlag is a limit on the load factor of hosts.
type loadFlag struct {
	text   string
	factor float64
	set    bool
}

func (f *loadFlag) String() string { return f.text }
func (f *loadFlag) Type() string   { return "FACTOR" }

func (f *loadFlag) Set(text string) error {
	factor, err := strconv.ParseFloat(text, 64)
	isFinite := !math.IsNaN(factor) && !math.IsInf(factor, 0)
	if err != nil || !isFinite || factor < 1 {
		return errors.New("must be a number of at least 1, such as 2 or 1.5")
	}
	*f = loadFlag{text, factor, true}
	return nil
}
