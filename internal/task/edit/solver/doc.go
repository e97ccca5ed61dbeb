// Package solver finds the weights that give some endpoints of an assignment a share of its traffic, for edit shift. It tries them
// in simulations, and knows nothing of files. Start with [Solve].
package solver
