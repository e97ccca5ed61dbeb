package editing

import (
	"errors"
	"fmt"
	"math/big"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/task/edit/author"
	"github.com/edsctl/edsctl/internal/task/edit/rewrite"
	"github.com/edsctl/edsctl/pkg/selector"
)

// Verb is one verb of edit.
type Verb struct {
	Name, Args, Help string
	n                int // of arguments; -n: n or more
	// parse is nil for a verb that needs more than the assignment; see Request.planner.
	parse func(o *VerbOptions, args []string) (author.Verb, error)
}

func (v Verb) check(args []string) error {
	if len(args) == v.n || v.n < 0 && len(args) >= -v.n {
		return nil
	}
	return hint.Errorf("wrong number of arguments; expected %s %s", v.Name, v.Args)
}

// Verbs are the verbs in the order of the help.
func Verbs() []Verb {
	return []Verb{
		{"add", "HOST[:PORT][,weight=W,zone=Z,priority=P,...]...", "add endpoints, with the settings that the other endpoints share", -1, nil},
		{"remove", "SELECTOR...", "remove endpoints", -1, withSelectors(func(o *VerbOptions, s selector.Selector) author.Verb { return author.Remove(s, o.prune) })},
		{"replace", "OLD NEW", "give a new address the port, locality, weight and labels of an old one", 2, nil},
		{"sync", "LIST", "add and remove endpoints to match a list of hosts", 1, nil},
		{"set", "SELECTOR FIELD=VALUE|none...", "set any field of endpoints, or of their localities with --locality", -2, nil},
		{"set-weight", "SELECTOR WEIGHT|none", "set endpoint weights, or locality weights with --locality", 2, nil},
		{"scale-weights", "SELECTOR FACTOR", "multiply weights by a factor such as 2, 0.5, 150% or 2/3", 2, parseScaleWeights},
		{"shift", "SELECTOR PERCENT", "find weights that give endpoints, or cluster=NAME of a route, this share", 2, nil},
		{"set-health", "SELECTOR STATUS|none", "set health_status", 2, nil},
		{"drain", "SELECTOR...", "set health_status to DRAINING", -1, withSelectors(func(_ *VerbOptions, s selector.Selector) author.Verb { return rewrite.Drain(s) })},
		{"undrain", "SELECTOR...", "remove health_status where it is DRAINING", -1, withSelectors(func(_ *VerbOptions, s selector.Selector) author.Verb { return author.Undrain(s) })},
		{"move", "SELECTOR PLACE", "move endpoints to another priority or locality", 2, parseMove},
		{"set-drop", "CATEGORY=PERCENT|none...", "change drop_overloads", -1, parseSetDrop},
		{"set-policy", "FIELD=VALUE|none...", "change a field of the policy", -1, parseSetPolicy},
		{"rename", "NAME", "change cluster_name", 1, func(_ *VerbOptions, args []string) (author.Verb, error) { return author.Rename(args[0]), nil }},
	}
}

// FindVerb returns the verb with a name.
func FindVerb(name string) (Verb, bool) {
	for _, v := range Verbs() {
		if v.Name == name {
			return v, true
		}
	}
	return Verb{}, false
}

// IsVerb reports whether a word is the name of a verb.
func IsVerb(word string) bool {
	_, ok := FindVerb(word)
	return ok
}

// ErrUnknownVerb is the error for a word that is not the name of a verb.
var ErrUnknownVerb = errors.New("unknown verb")

// CheckVerb fails unless the words, of which there is at least one, are a verb and the right number of arguments.
func CheckVerb(words []string) error {
	for _, word := range words {
		if err := author.CheckText(word); err != nil {
			return err
		}
	}

	var names []string
	for _, v := range Verbs() {
		if v.Name == words[0] {
			return v.check(words[1:])
		}
		names = append(names, v.Name)
	}

	err := fmt.Errorf("%w %q: must be one of %s", ErrUnknownVerb, words[0], strings.Join(names, ", "))
	return hint.With(err, suggestVerb(words[0], names)...)
}

