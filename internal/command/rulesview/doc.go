// Package rulesview writes the list of rules and their explanations.
package rulesview
