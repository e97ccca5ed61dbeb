// Package impact works out what replacing one version of a configuration with another does: what changes, and where the traffic
// moves. [CompareAll] takes the two sides and returns a report, which [gate.Judge] turns into a verdict.
//
// This package divides the sides into pairs of scopes, such as declared environments and builds, and merges their reports. It also
// chooses the notes that go with the verdict. Start with CompareAll, and with compareSides, which lists the steps for one pair.
//
// The packages below it are the stages:
//
//   - side indexes one version.
//   - match pairs the two versions, and finds the age of each error: old, doubtful or new.
//   - clusters, routes and files have the steps, which compare the pairs. The first two compute figures with measure.
//   - result holds what they find.
//   - gate applies a team's limits and approvals to that.
//
// The stages are tested together, in this package, because each test compares two whole inputs. Only a few helpers have tests
// beside them.
package impact
