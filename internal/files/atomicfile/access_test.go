//go:build !windows

package atomicfile

import (
	"strings"
	"syscall"
	"testing"
)

func TestLostReaders(t *testing.T) {
	t.Parallel()
	const owner, editor = 54321, 54322 // no system knows them
	for _, c := range []struct {
		name           string
		readers        readers
		oldUID, newGID uint32
		want           string
	}{
		{"everyone reads", readers{group: true, others: true}, owner, editor, ""},
		{"root's file in a shared group", readers{group: true}, 0, owner, ""},
		{"the owner is not in the group", readers{group: true}, owner, owner, "user 54321"},
		{"the group changes", readers{group: true}, editor, editor, "group 54321"},
		{"that group could not read", readers{}, editor, editor, ""},
		{"both change", readers{group: true}, owner, editor, "user 54321, group 54321"},
		{"the ACL names both", readers{group: true, uids: []string{"54321"}, gids: []string{"54321"}}, owner, editor, ""},
	} {
		lost := c.readers.lost(&syscall.Stat_t{Uid: c.oldUID, Gid: owner}, &syscall.Stat_t{Uid: editor, Gid: c.newGID})
		if got := strings.Join(lost, ", "); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
