package outcome

// UnansweredError reports that a source did not deliver what was asked for in time.
type UnansweredError struct{ Err error }

func (e UnansweredError) Error() string { return e.Err.Error() }
func (e UnansweredError) Unwrap() error { return e.Err }

// ArgumentError reports an argument or a flag that is malformed, or that names something which does not fit its place.
type ArgumentError struct{ Err error }

func (e ArgumentError) Error() string { return e.Err.Error() }
func (e ArgumentError) Unwrap() error { return e.Err }
