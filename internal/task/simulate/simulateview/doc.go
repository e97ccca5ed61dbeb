// Package simulateview writes the results and sweeps of simulate. It chooses one claim for each result, and words it for every
// output format.
package simulateview
