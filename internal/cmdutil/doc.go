// Package cmdutil has what the commands share: types of flags, the opening of inputs, the writing of reports, and exit codes.
// Only cli, command and cmdutil know of Cobra.
package cmdutil
