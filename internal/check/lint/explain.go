package lint

import (
	"embed"
	"slices"
	"strings"

	rulepages "github.com/edsctl/edsctl/docs/rules"
)

//go:embed explain
var explanations embed.FS

// Explanation is what a rule is about, in Markdown: the condition, what Envoy and gRPC do, and the fix. It is empty for
// an id that is none.
func Explanation(id string) string {
	return text(explanations, "explain/"+id+".md")
}

// Examples are an input that fires a rule, what validate says about it, and one that does not, in Markdown: a heading and
// code blocks each. They are the first of each kind on the rule's page in docs/rules.
func Examples(id string) string {
	const heading = "\n## "
	sections := strings.Split(text(rulepages.Pages, id+".md"), heading)
	var examples strings.Builder
	for _, title := range []string{"Fires: ", "Silent: "} {
		if i := slices.IndexFunc(sections, func(s string) bool { return strings.HasPrefix(s, title) }); i >= 0 {
			examples.WriteString(heading + sections[i])
		}
	}
	return examples.String()
}

func text(files embed.FS, path string) string {
	text, err := files.ReadFile(path)
	if err != nil {
		return ""
	}
	return string(text)
}
