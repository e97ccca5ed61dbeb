// Package diffview writes the changes that diff found, their effect on traffic and the verdict of the gate, in each output
// format.
package diffview
