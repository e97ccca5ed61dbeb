//go:build unix

package console

import (
	"runtime"

	"golang.org/x/sys/unix"
)

// pipeHasData asks for the number of unread bytes, because poll also reports the end of the input as readable.
func pipeHasData(fd uintptr) bool {
	request := uint(0x4004667f) // FIONREAD, which package unix does not define on every system
	if runtime.GOOS == "linux" {
		request = 0x541b
	}
	n, err := unix.IoctlGetInt(int(fd), request)
	return err == nil && n != 0
}
