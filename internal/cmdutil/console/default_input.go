package console

import (
	"io/fs"
	"os"
)

// AssumeDirectory returns the input of a command that was given none. It is not standard input, on which hooks and CI jobs have
// other things.
func (e *Process) AssumeDirectory() []string {
	e.AssumedDirectory = true
	return []string{"."}
}

// WarnOfUnreadStdin says so if the current directory was read while standard input is a file with data, or a pipe. Programs
// often leave an idle pipe there, so a terse run warns only of a file. It neither reads nor waits.
func (e *Process) WarnOfUnreadStdin(isTerse bool) {
	stdin, isFile := e.Stdin.(*os.File)
	if !e.AssumedDirectory || !isFile {
		return
	}
	info, err := stdin.Stat()
	if err != nil {
		return
	}

	hasData := info.Mode().IsRegular() && info.Size() > 0
	isPipe := info.Mode()&(fs.ModeNamedPipe|fs.ModeSocket) != 0
	if hasData || isPipe && !isTerse {
		PrintLine(e.Stderr, `warning: standard input was not read; pass "-" to read it instead of the current directory`)
	}
}
