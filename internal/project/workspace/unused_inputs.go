package workspace

import (
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
)

// UnusedInputs has a note for each assignment in a named input that no route can reach, because a bootstrap loads another of its name.
func (inv *Inventory) UnusedInputs() (notes diag.Notes) {
	loadedFrom := map[string][]string{} // by the name of the assignment
	for _, a := range inv.Assignments {
		if a.Cluster == nil {
			continue
		}
		if used := a.Deployment.Assignment(a.Cluster.Message.GetName()); used != nil && !used.Absent && used.Surroundings() != nil {
			loadedFrom[used.Name] = append(loadedFrom[used.Name], used.File)
		}
	}

	for _, f := range inv.Files {
		if !f.Named {
			continue
		}
		for _, r := range separateAssignments(f.writtenResources()) {
			if files := loadedFrom[r.Name]; len(files) > 0 && !slices.Contains(files, r.File) {
				text := fmt.Sprintf("the assignment %q is not used, because the bootstrap loads the one in %s", r.Name, files[0])
				notes.Add(diag.Note{Code: "input-unused", File: f.Name, Text: text})
			}
		}
	}
	return notes
}
