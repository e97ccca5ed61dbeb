// Package gate decides whether a change may be merged. [Judge] takes the report of a comparison and a team's [Policy], and returns
// a [Verdict].
//
// It adds the reasons that follow from the traffic and the limits, folds those of one edit together, and applies the approvals.
// It imports no stage but result, so a verdict depends on nothing that the report does not hold.
package gate
