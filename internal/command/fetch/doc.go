// Package fetch has the flags, help and run functions of edsctl fetch, watch and replay. Package monitor follows what the
// client holds.
package fetch
