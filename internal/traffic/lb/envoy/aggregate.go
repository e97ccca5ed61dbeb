package envoy

// Choice is a priority and health class that an aggregate cluster has picked in one of its members.
type Choice struct {
	Priority int
	Class    Class // ClassHealthy or ClassDegraded
}

// AggregateLevel is a priority of a member, as a priority of the aggregate cluster.
type AggregateLevel struct {
	Member, Priority int
	Counts
}

// AggregateLoads divides the load of an aggregate cluster. Envoy lines up the non-empty priorities of all members and
// treats them like the priorities of one cluster. Each is scored with its member's overprovisioning factor. The panic
// threshold is the aggregate's own, and matters only if every level is below it. Loads is indexed like the levels.
func AggregateLoads(members []Input, panicThreshold uint64) ([]AggregateLevel, Loads) {
	var levels []AggregateLevel
	var counts []Counts
	for i := range members {
		for priority, c := range CountPriorities(members[i].Groups, members[i].KeepCopies) {
			if c.Hosts > 0 {
				levels, counts = append(levels, AggregateLevel{i, priority, c}), append(counts, c)
			}
		}
	}
	loads := newLoads(len(levels))
	if len(levels) == 0 {
		return nil, loads
	}
	for i, level := range levels {
		member := &members[level.Member]
		loads.score(counts, i, LoadConfig{OverprovisioningFactor: member.OverprovisioningFactor, WeightedPriorityHealth: member.WeightedPriorityHealth})
	}
	loads.compute(counts, LoadConfig{PanicThreshold: panicThreshold})
	if loads.Hole {
		loads.Healthy[0] = 100
	}
	return levels, loads
}

// followsChoice reports whether the load balancer uses the priority that an aggregate cluster picked. Hash policies pick
// their own from the request hash.
func (in *Input) followsChoice() bool { return in.Choice != nil && !in.Policy.hashes() }

// impose gives all load to one priority and class. Whether that priority panics is still up to the member.
func (l *Loads) impose(c Choice) {
	clear(l.Healthy)
	clear(l.Degraded)
	l.Rest, l.TotalPanic, l.Hole = 0, false, false
	if c.Class == ClassDegraded {
		l.Degraded[c.Priority] = 100
	} else {
		l.Healthy[c.Priority] = 100
	}
}
