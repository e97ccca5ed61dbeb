package hostload

import (
	"github.com/edsctl/edsctl/pkg/internal/engine/route"
)

// Subsets has the metadata of classes of requests, by a name such as "version=v2". The name of those without any is empty.
type Subsets map[string]map[string]any

// Add adds the requests with some metadata.
func (s Subsets) Add(match map[string]any) { s[route.SubsetName(match)] = match }
