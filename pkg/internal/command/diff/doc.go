// Package diff has the flags, help and run function of edsctl diff. Package impact compares the sides and decides the gate's
// verdict.
package diff
