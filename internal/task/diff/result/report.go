package result

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/pairing"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Report is the outcome of a comparison. A test encodes it to look for secrets, so the fields that lead to the input or to other
// results are kept out of JSON.
type Report struct {
	// Results have the changes that can affect requests. An assignment without any has a result too.
	Results []*Result
	// Other has the changes that cannot.
	Other []*Result
	Notes diag.Notes // name what the sides lack

	ChangedFiles []FilePair        `json:"-"` // except configuration that has kept its text
	SetAside     []SharedError     // the errors that both versions have
	Warnings     []Warning         `json:"-"` // that have a reason
	LastLines    map[FileLine]int  `json:"-"` // where the changed values end, by their first line
	Restorer     *strings.Replacer `json:"-"` // turns samples back into placeholders; nil if there are none
	// RelatedUnread are the changed files that were not read, and whose change bears on Envoy.
	RelatedUnread []string
	// ReadFiles and UnreadFiles count the changed files.
	ReadFiles, UnreadFiles int
}

// All returns the results with and without an effect.
func (report *Report) All() []*Result { return slices.Concat(report.Results, report.Other) }

// ComparedNothing reports whether files changed, but none of them was read.
func (report *Report) ComparedNothing() bool {
	isCompared := func(_ *Result, c *diff.Change) bool { return c.Kind != KindFile || c.Field != ReasonUnrendered }
	return report.UnreadFiles > 0 && report.ReadFiles == 0 && !HasChange(report.All(), isCompared)
}

// CodeNotCompared is the code of the notes about what a comparison leaves out.
const CodeNotCompared = "not-compared"

// SharedError is an error that both versions have. The change is judged as if neither had it.
type SharedError struct {
	Rule    string `json:"rule"`
	Message string `json:"message"`
	File    string `json:"file"`
	Line    int    `json:"line,omitempty"`
	Advice  string `json:"-"`
}

// Warning is a finding of validate that the change introduces.
type Warning struct {
	diag.Finding
	About   *eds.Resource // its assignment or cluster, or nil
	Object  diag.Span     // of its Kubernetes object, if it has one
	Harmful bool          // it fails the gate
	Result  *Result       // of the edit that causes it
}

// IsLossRule reports whether the findings of a rule say that requests find no usable host.
func IsLossRule(rule string) bool {
	return slices.Contains([]string{
		"destination-without-hosts", "eds-no-endpoints", "file-eds-pb-garbage", "file-eds-wrong-shape", "load-balancer-endpoints-ignored",
		"locality-weight-missing", "no-usable-endpoint", "panic-ignores-health", "ring-hash-size-zero", "subset-locality-weights",
	}, rule)
}

// FilePair has the two versions of a file. One is nil if the file is added or removed.
type FilePair = pairing.Pair[workspace.File]

// FileNames returns the names of a file, which may be nil, and of those that it references.
func FileNames(f *workspace.File) []string {
	if f == nil {
		return nil
	}
	return append([]string{f.Name}, f.Followed...)
}

// FileLine is a line of the new side.
type FileLine struct {
	File string
	Line int
}

// LeftOutNotes name the proxies that may get changed hosts but were not linked with them, and say how to check them.
func (report *Report) LeftOutNotes() diag.Notes {
	var all []workspace.LeftOut
	for _, r := range report.Results {
		all = append(all, r.LeftOut...)
	}
	return workspace.LeftOutNotes(all)
}
