package cli

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/document"
	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/base/hint"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/read/k8s"
	"github.com/edsctl/edsctl/pkg/internal/task/rewrite"
)

// This file has the warnings about an edit that reaches fewer files, or more proxies, than the user may expect.

// unreadWarnings names the referenced files that could not be read, and may hold endpoints that the edit is meant for.
func unreadWarnings(unread []workspace.Loaded) (warnings diag.Notes) {
	for _, l := range unread {
		err := unreadError(l)
		cause := strings.Join(append([]string{err.Error()}, hint.Of(err)...), "; ")
		warnings = append(warnings, diag.Notef("file-not-edited", "skipped a referenced file: %s", cause))
	}
	return grouping.Distinct(warnings)
}

// leftAloneWarnings names the files in which the edit matches, but for which its paths do not stand.
func (s *editScope) leftAloneWarnings(leftAlone []workspace.Loaded, selectors rewrite.Selectors) (warnings diag.Notes) {
	const text = "did not change %s, because %v; to edit it, name it before the verb"
	for _, l := range leftAlone {
		if l.Absent || selectors.AnyMatches(l.Resource) {
			warnings = append(warnings, diag.Notef("file-left-alone", text, l.File, s.ws.CheckIncluded(l, s.paths)))
		}
	}
	return grouping.Distinct(warnings)
}

// explainLeftOut adds the warnings about files that were left out to an error, because the edit may be meant for one of them.
// A refusal of the result needs no such explanation.
func explainLeftOut(err error, warnings diag.Notes) error {
	if err == nil || len(warnings) == 0 || exitCodeOf(err) == exitFindings {
		return err
	}

	hints := warnings.Format(nil)
	if more := len(hints) - phrase.Many; more > 0 {
		hints = append(hints[:phrase.Many], "the edit also left out "+escape.Count(more, "other file"))
	}
	return hint.With(err, append(hints, hint.Of(err)...)...)
}

// findOtherBootstraps records, for each file that was reached through a bootstrap, the unnamed ones that load it too.
func (s *editScope) findOtherBootstraps(ctx context.Context, files editedFiles) {
	isInput := pathSet(s.inputs)
	followed := slices.DeleteFunc(slices.Clone(files), func(t *editedFile) bool { return isInput[workspace.AbsPath(t.Name)] })
	if len(followed) == 0 {
		return
	}

	names := grouping.Map(followed, func(t *editedFile) string { return t.Name })
	inputs := grouping.Map(s.inputs, func(in *input.File) string { return in.Name })
	users := s.ws.OtherBootstraps(ctx, names, inputs)
	for _, t := range followed {
		t.otherBootstraps = users[t.Name]
	}
}

// otherProxyWarnings says that a change also reaches proxies that the command line does not name.
func (o *editOptions) otherProxyWarnings(e *plannedEdit) (warnings diag.Notes) {
	t := e.file
	if len(t.otherBootstraps) > 0 {
		warnings.Add(diag.Notef("file-shared", "%s is also loaded by %s, so the edit applies there too", t.Name, someNames(t.otherBootstraps)))
	}
	if o.name == "" {
		return warnings
	}

	if namespaces := changedNamespaces(t.Docs, e.File.Docs); len(namespaces) > 1 {
		warnings.Add(diag.Notef("several-namespaces", "--name %s changes ConfigMaps in several namespaces: %s", o.name, someNames(namespaces)))
	}
	return warnings
}

// changedNamespaces returns the namespaces of the Kubernetes objects that an edit has changed. No edit reorders them.
func changedNamespaces(before, after []*document.Document) (namespaces []string) {
	was, now := k8s.Objects(before...), k8s.Objects(after...)
	for i := range min(len(was), len(now)) {
		if was[i].Kind != "" && len(k8s.Compare(was[i].Node, now[i].Node)) > 0 {
			namespaces = append(namespaces, cmp.Or(was[i].Namespace, "default"))
		}
	}
	return grouping.Distinct(namespaces)
}
