package impact

import (
	"bytes"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/edsctl/edsctl/pkg/diff"
)

// checkLostContent fails the gate for each path that held configuration, and now is empty or holds other text.
func (c *fileComparer) checkLostContent() error {
	if c.generated || c.was.Live.Scheme != "" || c.now.Live.Scheme != "" {
		return nil
	}

	for _, name := range slices.Sorted(maps.Keys(c.was.contents)) {
		was := c.was.contents[name]
		if !was.hasResources || was.isGenerated() {
			continue
		}
		now := c.now.contents[c.samePath(name)]
		if now == nil || now.hasResources || now.isGenerated() {
			continue
		}
		if err := c.judgeLostContent(was, now); err != nil {
			return err
		}
	}
	return nil
}

// samePath returns the new side's name for the place of an old file, whatever is there now. It may be empty.
func (c *comparison) samePath(oldName string) string {
	switch {
	case c.Checkout != nil:
		return oldName
	case c.now.Path == os.DevNull:
		return ""
	case !c.now.Whole:
		return c.files.newNames[oldName]
	}

	relative, err := filepath.Rel(c.was.Path, oldName)
	if err != nil {
		return ""
	}
	return filepath.ToSlash(filepath.Join(c.now.Path, relative))
}

// judgeLostContent tells an accident from the deliberate ways to leave a file without resources.
func (c *fileComparer) judgeLostContent(was, now *fileContent) error {
	before, oldErr := c.was.textOf(was)
	after, err := c.now.textOf(now)
	if err := errors.Join(oldErr, err); err != nil {
		return err
	}

	f := changedFile{now.name, before, after}
	switch {
	case !f.differs(), c.report.failsAsRejected(now.name):
	case listsNoResources(after), hasPlaceholders(after):
	case isCommentedOut(f) && !now.isReferenced():
	case keepsOtherContent(f, c.was.mounts[was.name]):
	default:
		c.failLostContent(was.name, f)
	}
	return nil
}

func (report *Report) failsAsRejected(file string) bool {
	isRejection := func(r Reason) bool { return r.Kind == reasonRejected && r.Level == Fail && r.File == file }
	return slices.ContainsFunc(report.Results, func(r *Result) bool { return slices.ContainsFunc(r.reasons, isRejection) })
}

// failLostContent adds the reason for the file. Approving it also approves the reviews of what the file held.
func (c *fileComparer) failLostContent(oldName string, f changedFile) {
	text := "no longer holds configuration that can be loaded"
	if len(bytes.TrimSpace(f.after)) == 0 {
		text = "is now empty"
	}
	change := diff.Change{Kind: kindFile, Field: reasonRemoved, Text: "the file " + text, Effect: diff.Computed, File: f.name, Line: 1}
	r := newResult(f.name, oldName, f.name, change)
	r.fail(reasonRemoved, change, "%s %s", f.name, text)

	for _, other := range c.report.Results {
		for i, reason := range other.reasons {
			isRemovalReview := reason.Kind == reasonRemoved && reason.Level == Review
			if isRemovalReview && reason.File == oldName {
				other.reasons[i] = reason.causedBy(r.reasons[0].group())
			}
		}
	}
	c.report.Results = slices.Insert(c.report.Results, 0, r) // the cause comes before its effects
}

// reviewEmptyBase reports an old side that is a file or a pipe without configuration, as after a failed download. Everything
// then looks new, which would pass.
func (c *fileComparer) reviewEmptyBase() error {
	isNewDeployment := c.was.Whole || c.was.Path == os.DevNull
	isFile := len(c.was.Files) == 1 && c.was.Live.Scheme == "" && !c.meshes.Translated()
	if isNewDeployment || !isFile {
		return nil
	}

	f := c.was.Files[0]
	content := c.was.contents[f.Name]
	if content.hasResources || content.isGenerated() || listsNoResources(f.Data) {
		return nil
	}
	texts, objects, err := c.was.unevaluated(f)
	if err != nil || len(texts)+len(objects) > 0 || isUncompared(c.report.Results, f.Name) {
		return err
	}

	u := uncompared{Field: reasonUncompared, Text: "has no Envoy configuration, so everything counts as new", File: f.Name, InOld: true}
	advice := "for a new deployment, compare with " + os.DevNull
	c.add(u.advisory(f.Name, "the old side, "+f.Name+", "+u.Text, "it was fetched or generated correctly", advice))
	return nil
}