// suggestVerb returns the hint for a word that is not one of the verbs.
func suggestVerb(word string, verbs []string) []string {
	switch {
	case slices.Contains(verbs, "set-"+word):
		return flagset.SuggestAny("", []string{"set-" + word})
	case word == "delete" || word == "rm":
		return flagset.SuggestAny("", []string{"remove"})
	case word == "set-priority":
		return []string{"to change a priority, use move SELECTOR priority=N"}
	}
	return flagset.DidYouMean(word, verbs, "")
}

// parseVerb makes the edit of a command line.
func parseVerb(o *VerbOptions, name string, args []string) (author.Verb, error) {
	for _, v := range Verbs() {
		if v.Name == name {
			return v.parse(o, args)
		}
	}
	return author.Verb{}, ErrUnknownVerb // checked with the arguments
}

// selectorArgs returns those arguments of a verb that are selectors.
func selectorArgs(name string, args []string) []string {
	for _, v := range Verbs() {
		switch {
		case v.Name != name:
		case v.Args == "SELECTOR...":
			return args
		case strings.HasPrefix(v.Args, "SELECTOR "):
			return args[:1]
		}
	}
	return nil
}

func withSelectors(verb func(*VerbOptions, selector.Selector) author.Verb) func(*VerbOptions, []string) (author.Verb, error) {
	return func(o *VerbOptions, args []string) (author.Verb, error) {
		selectors, err := parseSelectors(args)
		if err != nil {
			return author.Verb{}, err
		}
		return selectors.Verb(func(s selector.Selector) author.Verb { return verb(o, s) }), nil
	}
}

func parseScaleWeights(o *VerbOptions, args []string) (author.Verb, error) {
	s, err := selector.Parse(args[0])
	if err != nil {
		return author.Verb{}, err
	}
	if strings.HasPrefix(args[1], "+") {
		return author.Verb{}, hint.Errorf("factor %q must not have a plus sign; to raise weights by a tenth, for example, give 110%%", args[1])
	}

	number, percent := strings.CutSuffix(args[1], "%")
	factor, ok := new(big.Rat).SetString(number)
	if !ok || factor.Sign() <= 0 || len(number) > 40 || strings.ContainsAny(number, "eEpPxX") {
		return author.Verb{}, fmt.Errorf("factor %q must be a positive number such as 2, 0.5, 150%% or 2/3", args[1])
	}
	if percent {
		factor.Quo(factor, big.NewRat(100, 1))
	}
	return author.ScaleWeights(s, factor, o.locality), nil
}

func parseMove(o *VerbOptions, args []string) (author.Verb, error) {
	s, err := selector.Parse(args[0])
	if err != nil {
		return author.Verb{}, err
	}
	to, err := author.ParsePlace(args[1])
	if err != nil {
		return author.Verb{}, err
	}
	return author.Move(s, to, o.prune), nil
}

func parseSetDrop(_ *VerbOptions, args []string) (author.Verb, error) {
	var settings []author.DropSetting
	for i := 0; i < len(args); i++ {
		arg := args[i]
		if i+1 < len(args) && !strings.Contains(arg+args[i+1], "=") { // CATEGORY PERCENT
			i++
			arg += "=" + args[i]
		}
		s, err := author.ParseDrop(arg)
		if err != nil {
			return author.Verb{}, err
		}
		settings = append(settings, s)
	}
	return author.SetDrop(settings), nil
}

func parseSetPolicy(_ *VerbOptions, args []string) (author.Verb, error) {
	var settings []author.PolicySetting
	for _, arg := range args {
		s, err := author.ParsePolicySetting(arg)
		if err != nil {
			return author.Verb{}, err
		}
		settings = append(settings, s)
	}
	return author.SetPolicy(settings), nil
}

func parseSelectors(args []string) (rewrite.Selectors, error) {
	var all rewrite.Selectors
	for _, arg := range args {
		s, err := selector.Parse(arg)
		if err != nil {
			return nil, err
		}
		all = append(all, s)
	}
	return all, nil
}
