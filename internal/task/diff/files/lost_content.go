package files

import (
	"bytes"
	"errors"
	"maps"
	"os"
	"slices"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/eds"
)

// checkLostContent fails the gate for each path that held configuration, and now is empty or holds other text.
func (c *Comparer) checkLostContent() error {
	if c.IsGenerated() || c.Old.Live.Scheme != "" || c.New.Live.Scheme != "" {
		return nil
	}

	for _, name := range slices.Sorted(maps.Keys(c.Old.Contents)) {
		was := c.Old.Contents[name]
		if !was.HasResources || was.IsGenerated() {
			continue
		}
		now := c.New.Contents[c.SamePath(name)]
		if now == nil || now.HasResources || now.IsGenerated() {
			continue
		}
		if err := c.judgeLostContent(was, now); err != nil {
			return err
		}
	}
	return nil
}

// judgeLostContent tells an accident from the deliberate ways to leave a file without resources.
func (c *Comparer) judgeLostContent(was, now *side.FileContent) error {
	before, oldErr := c.Old.ContentText(was)
	after, err := c.New.ContentText(now)
	if err := errors.Join(oldErr, err); err != nil {
		return err
	}

	f := changedFile{now.Name, before, after}
	switch {
	case !f.differs(), failsAsRejected(&c.Report, now.Name):
	case listsNoResources(after), hasPlaceholders(after) && !hasOnlyComments(after):
	case keepsOtherContent(f, c.Old.Mounts[was.Name]):
	default:
		c.failLostContent(was.Name, f)
	}
	return nil
}

func failsAsRejected(report *result.Report, file string) bool {
	isRejection := func(r result.Reason) bool {
		return r.Kind == result.ReasonRejected && r.Level == result.Fail && r.File == file
	}
	return slices.ContainsFunc(report.Results, func(r *result.Result) bool { return slices.ContainsFunc(r.Reasons, isRejection) })
}

// failLostContent adds the reason for the file. Approving it also approves the reviews of what the file held.
func (c *Comparer) failLostContent(oldName string, f changedFile) {
	text := "no longer holds configuration that can be loaded"
	if len(bytes.TrimSpace(f.after)) == 0 {
		text = "is now empty"
	} else if hasOnlyComments(f.after) {
		text = "now has only comments"
	}
	change := diff.Change{Kind: result.KindFile, Field: result.ReasonRemoved, Text: "the file " + text, Effect: diff.Computed, File: f.name, Line: 1}
	r := result.New(f.name, oldName, f.name, change)
	r.Fail(result.ReasonRemoved, change, "%s %s", f.name, text)

	for _, other := range c.Report.Results {
		for i, reason := range other.Reasons {
			isRemovalReview := reason.Kind == result.ReasonRemoved && reason.Level == result.Review
			if isRemovalReview && reason.File == oldName {
				other.Reasons[i] = reason.CausedBy(r.Reasons[0].Group())
			}
		}
	}
	c.Report.Results = slices.Insert(c.Report.Results, 0, r) // the cause comes before its effects
}

// reviewEmptyBase reports an old side that is a file or a pipe without configuration, as after a failed download. Everything
// then looks new, which would pass.
func (c *Comparer) reviewEmptyBase() error {
	isNewDeployment := c.Old.Whole || c.Old.Path == os.DevNull
	isFile := len(c.Old.Files) == 1 && c.Old.Live.Scheme == "" && !c.Meshes.Translated()
	if isNewDeployment || !isFile {
		return nil
	}

	f := c.Old.Files[0]
	content := c.Old.Contents[f.Name]
	if content.HasResources || content.IsGenerated() || listsNoResources(f.Data) {
		return nil
	}
	texts, objects, err := unevaluatedParts(c.Old.Side, f)
	if err != nil || len(texts)+len(objects) > 0 || isUncompared(c.Report.Results, f.Name) {
		return err
	}

	const text = "has no Envoy configuration, so everything counts as new"
	u := result.Uncompared{Field: result.ReasonNotCompared, Text: text, File: f.Name, InOld: true}
	advice := "for a new deployment, compare with " + os.DevNull
	c.Add(u.ReviewWith(f.Name, "the old version, "+f.Name+", "+u.Text, "it was fetched or generated correctly", advice))
	return nil
}

// firstRoot returns the root of the first document of a text. It is invalid if there is none.
func firstRoot(text []byte) document.Node {
	docs, _ := document.ParseYAML(text, document.Limits{}) // an error after the first document does not matter
	if len(docs) == 0 {
		return document.Node{}
	}
	return docs[0].Root
}

// listsNoResources reports whether a text is a response that is empty on purpose.
func listsNoResources(text []byte) bool {
	root := firstRoot(text)
	resources := envoyjson.Child(root, "resources")
	if !resources.IsValid() {
		return envoyjson.Has(root, "type_url") // protojson omits an empty list
	}
	return envoyjson.IsSequence(resources) && len(envoyjson.Items(resources)) == 0
}

var (
	onlyComments = lazy.Regexp(`^(\s|---)*((#|//).*(\n|$)(\s|---)*)+$`)
	markupStart  = lazy.Regexp(`^\s*<[!?a-zA-Z]`)
)

// hasOnlyComments is false for the directives of ytt, which look like comments.
func hasOnlyComments(text []byte) bool {
	return onlyComments().Match(text) && !bytes.Contains(text, []byte("#@"))
}

// hasPlaceholders is false for an error page, whose scripts can resemble a template.
func hasPlaceholders(text []byte) bool {
	return !markupStart().Match(text) && eds.HasPlaceholder(string(text))
}

// envoyRootKeys show that a whole document is for Envoy, and does not just contain a part that is.
var envoyRootKeys = []string{
	"@type", "static_resources", "dynamic_resources", "cluster_name", "load_assignment", "eds_cluster_config", "filter_chains", "virtual_hosts",
}

// keepsOtherContent reports whether the configuration was only one part of a file, such as a manifest or the values of a chart,
// and another part remains. mounts are the keys that held the configuration.
func keepsOtherContent(f changedFile, mounts []side.Mount) bool {
	if before := objectsIn(f.before); len(before) > 0 {
		return slices.ContainsFunc(objectsIn(f.after), func(o k8s.Object) bool {
			existed := slices.ContainsFunc(before, func(old k8s.Object) bool { return old.Kind == o.Kind })
			return existed && !hasMountedKey(o, mounts)
		})
	}

	before, after := firstRoot(f.before), firstRoot(f.after)
	if envoyjson.Has(before, envoyRootKeys...) || envoyjson.IsSequence(envoyjson.Child(before, "resources")) {
		return false
	}
	for _, field := range k8s.Fields(after) {
		if envoyjson.Has(before, field.Key.Text()) {
			return true
		}
	}
	return false
}

func objectsIn(text []byte) []k8s.Object {
	docs, _ := k8s.Parse(text, document.Limits{}) // text that does not parse has no objects
	return k8s.Objects(docs...)
}

func hasMountedKey(o k8s.Object, mounts []side.Mount) bool {
	return slices.ContainsFunc(mounts, func(m side.Mount) bool {
		return m.ID == o.ID && k8s.Child(k8s.Child(o.Node, "data"), m.Key).IsValid()
	})
}
