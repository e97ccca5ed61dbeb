//go:build !windows

package atomicfile

import (
	"fmt"
	"io/fs"
	"os/user"
	"slices"
	"strings"
	"syscall"

	"github.com/edsctl/edsctl/internal/base/hint"
)

// KeepAccess gives a new file the owner, mode and ACL of the file at path, which info describes. Only root can give a file
// away, so the owner or group may change, but only if everyone who could read the old file can read the new one.
func KeepAccess(f *Pending, path string, info fs.FileInfo) error {
	was := info.Sys().(*syscall.Stat_t)
	if KeepOwner(f, info) != nil {
		_ = f.Chown(-1, int(was.Gid)) // allowed for a member of the group; the result is checked below
	}
	mode := info.Mode()
	access := readers{group: mode&0o040 != 0, others: mode&0o004 != 0}
	if err := copyACL(f, path, &access); err != nil {
		return fmt.Errorf("cannot preserve the file's ACL: %w", err)
	}
	created, err := f.Stat()
	if err != nil {
		return err
	}
	now := created.Sys().(*syscall.Stat_t)
	if lost := access.lost(was, now); len(lost) > 0 {
		err := fmt.Errorf("cannot preserve the file's owner, and %s could no longer read it", strings.Join(lost, " and "))
		return hint.With(err, "run edsctl as the file's owner, or give the file a group that includes you and its readers")
	}
	if now.Uid != was.Uid || now.Gid != was.Gid {
		mode &^= fs.ModeSetuid | fs.ModeSetgid
	}
	return f.Chmod(mode) // chown may clear bits
}

// readers says who can read a file, besides its owner.
type readers struct {
	group, others bool
	uids, gids    []string // named in its ACL
}

// lost names the former owner and group if a change of ownership locks them out.
func (r readers) lost(was, now *syscall.Stat_t) (names []string) {
	if r.others {
		return nil
	}

	canRead := func(gid string) bool {
		readsAsNewGroup := r.group && gid == fmt.Sprint(now.Gid)
		return readsAsNewGroup || slices.Contains(r.gids, gid)
	}

	if uid := fmt.Sprint(was.Uid); was.Uid != now.Uid && was.Uid != 0 && !slices.Contains(r.uids, uid) {
		if name, groups := lookUpUser(uid); !slices.ContainsFunc(groups, canRead) {
			names = append(names, "user "+name)
		}
	}

	if group := fmt.Sprint(was.Gid); r.group && !canRead(group) {
		if found, err := user.LookupGroupId(group); err == nil {
			group = found.Name
		}
		names = append(names, "group "+group)
	}
	return names
}

// lookUpUser returns no groups for an unknown user, such as one that exists only in a container.
func lookUpUser(uid string) (name string, gids []string) {
	found, err := user.LookupId(uid)
	if err != nil {
		return uid, nil
	}
	gids, _ = found.GroupIds() // the primary group counts in any case
	return found.Username, append(gids, found.Gid)
}
