// Package baseline records the findings that a repository has today, so that later runs report only new ones.
package baseline

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/text/plaintext"
	"github.com/edsctl/edsctl/pkg/diag"
)

const (
	kind          = "edsctl-baseline"
	formatVersion = "1"
)

var errNotBaseline = errors.New("not a baseline file")

// Baseline is the content of a baseline file.
type Baseline struct {
	Kind          string  `json:"kind"`
	FormatVersion string  `json:"format_version"`
	Findings      []Entry `json:"findings"`

	dir     string // absolute directory of the file
	anyFile bool   // the names of files are no part of the identity
	isExact bool   // an entry covers no finding of a higher severity
}

// Entry identifies one finding. It has no line and no message, so that it survives edits and new releases of edsctl.
type Entry struct {
	File     string `json:"file"` // relative to the baseline, with forward slashes
	Resource string `json:"resource,omitempty"`
	Rule     string `json:"rule"`
	Severity string `json:"severity"`
	Path     string `json:"path,omitempty"`
	// Subject distinguishes findings whose paths differ only in list indexes. An entry without one matches any subject.
	Subject string `json:"subject,omitempty"`
}

// New returns a baseline of findings, to be stored in the named file.
func New(name string, findings []diag.Finding, source Source) *Baseline {
	b := &Baseline{Kind: kind, FormatVersion: formatVersion, dir: absolute(filepath.Dir(name))}
	b.Findings = b.entries(findings, source)
	slices.SortFunc(b.Findings, func(x, y Entry) int {
		return cmp.Or(cmp.Compare(x.File, y.File), cmp.Compare(x.Resource, y.Resource), cmp.Compare(x.Rule, y.Rule),
			cmp.Compare(x.Path, y.Path), cmp.Compare(x.Severity, y.Severity), cmp.Compare(x.Subject, y.Subject))
	})
	return b
}

// Covered reports, for each finding in the new version of an input, whether a baseline of the old version would cover it. The
// files of the two versions may have different names. A warning that has become an error is not covered.
func Covered(before, after []diag.Finding, oldSource, newSource Source) []bool {
	b := &Baseline{anyFile: true, isExact: true}
	b.Findings = b.entries(before, oldSource)
	covered, _ := b.match(after, newSource)
	return covered
}

// Introduced returns the findings in the new version of an input that are not Covered.
func Introduced(before, after []diag.Finding, oldSource, newSource Source) []diag.Finding {
	return uncovered(after, Covered(before, after, oldSource, newSource))
}

// Identities returns, for each finding, a digest of what a baseline knows it by within its file. It stays the same when other
// items of a list come or go.
func Identities(findings []diag.Finding, source Source) []string {
	identities := make([]string, len(findings))
	for i, e := range (&Baseline{anyFile: true}).entries(findings, source) {
		e = e.withoutIndexes()
		identities[i] = digest(strings.Join([]string{e.Resource, e.Rule, e.Severity, e.Path, e.Subject}, "\x00"))
	}
	return identities
}

// IsBaseline reports whether data was written as a baseline, even if it has since been damaged by a merge conflict.
func IsBaseline(data []byte) bool { return bytes.Contains(plaintext.UTF8(data), []byte(`"`+kind+`"`)) }

// Parse reads the content of the named baseline file.
func Parse(name string, data []byte) (*Baseline, error) {
	if !IsBaseline(data) {
		return nil, errNotBaseline
	}
	data = plaintext.UTF8(data)
	line := func(offset int64) int { return 1 + bytes.Count(data[:min(int(offset), len(data))], []byte("\n")) }
	b := &Baseline{dir: absolute(filepath.Dir(name))}
	err := json.Unmarshal(data, b)
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		return nil, fmt.Errorf("line %d: %w", line(syntax.Offset), err)
	}
	if b.Kind != kind {
		return nil, errNotBaseline
	}
	if b.FormatVersion != formatVersion {
		return nil, fmt.Errorf("unsupported format_version %q: this edsctl reads %q", b.FormatVersion, formatVersion)
	}
	if mismatch, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		return nil, fmt.Errorf("line %d: unexpected %s in %q", line(mismatch.Offset), mismatch.Value, mismatch.Field)
	}
	if i := slices.IndexFunc(b.Findings, func(e Entry) bool { return e.File == "" || e.Rule == "" || e.Severity == "" }); i >= 0 {
		return nil, fmt.Errorf("findings[%d]: file, rule and severity are required", i)
	}
	return b, err
}

