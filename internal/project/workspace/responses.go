package workspace

import "github.com/edsctl/edsctl/pkg/validate"

// groupResponses lets the verdict on each resource of some linked files depend on the rest of its response, even if that is
// reported with another file, or not at all.
func groupResponses(files []*File, optionsOf func(*File) validate.Options) {
	responses := &validate.Responses{}
	for _, f := range files {
		f.responses = responses
		if !f.Referenced && len(f.Resources) > 0 {
			responses.Add(f.Resources, optionsOf(f))
		}
	}
}

// simulationOptions returns the options by which the resources of an inventory's file are judged one at a time.
func (f *File) simulationOptions() validate.Options {
	options := f.Profile.Validation
	options.CustomTypes = []string{"*"}
	options.Responses = f.responses
	return options
}
