package flagset

import (
	"errors"
	"fmt"
	"go/version"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
)

// noEnvAnnotation marks flags that have no EDSCTL_ variable and cannot stand in a configuration file.
const noEnvAnnotation = "edsctl_no_env"

// NoEnv takes flags out of the variables and the configuration files: those that make a command write.
func NoEnv(flags *pflag.FlagSet, names ...string) { annotate(flags, noEnvAnnotation, names) }

func annotate(flags *pflag.FlagSet, annotation string, names []string) {
	for _, name := range names {
		f := flags.Lookup(name)
		if f.Annotations == nil {
			f.Annotations = map[string][]string{}
		}
		f.Annotations[annotation] = []string{"true"}
	}
}

// noProjectAnnotation marks flags that a project's file cannot set.
const noProjectAnnotation = "edsctl_no_project"

// NoProject takes flags out of the project's file: it comes with somebody's repository, so it does not decide which
// servers are talked to, how, and with whose credentials.
func NoProject(flags *pflag.FlagSet, names ...string) { annotate(flags, noProjectAnnotation, names) }

func hasProject(f *pflag.Flag) bool { return f.Annotations[noProjectAnnotation] == nil }

func hasEnv(f *pflag.Flag) bool { return f.Name != "help" && f.Annotations[noEnvAnnotation] == nil }

// EnvName is the variable of a flag: "cluster-origin" is EDSCTL_CLUSTER_ORIGIN.
func EnvName(flag string) string {
	return "EDSCTL_" + strings.ToUpper(strings.ReplaceAll(flag, "-", "_"))
}

// enum is the value of a flag that takes one of a list of words.
type enum struct {
	value   *string
	allowed []string
}

func (e enum) String() string { return *e.value }
func (e enum) Type() string   { return "WORD" }

func (e enum) Set(s string) error {
	word, err := OneOf(s, e.allowed)
	if err == nil {
		*e.value = word
	}
	return err
}

// OneOf returns the allowed value that a word stands for.
func OneOf(word string, allowed []string) (string, error) {
	if i := slices.IndexFunc(allowed, func(a string) bool { return NormalizeWord(a) == NormalizeWord(word) }); i >= 0 {
		return allowed[i], nil
	}
	return "", hint.With(errors.New("must be one of "+strings.Join(allowed, ", ")), suggestValue(word, allowed)...)
}

// suggestValue returns the hint for a word that is not allowed. Releases are near each other by number, not by spelling.
func suggestValue(word string, allowed []string) []string {
	if !releaseNumber().MatchString(word) || !slices.ContainsFunc(allowed, releaseNumber().MatchString) {
		return DidYouMean(word, allowed, "")
	}

	oldest := slices.MinFunc(allowed, compareReleases)
	if compareReleases(word, oldest) < 0 {
		return []string{"use " + oldest + ", the oldest version that edsctl models"}
	}
	return []string{"use " + slices.MaxFunc(allowed, compareReleases) + ", the newest version that edsctl models"}
}

// compareReleases orders releases of Envoy, which are numbered like those of Go.
func compareReleases(a, b string) int {
	return version.Compare("go"+NormalizeWord(a), "go"+NormalizeWord(b))
}

var releaseNumber = lazy.Regexp(`^v?(\d+\.\d+)(\.\d+)?$`)

// NormalizeWord maps equivalent spellings to one: RING_HASH and ring-hash, table and text, v1.39.2 and 1.39.
func NormalizeWord(word string) string {
	if word = strings.ReplaceAll(strings.ToLower(word), "_", "-"); word == "table" {
		return "text"
	}
	return releaseNumber().ReplaceAllString(word, "$1")
}

// AliasFormatFlag makes --format another name for the flag that chooses a command's output format.
func AliasFormatFlag(cmd *cobra.Command) {
	for _, target := range []string{"to-format", "output"} {
		if cmd.Flags().Lookup(target) != nil {
			cmd.Flags().SetNormalizeFunc(func(_ *pflag.FlagSet, name string) pflag.NormalizedName {
				if name == "format" {
					name = target
				}
				return pflag.NormalizedName(name)
			})
			return
		}
	}
}

// EnumVar declares a flag that takes one of a list of words, names them in the help and completes them. An empty
// default means that the flag has none.
func EnumVar(cmd *cobra.Command, value *string, name, byDefault string, allowed []string, help string) {
	*value = byDefault
	cmd.Flags().Var(enum{value, allowed}, name, "")
	DeclareValues(cmd, name, allowed)
	DescribeEnum(cmd, name, help)
}

