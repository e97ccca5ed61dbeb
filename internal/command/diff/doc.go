// Package diff has the flags, help and run function of edsctl diff. Package impact compares the sides, and package gate gives
// the verdict.
package diff
