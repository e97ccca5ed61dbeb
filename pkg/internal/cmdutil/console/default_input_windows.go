package console

import (
	"unsafe"

	"golang.org/x/sys/windows"
)

func pipeHasData(fd uintptr) bool {
	var available uint32
	peek := windows.NewLazySystemDLL("kernel32.dll").NewProc("PeekNamedPipe")
	succeeded, _, _ := peek.Call(fd, 0, 0, 0, uintptr(unsafe.Pointer(&available)), 0)
	return succeeded != 0 && available > 0
}
