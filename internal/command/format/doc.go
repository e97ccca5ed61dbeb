// Package format has the flags, help and run function of edsctl format.
package format
