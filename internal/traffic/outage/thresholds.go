package outage

// Command is a command that judges outages.
type Command int

// The commands. Simulate stands for its --max-failed, and Edit for every command that writes a file.
const (
	Validate Command = iota
	Why
	Simulate
	Edit
	Gate
)

// never is above every Reach.
const never = Certain + 1

// thresholds has the lowest Reach at which each command counts a fault.
//
// A healthy system has spare parts, and a control plane empties clusters as a matter of course, so validate needs the most evidence.
// A limit, an edit and the gate also protect the callers that the input does not show. The gate even protects a member that others
// cover, because their hosts may be too few.
var thresholds = [...]struct{ other, noRealHost, emptied, emptiedByServer Reach }{
	Validate: {BehindScript, Assumed, Certain, never},
	Why:      {BehindScript, BehindScript, BehindScript, BehindScript},
	Simulate: {LikelyCovered, Assumed, LikelyCovered, LikelyCovered},
	Edit:     {Unused, Unused, Unused, Unused},
	Gate:     {Covered, Covered, Covered, Covered},
}

// Counts reports whether the command takes a fault for an outage.
func (c Command) Counts(f Facts) bool {
	row := thresholds[c]
	switch f.Fault {
	case NoRealHost:
		return f.Reach >= row.noRealHost
	case Emptied:
		return f.Reach >= row.emptied
	case EmptiedByServer:
		return f.Reach >= row.emptiedByServer
	}
	return f.Reach >= row.other
}
