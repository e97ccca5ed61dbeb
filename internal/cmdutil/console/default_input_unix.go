//go:build unix

package console

import (
	"runtime"

	"golang.org/x/sys/unix"
)

func peekPipe(fd uintptr) inputState {
	// This comes first, so that data which arrives between the two calls is not taken for the end.
	ready, err := unix.Poll([]unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN}}, 0)
	switch {
	case pipeHasData(fd):
		return hasData
	case err == nil && ready > 0:
		return hasNoData
	}
	return mayGetData
}

// pipeHasData asks for the number of unread bytes, because poll also reports the end of the input as readable.
func pipeHasData(fd uintptr) bool {
	request := uint(0x4004667f) // FIONREAD, which package unix does not define on every system
	if runtime.GOOS == "linux" {
		request = 0x541b
	}
	n, err := unix.IoctlGetInt(int(fd), request)
	return err == nil && n != 0
}
