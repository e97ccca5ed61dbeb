// Package schema has the flags, help and run function of edsctl schema.
package schema
