// Package serve has the flags, help and run function of edsctl serve. Package reload decides what is served.
package serve
