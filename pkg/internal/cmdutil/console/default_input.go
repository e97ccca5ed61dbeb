package console

import (
	"io"
	"io/fs"
	"os"
)

// AssumeDirectory returns the input of a command that was given none. It is not standard input, on which hooks and CI jobs have
// other things.
func (e *Process) AssumeDirectory() []string {
	e.AssumedDirectory = true
	return []string{"."}
}

// WarnOfUnreadStdin says so if the current directory was read while data is on standard input. It neither reads nor waits, so it
// comes last, to give a slow writer time.
func (e *Process) WarnOfUnreadStdin() {
	if e.AssumedDirectory && hasWaitingData(e.Stdin) {
		PrintLine(e.Stderr, `warning: standard input was not read; pass "-" to read it instead of the current directory`)
	}
}

func hasWaitingData(stdin io.Reader) bool {
	f, isFile := stdin.(*os.File)
	if !isFile {
		return false
	}
	info, err := f.Stat()
	switch {
	case err != nil:
		return false
	case info.Mode().IsRegular():
		offset, err := f.Seek(0, io.SeekCurrent)
		return err == nil && offset < info.Size()
	case info.Mode()&(fs.ModeNamedPipe|fs.ModeSocket) == 0: // what is typed at a terminal is meant for the shell
		return false
	}
	conn, err := f.SyscallConn()
	if err != nil {
		return false
	}
	isWaiting := false
	return conn.Control(func(fd uintptr) { isWaiting = pipeHasData(fd) }) == nil && isWaiting
}
