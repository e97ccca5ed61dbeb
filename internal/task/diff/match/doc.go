// Package match pairs two versions of a configuration. [PairSides] takes them and returns a [Comparison] with the pairs of their files,
// proxies and assignments. The steps in the packages clusters, routes and files compare those pairs, and add what they find to its
// report.
//
// It also gives each error in a changed file an age, when a step first needs it. An error is a finding for which a client rejects
// something. An obstacle is an error outside the simulated resource that keeps Envoy from loading it, such as a missing node.
// The steps follow the [Age]:
//
//   - An old error is set aside, a doubtful one needs review, and a new one fails.
//   - Traffic that a client newly rejects fails, unless a real proxy may load the file.
//   - An error that is old, or that has the rule and field of an old one, is left out of the simulation, so that the rest of the
//     change is judged as usual. A change to a cluster with such an error, or new requests to one, also need review. The old error
//     must be in the same cluster, unless a route is simulated.
package match
