// Package command has one package for each command, with its flags, help and run function. A command imports no other command. What
// two of them need belongs in cmdutil.
package command
