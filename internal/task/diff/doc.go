// Package diff compares two versions, and judges the change. Start with package impact, which runs the other stages.
package diff
