// Package inputs opens the files and live sources that a command's arguments name. Options.Open returns them as a Set, which
// gives the workspace.
package inputs
