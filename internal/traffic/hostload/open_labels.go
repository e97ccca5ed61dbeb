package hostload

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/text/placeholder"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/eds"
)

// OpenLabels returns the placeholders in the metadata of some routes, and in the labels of an assignment that those select by.
// Each may become any value, so the hosts of these subsets are unknown.
func OpenLabels(r *eds.Resource, matches ...map[string]any) (marks []placeholder.Mark) {
	collect := func(value any) {
		text, _ := value.(string)
		marks = append(marks, placeholder.FindInLabel(text)...)
	}

	isSelected := map[string]bool{}
	for _, match := range matches {
		for key, value := range match {
			isSelected[key] = true
			collect(value)
		}
	}
	for _, host := range HostsOf(r) {
		for key, value := range route.SubsetCriteria(host.GetMetadata()) {
			if isSelected[key] {
				collect(value)
			}
		}
	}

	slices.SortFunc(marks, func(a, b placeholder.Mark) int { return strings.Compare(a.Text, b.Text) })
	return marks
}
