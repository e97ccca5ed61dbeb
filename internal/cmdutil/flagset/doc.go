// Package flagset has the types of flags, the checks of arguments, and the filling of flags from variables and settings files.
// Hints that name a flag or repeat a command line belong here too.
package flagset
