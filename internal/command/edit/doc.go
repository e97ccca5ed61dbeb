// Package edit has the flags, help and run function of edsctl edit, which starts the editor and saves the files. The verbs are
// in package editing.
package edit
