// Package check finds problems in resources: the rules, the baselines that excuse their findings, and assertions.
// pkg/validate turns the problems into findings and verdicts.
package check
