// Package result holds what a comparison finds. The steps of the comparison write it, and package gate reads it.
//
// A [Report] has a [Result] for each assignment, cluster, listener, route or file that differs. A result lists its changes, its
// traffic before and after them, and each [Reason] that a step has found to stop the change. The reasons that depend on a team's
// limits are left to the gate, so a result also has the figures for those, such as a [HostLoad] and [Result.Shift].
//
// Add a new kind of reason to reason_kinds.go.
package result
