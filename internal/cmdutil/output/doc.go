// Package output decides where a result goes. It has the flags --output and --fail-on, writes files as a whole, and turns the
// outcome of a run into its exit code.
package output
