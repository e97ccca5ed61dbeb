// Package edit changes, creates and converts files. Package rewrite decides what is written, and author produces the text.
package edit
