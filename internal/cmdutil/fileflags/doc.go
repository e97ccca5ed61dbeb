// Package fileflags has the flags that say which files are read and how: globs, the client, variables and renderers. Package
// inputs opens the files.
package fileflags
