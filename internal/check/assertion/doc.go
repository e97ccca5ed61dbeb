// Package assertion checks conditions on the results of simulations: those of --assert and --until, and those of the settings.
//
// fields.go, compare.go and names.go adapt CEL to the results, and mistakes.go finds conditions that cannot be meant. program.go
// and assertion.go evaluate them. declared.go applies those of the settings to a project.
package assertion
