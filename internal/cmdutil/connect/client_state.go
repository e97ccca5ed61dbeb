package connect

import (
	"fmt"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/live/source"
)

// KeptHosts names the hosts that an Envoy still uses although EDS has removed them.
func (r *Remarks) KeptHosts(s *source.Snapshot) {
	var removed []string
	for _, held := range s.Assignments {
		for _, address := range held.PendingRemoval() {
			removed = append(removed, fmt.Sprintf("cluster %q: EDS has removed or replaced %s, but the old host takes traffic until it fails a health check (pending_dynamic_removal)", held.ClusterName(), address))
		}
	}
	r.notes(r.fold(removed))
}

// Faults warns of what is wrong with a running client now. hasReasons is set if the output already has the client's own errors.
func (r *Remarks) Faults(faults []*admindump.Fact, hasReasons bool) {
	type kind struct {
		code admindump.Code
		rule string
	}
	word := (*admindump.Fact).Explained
	if hasReasons {
		word = (*admindump.Fact).WithoutDetail
	}

	for _, similar := range grouping.By(faults, func(f *admindump.Fact) kind { return kind{f.Code, f.Rule()} }) {
		for _, text := range r.fold(grouping.Map(similar, word)) {
			r.warn(fmt.Sprintf("%s [%s]", text, similar[0].Rule()))
		}
	}
}

// fold lets the first of many similar texts stand for all, unless the user has asked for details.
func (r *Remarks) fold(similar []string) []string {
	if len(similar) <= phrase.Few || r.Verbose > 0 {
		return similar
	}
	return []string{fmt.Sprintf("%s; 'edsctl fetch -v' lists %d more like this", similar[0], len(similar)-1)}
}
