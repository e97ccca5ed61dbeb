// Package create has the flags, help and run functions of edsctl create and convert, which both write new files.
package create
