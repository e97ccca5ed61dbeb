package atomicfile

import (
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"
)

const acl = "\x02\x00\x00\x00" +
	"\x01\x00\x06\x00\xff\xff\xff\xff" + // user::rw-
	"\x02\x00\x04\x00\x65\x00\x00\x00" + // user:101:r--
	"\x04\x00\x00\x00\xff\xff\xff\xff" + // group::---
	"\x10\x00\x04\x00\xff\xff\xff\xff" + // mask::r--
	"\x20\x00\x00\x00\xff\xff\xff\xff" // other::---

func TestReplaceKeepsACL(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "a.yaml")
	if err := os.WriteFile(path, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := unix.Setxattr(path, aclAttribute, []byte(acl), 0); err != nil {
		t.Skipf("the file system has no ACLs: %v", err)
	}
	if err := replace(t.Context(), path, nil, []byte("new")); err != nil {
		t.Fatal(err)
	}
	got := make([]byte, len(acl))
	if _, err := unix.Getxattr(path, aclAttribute, got); err != nil || string(got) != acl {
		t.Errorf("got the ACL %x, %v", got, err)
	}
}

func TestReplaceIgnoresDefaultACL(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "a.yaml")
	if err := os.WriteFile(path, nil, 0o640); err != nil {
		t.Fatal(err)
	}
	if err := unix.Setxattr(filepath.Dir(path), "system.posix_acl_default", []byte(acl), 0); err != nil {
		t.Skipf("the file system has no ACLs: %v", err)
	}
	if err := replace(t.Context(), path, nil, []byte("new")); err != nil {
		t.Fatal(err)
	}
	if _, err := unix.Getxattr(path, aclAttribute, nil); !hasNoACL(err) {
		t.Errorf("the file has gained an ACL (%v)", err)
	}
}
