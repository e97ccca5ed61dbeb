package flagset

// The groups of commands in the help.
const (
	GroupCheck  = "check"
	GroupLive   = "live"
	GroupAuthor = "author"
)
