// Package whatif has the flags that describe a client, a request or a supposed change, and turns them into the options of a
// simulation.
package whatif
