package editing

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/internal/task/rewrite"
)

// IsMisarranged tells a wrong order or number of arguments from a wrong value. It reports whether the arguments of a checked
// verb are invalid, but would be valid in reverse order, or if those after the selector were one word.
func (o *VerbOptions) IsMisarranged(verb string, args []string) bool {
	if len(args) < 2 || o.canParse(verb, args) {
		return false
	}

	reversed := slices.Clone(args)
	slices.Reverse(reversed)
	if o.canParse(verb, reversed) {
		return true
	}

	selectors := selectorArgs(verb, args)
	return slices.ContainsFunc([]string{",", ":", "="}, func(separator string) bool {
		joined := strings.Join(args[len(selectors):], separator)
		return o.canParse(verb, append(slices.Clip(selectors), joined))
	})
}

// canParse judges the arguments of a verb as far as that is possible without its files.
func (o *VerbOptions) canParse(verb string, args []string) bool {
	var err error
	switch verb {
	case "replace", "sync": // only the files show what their arguments mean
	case "add":
		_, err = parseHosts(args, nil)
	case "shift":
		_, err = rewrite.ParseShare(args[1])
	case "set", "set-weight", "set-health":
		_, err = parseSet(args[0], fieldArgs(verb, args), o.fieldOwner(verb), nil)
	default:
		_, err = parseVerb(o, verb, args)
	}
	return err == nil
}
