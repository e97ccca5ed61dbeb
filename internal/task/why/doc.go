// Package why joins findings, statistics and logs into the causes of a failure. Start with package diagnose.
package why
