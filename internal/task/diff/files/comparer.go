package files

import (
	"errors"
	"path"
	"slices"
	"sync"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/project/rendering"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/result"
)

// Comparer has the step that accounts for each changed file.
type Comparer struct {
	*match.Comparison
	effects match.ClusterEffects
	// oldRoots has the root that each file belonged to on the old side, by its new name.
	oldRoots func() map[string]*workspace.File

	// These are set if there is a Checkout.
	advisor        *rendering.Advisor
	needsRendering map[string]bool // the changed files that belong to a chart or kustomization without a rendering
	unrendered     map[string]bool // the paths of those charts and kustomizations, if their reason is sure to be shown
	unread         []string        // the changed files that were not read as configuration
}

// New returns the step for a comparison.
func New(c *match.Comparison, effects match.ClusterEffects) *Comparer {
	oldRoots := sync.OnceValue(func() map[string]*workspace.File {
		roots := map[string]*workspace.File{}
		for _, root := range c.Old.Roots() {
			for _, name := range result.FileNames(root) {
				if root.IsConfiguration() {
					roots[c.SamePath(name)] = root
				}
			}
		}
		return roots
	})
	return &Comparer{Comparison: c, effects: effects, oldRoots: oldRoots, unrendered: map[string]bool{}}
}

// Compare finds what the decoded messages do not show: errors, text that was not evaluated, and referenced files.
func (c *Comparer) Compare() error {
	var shared, renamed []string
	reported := map[string]bool{}
	for _, p := range c.Files.Roots {
		if p.Old == nil || p.New == nil {
			continue
		}
		shared = append(shared, sharedFiles(p, c.Shared)...)
		c.compareReferences(p, reported)
		if !c.New.Workspace.IsBuild() && !c.Old.Workspace.IsBuild() { // a key's file may be anywhere
			c.compareLocations(p)
		}
		if c.BothWhole() && renamesBootstrap(p) {
			renamed = append(renamed, p.New.Name+" for "+path.Base(p.Old.Name))
		}
	}

	if c.OnlyRelatedNotes {
		c.dropUnrelatedNotes()
	}
	if slices.Sort(shared); len(shared) > 0 {
		c.Notef(result.CodeNotCompared, "both versions refer to the same files, so no change in them can be shown: %s",
			phrase.List(slices.Compact(shared), phrase.Many))
	}
	if len(renamed) > 0 && !c.IsGenerated() { // callers are not files
		c.Notef(codeRenamed, "whatever starts Envoy must use the new name of its bootstrap: %s", phrase.List(renamed, phrase.Many))
	}

	others := c.reviewCheckout(reported)
	compared, err := c.compareUnevaluated(reported)
	if err != nil {
		return err
	}
	others = c.reviewValues(others)
	c.accountForUnread(c.reviewVariables(c.unreadFiles(others)), compared)
	c.countFiles(compared)
	if err := c.compareMounts(); err != nil {
		return err
	}

	c.Report.ChangedFiles = c.Files.Changed
	for _, p := range c.FilesToValidate() {
		c.checkNewVersion(c.WithOrigin(p))
	}
	for _, p := range c.Files.Changed {
		if p.Old != nil && p.New != nil {
			c.checkTemplateSyntax(p)
			c.reviewUnparsed(p)
		}
	}

	c.reviewBrokenSources()
	c.reviewLostResponses()
	c.reviewWarnings()
	c.reviewPlaceholders()
	for _, p := range c.Files.Changed {
		if c.BothWhole() && !c.IsGenerated() {
			c.reviewUnaccounted(p)
		}
	}
	return errors.Join(c.checkLostContent(), c.reviewEmptyBase())
}
