// Package console has the streams and the state of the process: colour, width, progress, standard input and the end of an
// interrupted run. Commands use it instead of package os.
package console
