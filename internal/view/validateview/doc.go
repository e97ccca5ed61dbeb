// Package validateview writes findings and verdicts, with a file for each output format of validate.
package validateview
