package workspace

import "github.com/edsctl/edsctl/internal/text/placeholder"

// Values returns what Config.Variables put in the place of a text's placeholders.
func (w *Workspace) Values(name string, text []byte) []placeholder.Replacement {
	if w.config.Variables == nil || !isText(name, text) {
		return nil
	}
	return placeholder.Values(placeholder.FindInTemplate(text), w.config.Variables)
}

// ParseFilled is ParseVerbatim with Config.Variables filled in. The Data of the result still has the placeholders.
func (w *Workspace) ParseFilled(name string, source []byte, named bool) (f *File) {
	text := placeholder.Replace(source, w.Values(name, source)).Text
	if rendered, isSource := placeholder.RenderedName(name); isSource && w.config.Variables != nil {
		f = w.parseRendered(name, text, named, &template{rendered: rendered})
	} else {
		f = w.ParseVerbatim(name, text, named)
	}
	f.Data = source
	return f
}

// Editable returns a file of a directory as edit sees it: like Verbatim, but with Config.Variables filled in.
func (w *Workspace) Editable(f *File) *File {
	verbatim := w.Verbatim(f)
	isUnusedTemplate := f.template != nil && (f.template.unevaluated || f.template.hasOutput)
	if f.Skipped || isUnusedTemplate || len(w.Values(f.Name, verbatim.Data)) == 0 {
		return verbatim
	}
	return w.ParseFilled(f.Name, verbatim.Data, f.Named)
}
