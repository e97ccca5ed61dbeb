// Package fetch follows what a client receives, for fetch, watch and replay. Package monitor decides what it accepts.
package fetch
