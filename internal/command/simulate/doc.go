// Package simulate has the flags, help and run function of edsctl simulate. Package scenario runs and judges the simulations.
package simulate
