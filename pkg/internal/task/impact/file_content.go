package impact

import (
	"bytes"
	"regexp"
	"slices"

	"github.com/edsctl/edsctl/pkg/document"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/read/envoyjson"
	"github.com/edsctl/edsctl/pkg/internal/read/k8s"
)

// fileContent is what one side has at a path.
type fileContent struct {
	name string
	root *workspace.File   // the file itself, or the input that references it
	text *eds.FollowedFile // nil unless it is referenced
	// hasResources is set if a bootstrap, listener, route configuration, cluster or assignment was decoded from it.
	hasResources bool
}

// contentsOf indexes the files of a side, and those that they reference, by their names.
func contentsOf(roots []*workspace.File) map[string]*fileContent {
	contents := map[string]*fileContent{}
	for _, f := range roots {
		contents[f.Name] = &fileContent{name: f.Name, root: f}
		for i, text := range f.FollowedDocs {
			contents[text.Name] = &fileContent{name: text.Name, root: f, text: &f.FollowedDocs[i]}
		}
	}

	for _, f := range roots {
		for _, name := range filesWithResources(f) {
			if content := contents[name]; content != nil {
				content.hasResources = true
			}
		}
	}
	return contents
}

// filesWithResources names the files from which the resources of an input come. A name may repeat.
func filesWithResources(f *workspace.File) (names []string) {
	for _, r := range f.Resources {
		if r.Kind() == eds.KindAssignment {
			names = append(names, r.File)
		}
		if r.Cluster != nil {
			names = append(names, r.Cluster.File)
		}
	}
	for _, m := range f.Manifests { // each key that is loaded has its own verdict
		names = append(names, m.Name)
	}
	for _, config := range f.Configs {
		if config.Message != nil {
			names = append(names, config.Entry.File)
		}
	}
	return names
}

func (f *fileContent) isReferenced() bool { return f.text != nil }

// isGenerated reports whether the file is a template or a rendering, whose text alone does not say what a proxy gets.
func (f *fileContent) isGenerated() bool {
	return !f.isReferenced() && (f.root.IsTemplate() || f.root.Rendering != nil)
}

func (s *side) textOf(f *fileContent) ([]byte, error) {
	if f.isReferenced() {
		return f.text.Source, nil
	}
	return s.text(f.root)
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
	onlyComments = regexp.MustCompile(`^(\s|---)*((#|//).*(\n|$)(\s|---)*)+$`)
	markupStart  = regexp.MustCompile(`^\s*<[!?a-zA-Z]`)
)

// isCommentedOut reports whether only comments remain, and not merely because the file was cut off after its header.
func isCommentedOut(f changedFile) bool {
	return onlyComments.Match(f.after) && !bytes.HasPrefix(f.before, bytes.TrimSpace(f.after))
}

// hasPlaceholders is false for an error page, whose scripts can resemble a template.
func hasPlaceholders(text []byte) bool {
	return !markupStart.Match(text) && eds.HasPlaceholder(string(text))
}

// envoyRootKeys show that a whole document is for Envoy, and does not just contain a part that is.
var envoyRootKeys = []string{
	"@type", "static_resources", "dynamic_resources", "cluster_name", "load_assignment", "eds_cluster_config", "filter_chains", "virtual_hosts",
}

// keepsOtherContent reports whether the configuration was only one part of a file, such as a manifest or the values of a chart,
// and another part remains. mounts are the keys that held the configuration.
func keepsOtherContent(f changedFile, mounts []mount) bool {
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

func hasMountedKey(o k8s.Object, mounts []mount) bool {
	return slices.ContainsFunc(mounts, func(m mount) bool {
		return m.ID == o.ID && k8s.Child(k8s.Child(o.Node, "data"), m.key).IsValid()
	})
}