// DescribeEnum sets the help of a flag that EnumVar declared, and appends the flag's values.
func DescribeEnum(cmd *cobra.Command, name, help string) {
	f := cmd.Flags().Lookup(name)
	f.Usage = help + ": " + strings.Join(f.Annotations[ValuesAnnotation], ", ")
}

// ValuesAnnotation lists the values that a flag accepts.
const ValuesAnnotation = "edsctl_values"

// DeclareValues records the values of a new flag, for its help and its completion.
func DeclareValues(cmd *cobra.Command, name string, allowed []string) {
	cmd.Flag(name).Annotations = map[string][]string{ValuesAnnotation: allowed}
}

// Completions turns a list of words into completions.
func Completions(list []string) []cobra.Completion {
	out := make([]cobra.Completion, len(list))
	copy(out, list)
	return out
}

// Offer is what a shell offers for a flag without a fixed list of values.
type Offer string

// The offers.
const (
	AssignmentNames Offer = "edsctl_offers_names"
	RuleLevels      Offer = "edsctl_offers_rule_levels"
)

// CompleteFlag records the completion of a flag that exists.
func CompleteFlag(cmd *cobra.Command, name string, offer Offer) {
	if err := cmd.Flags().SetAnnotation(name, string(offer), nil); err != nil {
		panic(err) // a mistake in the command that every start shows
	}
}

// Offers reports whether CompleteFlag has recorded an offer for a flag.
func Offers(f *pflag.Flag, offer Offer) bool {
	_, ok := f.Annotations[string(offer)]
	return ok
}

// List is the value of a repeatable flag whose items are parsed by a function. A list from a variable or a
// configuration file replaces the default as a whole.
type List[T any] struct {
	Items *[]T
	Parse func(string) (T, error)
	// Expand spells out a short form, so that reports name an item in one way. It may be nil.
	Expand func(string) string
	Texts  []string
	Kind   string
}

func (l *List[T]) String() string     { return strings.Join(l.Texts, ",") }
func (l *List[T]) Type() string       { return l.Kind }
func (l *List[T]) GetSlice() []string { return l.Texts }
func (l *List[T]) Set(s string) error { return l.Append(s) }

func (l *List[T]) Append(s string) error {
	if l.Expand != nil {
		s = l.Expand(s)
	}
	item, err := l.Parse(s)
	if err != nil {
		return err
	}
	*l.Items = append(*l.Items, item)
	l.Texts = append(l.Texts, s)
	return nil
}

func (l *List[T]) Replace(texts []string) error {
	*l.Items, l.Texts = nil, nil
	for _, s := range texts {
		if err := l.Append(s); err != nil {
			return err
		}
	}
	return nil
}

// ListVar declares a repeatable flag; kind describes one item in the help ("ID=LEVEL").
func ListVar[T any](flags *pflag.FlagSet, items *[]T, name, kind, help string, parse func(string) (T, error)) {
	flags.Var(&List[T]{Items: items, Parse: parse, Kind: kind}, name, help)
}

// SplitPair splits "key=value" and says what was expected otherwise.
func SplitPair(s, form string) (key, value string, err error) {
	key, value, ok := strings.Cut(s, "=")
	if !ok || key == "" || value == "" {
		return "", "", fmt.Errorf("must have the form %s", form)
	}
	return key, value, nil
}

func AddColorFlag(root *cobra.Command) {
	value := console.ColorAuto
	modes := []string{console.ColorAuto, console.ColorAlways, console.ColorNever}
	root.PersistentFlags().Var(enum{&value, modes}, "color", "when to colour the output: auto, always, never")
	DeclareValues(root, "color", modes)
}

// FlagValueError says that a value does not fit the flag (or the variable) called name.
func FlagValueError(name, value string, why error) error {
	var number *strconv.NumError
	switch {
	case errors.Is(why, strconv.ErrSyntax):
		why = errors.New("not a valid value")
	case errors.As(why, &number):
		why = number.Err
	}
	err := fmt.Errorf("%s: value %q: %w", name, value, why)
	if errors.Is(why, ErrHeaderForm) { // it may be a secret
		err = fmt.Errorf("%s: %w", name, why)
	}
	return exit.UsageError(err)
}

// ErrHeaderForm is about a value that is not printed.
var ErrHeaderForm = errors.New("must have the form 'name: value'")
