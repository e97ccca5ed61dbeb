package workspace

import (
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/eds"
)

// fillInputs returns a neighbour with samples for each template among the inputs that has routes, or the cluster of an unpaired
// assignment. A template gives way to a plain file of its folder that has the same cluster.
func (s *search) fillInputs(inputs []*File) (neighbours []*File) {
	if s.config.Compared || !slices.ContainsFunc(inputs, (*File).Unevaluated) {
		return nil
	}

	resources := ResourcesOf(inputs)
	requestOf := func(r *eds.Resource) request { return request{s.folderOf(r.File), r.Name} }
	isPlain := grouping.Set(slices.DeleteFunc(slices.Clone(resources), func(r *eds.Resource) bool { return !hasEDSCluster(r) }), requestOf)
	hasRival := func(r *eds.Resource) bool { return hasEDSCluster(r) && isPlain[requestOf(r)] }

	unpaired := map[string][]string{} // the files, by the name of the assignment
	for _, r := range slices.DeleteFunc(resources, func(r *eds.Resource) bool { return !lacksCluster(r) }) {
		unpaired[r.Name] = append(unpaired[r.Name], r.File)
	}
	isWanted := func(r *eds.Resource) bool {
		return hasEDSCluster(r) && slices.ContainsFunc(unpaired[r.Name], func(file string) bool { return file != r.File })
	}

	for _, f := range inputs {
		if len(unpaired) == 0 || !f.Unevaluated() || hasContent(f.File) || s.hasOutput(f.Name) {
			continue
		}

		filled := s.fillAddresses(f)
		filled.lendsRoutes = len(filled.Bootstraps()) == 0 && len(filled.Configs) > 0
		isUseful := filled.lendsRoutes || slices.ContainsFunc(filled.Resources, isWanted)
		if isUseful && s.folderFor(f).suits(filled) && !slices.ContainsFunc(filled.Resources, hasRival) {
			f.hasStandIn, filled.isStandIn = true, true
			neighbours = append(neighbours, filled)
		}
	}
	return neighbours
}
