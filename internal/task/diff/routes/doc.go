// Package routes compares bootstraps, listeners and routes. [New] takes a comparison and the effects of its changed clusters, and
// each step adds results to its report:
//
//   - [Comparer.CompareProxies] walks each pair of proxies from the bootstrap down to the routes. It simulates the routes whose
//     traffic may change, and the requests that another route takes over.
//   - [Comparer.CheckNotServed] reports the resources that a client asks a server for in vain.
//   - [Comparer.ReviewDeadRoutes] and [Comparer.ReviewEmptySubsets] simulate the targets of added and edited routes. They run after
//     the files were compared, so that they do not repeat an error or a warning.
package routes
