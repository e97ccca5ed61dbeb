// Package why has the flags, help and run function of edsctl why. Package diagnose finds the causes.
package why
