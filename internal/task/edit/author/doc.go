// Package author creates, edits, fixes and formats the files that hold assignments.
//
// Start with [Create] for a new assignment, or with [Edit], which applies a [Verb] such as [Add] or [Drain] to the text of a
// file. [Fix] applies the safe fixes for a file's problems.
//
// An edit patches the bytes of a file, so comments, order, quotes and line endings outside the edit stay as they are. The
// result is read again, and the edit fails unless it holds exactly the intended messages.
package author
