package eds

import (
	"fmt"

	"github.com/edsctl/edsctl/pkg/diag"
)

// A file may yield baseEntries clusters, assignments and other entries, and one more for every bytesPerEntry of its size.
// Only aliases and empty messages can get there.
const (
	baseEntries   = 100_000
	bytesPerEntry = 16
)

// budget is what reading a file, including its embedded texts, has used so far.
type budget struct {
	entriesLeft  int
	problemBytes int
}

// tooManyEntries is the panic value that leaves the loops of the readers, as a bailout does in go/parser.
type tooManyEntries struct{}

// withBudget calls read. If that yields too many entries, it replaces them with one problem.
func (r *reader) withBudget(read func()) {
	limit := baseEntries + len(r.src)/bytesPerEntry
	r.budget = &budget{entriesLeft: limit}
	defer func() {
		r.budget = nil
		switch cause := recover(); cause.(type) {
		case nil:
		case tooManyEntries:
			*r.file, r.around = File{Name: r.file.Name, Format: r.file.Format}, nil
			r.broken(diag.Problem{Rule: "limit-exceeded", Message: fmt.Sprintf("the file expands to more than %d clusters and assignments", limit)})
		default:
			panic(cause)
		}
	}()
	read()
}

// countEntry does nothing on a nil budget.
func (b *budget) countEntry() {
	if b == nil {
		return
	}
	if b.entriesLeft--; b.entriesLeft < 0 {
		panic(tooManyEntries{})
	}
}
