// Package textedit changes YAML and JSON text in place, keeping comments, key order, quotes and line endings.
//
// [Changes] edits by field path, [Editor] rewrites single nodes, and [Formatter] lays out a whole message. Each returns
// patches, which [Apply] applies. New text follows the style of the text around it.
package textedit