// Marshal returns the content of the baseline file.
func (b *Baseline) Marshal() ([]byte, error) {
	data, err := json.MarshalIndent(b, "", "  ")
	return append(data, '\n'), err
}

var listIndex = lazy.Regexp(`\[\d+\]`)

func (e Entry) withoutIndexes() Entry {
	e.Path = listIndex().ReplaceAllString(e.Path, "[]")
	return e
}

// Filter returns the findings that the baseline does not cover, and the number of unused entries about the checked files.
func (b *Baseline) Filter(findings []diag.Finding, source Source, checked []string) (fresh []diag.Finding, unused int) {
	covered, remaining := b.match(findings, source)
	wasChecked := map[string]bool{}
	for _, name := range checked {
		wasChecked[b.relative(name)] = true
	}
	for e, n := range remaining {
		if wasChecked[e.File] {
			unused += n
		}
	}
	return uncovered(findings, covered), unused
}

// match reports which findings the baseline covers, and counts the entries that remain. Each entry covers one finding: at
// the same path if there is one, otherwise at another position of the same lists.
func (b *Baseline) match(findings []diag.Finding, source Source) (covered []bool, remaining map[Entry]int) {
	exact := map[Entry]int{}
	for _, e := range b.Findings {
		exact[e]++
	}
	entries := b.entries(findings, source)
	covered = make([]bool, len(findings))
	for i, e := range entries {
		covered[i] = b.take(exact, e, &findings[i])
	}
	remaining = map[Entry]int{}
	for e, n := range exact {
		remaining[e.withoutIndexes()] += n
	}
	for i, e := range entries {
		covered[i] = covered[i] || b.take(remaining, e.withoutIndexes(), &findings[i])
	}
	return covered, remaining
}

func uncovered(findings []diag.Finding, covered []bool) (fresh []diag.Finding) {
	for i, f := range findings {
		if !covered[i] {
			fresh = append(fresh, f)
		}
	}
	return fresh
}

// take uses up an entry that covers the finding f, whose own entry is e.
func (b *Baseline) take(counts map[Entry]int, e Entry, f *diag.Finding) bool {
	for _, severity := range b.severitiesFor(f) {
		for _, subject := range []string{e.Subject, ""} {
			candidate := e
			candidate.Severity, candidate.Subject = severity.String(), subject
			if counts[candidate] > 0 {
				counts[candidate]--
				return true
			}
		}
	}
	return false
}

// severitiesFor returns those of the entries that can cover a finding, its own first. An info does not cover an outage: it
// recorded what another client would do, and so must not hide the day on which the selected one fails.
func (b *Baseline) severitiesFor(f *diag.Finding) []diag.Severity {
	switch {
	case b.isExact && f.Severity == diag.Warning: // a repair, such as moving the routes away, turns an outage into a warning
		return []diag.Severity{diag.Warning, diag.Error}
	case b.isExact:
		return []diag.Severity{f.Severity}
	case f.FailsRequests:
		return []diag.Severity{f.Severity, diag.Error, diag.Warning}
	}
	return []diag.Severity{f.Severity, diag.Error, diag.Warning, diag.Info}
}

func (b *Baseline) entries(findings []diag.Finding, source Source) []Entry {
	subjects := subjects(findings, source)
	entries, file := make([]Entry, len(findings)), ""
	for i, f := range findings {
		if i == 0 || f.File != findings[i-1].File {
			file = b.relative(f.File)
		}
		entries[i] = Entry{File: file, Resource: f.Resource, Rule: f.Rule, Severity: f.Severity.String(), Path: f.Path.String(), Subject: subjects[i]}
	}
	return entries
}

// relative makes the name of a file independent of the working directory. Standard input and live sources keep their names.
func (b *Baseline) relative(name string) string {
	if b.anyFile {
		return ""
	}
	rel, err := filepath.Rel(b.dir, absolute(name))
	if err != nil || name == "<stdin>" || strings.Contains(name, "://") {
		return name
	}
	return filepath.ToSlash(rel)
}

func absolute(name string) string {
	if abs, err := filepath.Abs(name); err == nil {
		return abs
	}
	return name
}
