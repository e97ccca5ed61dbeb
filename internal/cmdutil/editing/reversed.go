package editing

import (
	"slices"

	"github.com/edsctl/edsctl/internal/task/edit/solver"
)

// IsReversed reports whether the arguments of a checked verb are invalid, but would be valid in reverse order.
func (o *VerbOptions) IsReversed(verb string, args []string) bool {
	reversed := slices.Clone(args)
	slices.Reverse(reversed)
	return !o.canParse(verb, args) && o.canParse(verb, reversed)
}

// canParse judges the arguments of a verb as far as that is possible without its files.
func (o *VerbOptions) canParse(verb string, args []string) bool {
	var err error
	switch verb {
	case "add", "replace", "sync": // their arguments are all of one kind
	case "shift":
		_, err = solver.ParseShare(args[1])
	case "set", "set-weight", "set-health":
		_, err = parseSet(args[0], fieldArgs(verb, args), o.fieldOwner(verb), nil)
	default:
		_, err = parseVerb(o, verb, args)
	}
	return err == nil
}
