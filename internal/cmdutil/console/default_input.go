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

// WarnOfUnreadStdin says so if the current directory was read while standard input has data, or is a pipe that may still get
// some. Programs often leave an idle pipe there, so a terse run warns only of data. It neither reads nor waits, so it comes last.
func (e *Process) WarnOfUnreadStdin(isTerse bool) {
	if !e.AssumedDirectory {
		return
	}
	if state := stateOf(e.Stdin); state == hasData || state == mayGetData && !isTerse {
		PrintFacts(e.Stderr, "warning: standard input was not read", `pass "-" to read it instead of the current directory`)
	}
}

// inputState is what a stream has left to read.
type inputState uint8

const (
	hasNoData inputState = iota
	mayGetData
	hasData
)

func stateOf(stdin io.Reader) inputState {
	f, isFile := stdin.(*os.File)
	if !isFile {
		return hasNoData
	}

	info, err := f.Stat()
	switch {
	case err != nil:
	case info.Mode().IsRegular():
		if offset, err := f.Seek(0, io.SeekCurrent); err == nil && offset < info.Size() {
			return hasData
		}
	case info.Mode()&(fs.ModeNamedPipe|fs.ModeSocket) != 0: // what is typed at a terminal is meant for the shell
		return stateOfPipe(f)
	}
	return hasNoData
}

func stateOfPipe(f *os.File) (state inputState) {
	conn, err := f.SyscallConn()
	if err != nil || conn.Control(func(fd uintptr) { state = peekPipe(fd) }) != nil {
		return hasNoData
	}
	return state
}
