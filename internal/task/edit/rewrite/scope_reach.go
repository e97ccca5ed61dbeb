package rewrite

import (
	"cmp"
	"context"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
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

// chartWarnings names the charts with Envoy configuration, which may get the same endpoints from their values.
func (s *Scope) chartWarnings() diag.Notes {
	var charts []string
	for _, f := range s.Loaded {
		if f.Unevaluated() && f.Chart() != "" {
			charts = append(charts, f.Chart())
		}
	}
	return grouping.Map(grouping.Distinct(charts), func(chart string) diag.Note {
		return diag.Notef("file-not-edited", "left out the chart %s, because its endpoints come from templates and values", chart)
	})
}

// leftAloneWarnings names the files in which the edit matches, but for which its paths do not stand.
func (s *Scope) leftAloneWarnings(leftAlone []workspace.Loaded, selectors Selectors) (warnings diag.Notes) {
	const text = "did not change %s, because %v; to edit it, name it before the verb"
	for _, l := range leftAlone {
		if l.Absent || selectors.AnyMatches(l.Resource) {
			warnings = append(warnings, diag.Notef("file-left-alone", text, l.File, s.Workspace.CheckIncluded(l, s.Paths)))
		}
	}
	return grouping.Distinct(warnings)
}

// OtherBootstraps returns, by the name of each file that was reached through a bootstrap, the unnamed ones that load it too.
func (s *Scope) OtherBootstraps(ctx context.Context, files []*File) map[string][]string {
	isInput := pathSet(s.Inputs)
	var followed []string
	for _, f := range files {
		if !isInput[workspace.AbsPath(f.Name)] {
			followed = append(followed, f.Name)
		}
	}

	if len(followed) == 0 {
		return nil
	}
	return s.Workspace.OtherBootstraps(ctx, followed, fileNames(s.Inputs))
}

// OtherProxyWarnings says that a change also reaches proxies that the command line does not name.
func (c Choice) OtherProxyWarnings(f *File, after *eds.File, otherBootstraps []string) (warnings diag.Notes) {
	if len(otherBootstraps) > 0 {
		warnings.Add(diag.Notef("file-shared", "%s is also loaded by %s, so the edit applies there too", f.Name, phrase.Names(otherBootstraps)))
	}
	if c.Name == "" {
		return warnings
	}

	if namespaces := changedNamespaces(f.Docs, after.Docs); len(namespaces) > 1 {
		warnings.Add(diag.Notef("several-namespaces", "--name %s changes ConfigMaps in several namespaces: %s", c.Name, phrase.Names(namespaces)))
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
