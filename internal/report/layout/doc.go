// Package layout has the blocks that reports for people are built from, and writes them as text, Markdown or HTML. Wrapping,
// colours and the folding of long lists belong here; the wording of a report does not.
package layout
