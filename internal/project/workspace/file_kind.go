package workspace

// IsNamedDocument reports whether the user named the file, and it is neither a log nor a part of another input.
func (f *File) IsNamedDocument() bool {
	return f.Named && !f.Referenced && f.Log == nil
}

// IsDesiredState reports whether the file says by itself what a proxy should hold.
func (f *File) IsDesiredState() bool {
	if f.Err != nil || f.Referenced || f.Skipped {
		return false
	}

	isFromProxy := f.Pages != nil || f.Log != nil || f.IsClientStatus()
	return !isFromProxy && !f.IsTranslation() && !f.Unevaluated()
}

// IsConfiguration reports whether a file was read as Envoy configuration.
func (f *File) IsConfiguration() bool {
	return (!f.Skipped || len(f.Configs) > 0) && !f.Unevaluated()
}
