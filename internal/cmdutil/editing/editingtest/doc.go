// Package editingtest has the checks that the tests of commands that rewrite files share.
package editingtest
