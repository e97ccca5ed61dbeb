package textedit

import (
	"slices"

	"github.com/edsctl/edsctl/internal/text/document"
)

// setDepth records the depth of the collection that the latest patches change.
func (c *changer) setDepth(depth int) {
	for len(c.depths) < len(c.patches) {
		c.depths = append(c.depths, depth)
	}
	c.depths = c.depths[:len(c.patches)]
}

// deepestFirst orders the patches. Nested collections can end at the same offset, and the inner one must be extended first.
func (c *changer) deepestFirst() []document.Patch {
	ordered := make([]document.Patch, 0, len(c.patches))
	for depth := slices.Max(append(c.depths, 0)); depth >= 0; depth-- {
		for i, p := range c.patches {
			if c.depths[i] == depth {
				ordered = append(ordered, p)
			}
		}
	}
	return ordered
}
