// Package measure computes what the packages clusters and routes both need to know about a change.
//
// [ChangeOf] turns a difference between two messages into a change, and [EffectOf] says whether it can affect requests. [AddLoads]
// takes the simulated traffic of some hosts, and records their highest load factor in a result. The rest compares addresses,
// session affinity, subsets, empty EDS files and the settings with which two clusters connect to their hosts.
package measure
