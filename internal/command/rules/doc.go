// Package rules has the flags, help and run function of edsctl rules.
package rules
