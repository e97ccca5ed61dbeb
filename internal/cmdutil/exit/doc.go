// Package exit has the exit codes, the errors that carry them, and the one function that maps an error to its code.
package exit
