package fieldclass

import "google.golang.org/protobuf/types/known/anypb"

// Purpose is the way in which a filter is designed to take requests away from the load balancer.
type Purpose string

// The purposes, as fields.txt spells them.
const (
	Pins      Purpose = "pins"      // sessions to hosts
	Aborts    Purpose = "aborts"    // a part of the requests
	Throttles Purpose = "throttles" // what exceeds a rate
)

// FilterPurpose returns the purpose of a filter, or "" if it has none of them. config may be nil.
func FilterPurpose(name string, config *anypb.Any) Purpose {
	return table().purposes[FilterKind(name, config)]
}
