// Package clusters compares assignments and clusters. [New] takes a comparison, and each step adds what it finds to its report:
//
//   - [Comparer.CompareAssignments] lists the changes of each pair of assignments, and simulates both versions. It then adds the
//     load of the hosts, and what happens in a running Envoy before it reaches the final state. It returns the effects that
//     the stages routes and files take.
//   - [Comparer.CompareClusters] compares the clusters that have no assignment in the input.
//   - [Comparer.CheckSubsets] runs after the routes were compared, and judges the requests to subsets that none of them has shown.
//   - [Comparer.FindLeftOut] records the proxies that ask for a changed assignment, but were not checked, and asks for a review.
package clusters
