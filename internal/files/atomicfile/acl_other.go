//go:build !linux && !windows

package atomicfile

// copyACL does nothing, because these systems offer ACLs only through their C libraries.
func copyACL(*Pending, string, *readers) error { return nil }
