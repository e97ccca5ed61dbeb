package editing

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"runtime"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/edsctl/edsctl/internal/base/cmdline"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/check/lint"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/cmdutil/whatif"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Preview is a verb with its arguments and flags, which another command applies in memory.
type Preview struct {
	Verb    []string
	holder  *cobra.Command // declares the flags
	options VerbOptions
}

// IsVerbFlag reports whether a flag belongs among the words of a Preview.
func IsVerbFlag(name string) bool {
	return slices.Contains(syncFlags, name) || slices.Contains([]string{"name", "all", "locality", "prune", "allow-invalid"}, name)
}

// ParsePreview reads and checks the words of an edit of some paths. name applies unless they have --name or --all.
func ParsePreview(ctx context.Context, env *console.Process, text, name string, paths []string) (*Preview, error) {
	p := &Preview{holder: &cobra.Command{Use: "edit"}}
	p.holder.SetContext(ctx)
	p.options.Bind(p.holder)
	flags := p.holder.Flags()

	var err error
	if p.Verb, err = parseWords(flags, text); err != nil {
		return nil, err
	}
	choosesItself := flags.Changed("name") || flags.Changed("all")
	if err := flagset.FillFlags(p.holder, env); err != nil {
		return nil, err
	}
	if !choosesItself && name != "" {
		p.options.name, p.options.all = name, false
	}

	BindClient(p.holder, &whatif.Flags{}) // the verbs look these up, but the words cannot set them
	return p, p.options.Check(flags, paths, p.Verb)
}

// parseWords sets the flags in a text, and returns its verb and arguments.
func parseWords(flags *pflag.FlagSet, text string) ([]string, error) {
	words, err := cmdline.Split(text, runtime.GOOS)
	if err != nil {
		return nil, errors.New("close each quote, and put quotes around a word that contains any of | & ; < > ( )")
	}
	flags.SetOutput(io.Discard)
	if err := flags.Parse(words); err != nil {
		return nil, hint.With(err, "an edit may include --name, --all, --locality, --prune, --allow-invalid and the flags of sync")
	}

	verb := flags.Args()
	if len(verb) == 0 {
		return nil, hint.With(errors.New("no verb given"), "run 'edsctl edit --help' for the verbs")
	}
	if verb[0] == "rename" {
		return nil, errors.New("rename cannot be previewed")
	}
	if len(words) == 1 && IsVerb(verb[0]) {
		return nil, hint.With(CheckVerb(verb), "put the verb and its arguments in quotes: "+PreviewUsage(verb[0]))
	}
	return verb, CheckVerb(verb)
}

// PreviewUsage returns the flag that previews a verb, or "" if the word is not such a verb.
func PreviewUsage(word string) string {
	for _, v := range Verbs() {
		if v.Name == word && word != "rename" {
			return "--edit '" + v.Name + " " + v.Args + "'"
		}
	}
	return ""
}

// RoutedCluster returns the cluster whose weight in a route the edit changes, if it does that.
func (p *Preview) RoutedCluster() (name string, changesRoute bool) { return weightedCluster(p.Verb) }

// Previewed is what an edit would leave.
type Previewed struct {
	Contents map[string][]byte // of the changed files, by name
	Changed  []string          // the assignments, or the cluster of a route
	Notes    diag.Notes
	Warnings Warnings // of the changed files, from this edit and the earlier ones
}

// Apply runs the edit without saving it. The request needs no command, flags or scope. earlier has the warnings of
// the edits before it, which it may resolve.
func (p *Preview) Apply(ctx context.Context, r Request, ws *workspace.Workspace, paths []string, earlier Warnings) (*Previewed, error) {
	scope, err := FindScope(ctx, ws, paths)
	if err != nil {
		return nil, err
	}
	scope.IsPreview = true
	r.Cmd, r.Flags, r.Scope, r.DryRun = p.holder, &p.options, scope, true

	out := &Previewed{Contents: map[string][]byte{}, Warnings: Warnings{}}
	err = r.Run(ctx, p.Verb, func(edits []*Planned) error {
		for _, e := range edits {
			warnings, err := r.reviewPreview(e)
			if err := cmp.Or(err, e.Shortfall); err != nil {
				return err
			}
			out.Notes = append(out.Notes, previewNotes(e)...)
			if !e.IsEmpty() {
				out.Contents[e.Target.Name] = e.Data
				out.Warnings[e.Target.Name] = append(e.Target.Remaining(earlier[e.Target.Name], e.File), warnings...)
				out.Changed = append(out.Changed, p.changedBy(e)...)
			}
		}
		return nil
	})
	return out, err
}

// reviewPreview returns the new warnings of an edit. It fails only for errors, because an outage is what a preview is meant to show.
func (r *Request) reviewPreview(e *Planned) ([]diag.Finding, error) {
	if e.IsEmpty() {
		return nil, nil
	}

	t := e.Target
	verdict := t.Review(e.File, r.Flags.tolerance())
	if verdict.Refusal == nil {
		return verdict.Warnings, nil
	}
	t.PrintFindings(t.Env.Stderr, verdict.Errors, e.Data)
	err := fmt.Errorf("%s: %s because %s", t.Name, r.Scope.Refused(), verdict.Refusal.Reason)
	return nil, exit.WithCode(exit.Findings, hint.With(err, editAdvice(verdict)...))
}

func (p *Preview) changedBy(e *Planned) (names []string) {
	if cluster, changesRoute := p.RoutedCluster(); changesRoute {
		return []string{cluster}
	}
	for _, c := range e.Changes {
		names = append(names, c.Name)
	}
	return names
}

// previewNotes says what the shares cannot show: the edit's warnings, its later steps, and what a running Envoy does not apply.
func previewNotes(e *Planned) (notes diag.Notes) {
	for _, remark := range e.remarks {
		if remark.IsWarning || remark.Code == "next-run" {
			notes.Add(remark.Note)
		}
	}
	if e.IsEmpty() {
		return notes
	}

	for _, u := range e.Target.Unapplied(e.File) {
		if u.Rule != lint.DropAloneRule { // a later edit or a what-if may change an endpoint too
			notes = append(notes, diag.Notef(u.Rule, "in a running Envoy, %s", u.Message))
		}
	}
	return notes
}
