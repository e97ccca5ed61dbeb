// Package editing has what commands need to rewrite a file: the open file with its lock, lists of hosts, and the verbs of edit
// with their flags. Package rewrite chooses the files and judges the result.
package editing
