// Package editview writes what an edit changes, and its patch. The tables of shares are those of diffview.
package editview
