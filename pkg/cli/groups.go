package cli

// The groups of commands in the help.
const (
	groupCheck  = "check"
	groupLive   = "live"
	groupAuthor = "author"
)
