package atomicfile

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"golang.org/x/sys/unix"
)

// Linux stores an ACL in an attribute: a version, followed by entries with a tag, permissions and an id.
const (
	aclAttribute  = "system.posix_acl_access"
	aclMaxSize    = 64 << 10
	aclHeaderSize = 4
	aclEntrySize  = 8

	aclUser        = 0x02
	aclOwningGroup = 0x04
	aclGroup       = 0x08
)

// copyACL gives f the ACL of the file at path, or none if that has none, and updates the readers that its mode suggests.
func copyACL(f *Pending, path string, r *readers) error {
	acl := make([]byte, aclMaxSize)
	size, err := unix.Getxattr(path, aclAttribute, acl)
	if hasNoACL(err) {
		// A new file starts with its directory's default ACL.
		if err := unix.Fremovexattr(int(f.Fd()), aclAttribute); !hasNoACL(err) {
			return err
		}
		return nil
	}
	if err != nil || size < aclHeaderSize {
		return err
	}
	maskAllows := r.group // with an ACL, the mode's group bits limit all of these entries
	for entry := range slices.Chunk(acl[aclHeaderSize:size], aclEntrySize) {
		canRead := maskAllows && entry[2]&unix.R_OK != 0
		id := fmt.Sprint(binary.LittleEndian.Uint32(entry[4:]))
		switch tag := entry[0]; {
		case tag == aclOwningGroup:
			r.group = canRead
		case tag == aclUser && canRead:
			r.uids = append(r.uids, id)
		case tag == aclGroup && canRead:
			r.gids = append(r.gids, id)
		}
	}
	return unix.Fsetxattr(int(f.Fd()), aclAttribute, acl[:size], 0)
}

func hasNoACL(err error) bool {
	return errors.Is(err, unix.ENODATA) || errors.Is(err, errors.ErrUnsupported)
}
