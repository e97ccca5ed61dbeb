// Package findings writes findings and verdicts, with a file for each output format of validate.
package findings
