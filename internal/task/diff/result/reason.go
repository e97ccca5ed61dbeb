package result

import (
	"cmp"
	"strings"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/traffic/diff"
)

// Level is how serious a reason is. The verdict on a change is the highest level among its reasons.
type Level string

// The levels, from lowest to highest.
const (
	Pass   Level = "pass"
	Review Level = "review" // the change could matter, and edsctl cannot judge it
	Fail   Level = "fail"   // the change is known to do harm
)

// Reason is why a change does not simply pass the gate.
type Reason struct {
	Level    Level  `json:"level"`
	Blocking bool   `json:"blocking"` // the mode of the gate stops the change for it, or for a related reason
	Kind     string `json:"kind"`
	Subject  string `json:"subject"`
	Message  string `json:"message"`
	Check    string `json:"check,omitempty"` // what a reviewer should make sure of
	Accept   string `json:"accept"`          // the argument of --accept that approves it
	File     string `json:"file,omitempty"`
	Line     int    `json:"line,omitempty"`
	InOld    bool   `json:"in_old,omitempty"`
	// Environments are those of the settings in which it holds.
	Environments []string `json:"environments,omitempty"`
	// Change is set if the reason is that the effect of this change is not computed.
	Change *diff.Change `json:"change,omitempty"`
	// Load is set if the reason is, or includes, the load of a host.
	Load *HostLoad `json:"load,omitempty"`
	// Related are further reasons that the same edit causes. Accept approves them too.
	Related []Reason `json:"related,omitempty"`
	Display Display  `json:"-"`

	Alias  string  `json:"-"` // for a Subject with an index, a name that stays the same when its neighbours change
	Edit   Edit    `json:"-"` // equal for the reasons of one edit
	Figure float64 `json:"-"` // the share that fails or moves, or the load factor
	// Assignment names the only edited assignment of a route that came with its folder. That name approves the reason too.
	Assignment string `json:"-"`
	FromRule   bool   `json:"-"` // it is a finding of validate
	// Places can follow the subject of an approval: its only environment, and its file. Accept may end in one of them.
	Places []string `json:"-"`
	// WideAccept is Accept without its place, or "" if it has none.
	WideAccept string `json:"-"`
}

// NewReason returns a reason to fail.
func NewReason(kind, subject string, at diff.Change, message string) Reason {
	kind = ShellWord(strings.NewReplacer(" ", ".", ":", "_").Replace(kind))
	subject = ShellWord(subject)
	return Reason{
		Level: Fail, Kind: kind, Subject: subject, Message: message, Accept: kind + ":" + subject,
		File: at.File, Line: at.Line, InOld: at.InOld,
	}
}

// ForReview lowers a reason to a review. check completes the words "check that".
func (r Reason) ForReview(check string) Reason {
	r.Level = Review
	r.Check = check
	return r
}

// CausedBy makes a reason part of an edit.
func (r Reason) CausedBy(cause Edit) Reason {
	r.Edit = cause
	return r
}

// WithFigure sets the figure by which equal reasons are ranked.
func (r Reason) WithFigure(figure float64) Reason {
	r.Figure = figure
	return r
}

// WithAlias makes the alias the subject of the approval. The indexed name still approves the reason.
func (r Reason) WithAlias(alias string) Reason {
	r.Alias = ShellWord(alias)
	kind, _, _ := strings.Cut(r.Accept, ":")
	r.Accept = kind + ":" + r.Alias
	return r
}

var (
	needsQuoting    = lazy.Regexp(`[^\pL\pN_./:@+-]`)
	plainSeparators = strings.NewReplacer(" > ", "/", "[", ".", "]", "")
)

// ShellWord returns a name in a form that needs no quoting in a shell or in YAML.
func ShellWord(name string) string {
	return needsQuoting().ReplaceAllString(plainSeparators.Replace(name), "_")
}

// Group is equal for the reasons that one edit causes, and otherwise for those with one approval.
func (r Reason) Group() Edit { return cmp.Or(r.Edit, NewEdit(EditOther, nil, r.Accept+" "+r.File)) }

// WithPlaceholderAlias names the placeholder in an approval that has a sample, which the user never sees. restorer may be nil.
func (r Reason) WithPlaceholderAlias(restorer *strings.Replacer) Reason {
	_, subject, _ := strings.Cut(r.Accept, ":")
	if restorer == nil || restorer.Replace(subject) == subject {
		return r
	}
	return r.WithAlias(restorer.Replace(subject))
}

// InCluster names the cluster in the message of a reason. Its approval keeps the name of the assignment.
func (r Reason) InCluster(name string) Reason {
	before, after, hasSubject := strings.Cut(r.Message, TheSubject)
	if hasSubject {
		before += TheSubject
	}
	r.Message = before + clusterSuffix(name) + after
	return r
}

// WithRelated returns the reasons and, after each, those that are folded under it.
func WithRelated(reasons []Reason) (all []Reason) {
	for _, r := range reasons {
		all = append(append(all, r), r.Related...)
	}
	return all
}

// IsFailure reports whether a reason that no policy has judged yet is a failure. A route has a reason for its load, however low
// that is, which does not count.
func (r Reason) IsFailure() bool { return r.Level == Fail && !r.IsRoutedLoad() }

// IsAboutField reports whether a reason is a change of a field, or of one inside it, whose effect is not computed.
func (r Reason) IsAboutField(name string) bool {
	return r.Change != nil && strings.Contains("."+r.Kind+".", "."+name+".")
}

// IsRoutedLoad reports whether a reason is about the load of the hosts behind a route or an aggregate cluster.
func (r Reason) IsRoutedLoad() bool { return r.Load != nil && r.Load.IsRouted }
