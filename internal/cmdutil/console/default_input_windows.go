package console

import (
	"unsafe"

	"golang.org/x/sys/windows"
)

func peekPipe(fd uintptr) inputState {
	var available uint32
	peek := windows.NewLazySystemDLL("kernel32.dll").NewProc("PeekNamedPipe")
	succeeded, _, _ := peek.Call(fd, 0, 0, 0, uintptr(unsafe.Pointer(&available)), 0)
	switch {
	case succeeded == 0: // as it does for an empty pipe without a writer
		return hasNoData
	case available > 0:
		return hasData
	}
	return mayGetData
}
