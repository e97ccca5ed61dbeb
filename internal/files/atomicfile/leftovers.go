package atomicfile

import (
	"os"
	"path/filepath"
	"strings"

	"github.com/edsctl/edsctl/internal/base/lazy"
)

// pendingNumber matches the random 63-bit number that ends the name of a pending file. Shorter numbers, such as a date,
// are more likely to be the user's.
var pendingNumber = lazy.Regexp(`^[0-9]{15,19}$`)

// Sweeper removes the pending files that killed processes left behind. It lists each directory once. The zero value is
// ready to use.
type Sweeper struct {
	hidden map[string][]string // names of the hidden files, by directory
}

// Sweep removes the pending files of the file at a path without links. The caller must hold the file's lock.
func (s *Sweeper) Sweep(path string) {
	if _, err := os.Stat(path); err != nil { // it cannot have been locked
		return
	}
	dir, base := filepath.Split(path)
	names, listed := s.hidden[dir]
	if !listed {
		entries, _ := os.ReadDir(dir) // a file that stays does no harm
		for _, e := range entries {
			if e.Type().IsRegular() && strings.HasPrefix(e.Name(), ".") {
				names = append(names, e.Name())
			}
		}
		if s.hidden == nil {
			s.hidden = map[string][]string{}
		}
		s.hidden[dir] = names
	}
	for _, name := range names {
		if number, ok := strings.CutPrefix(name, "."+base); ok && pendingNumber().MatchString(number) {
			_ = os.Remove(dir + name)
		}
	}
}
