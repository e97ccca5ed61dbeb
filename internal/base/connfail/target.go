package connfail

// TargetError is an error that already names the server or proxy that it is about.
type TargetError struct {
	Target string
	Err    error
}

func (e TargetError) Error() string { return e.Target + ": " + e.Err.Error() }
func (e TargetError) Unwrap() error { return e.Err }
