// Package validate has the flags, help and run function of edsctl validate. The rules are in internal/check/lint, and the verdicts in
// pkg/validate.
package validate
