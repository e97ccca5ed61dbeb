// Package side indexes one version of a configuration. [NewIndex] takes a [Side], which is what was loaded, and returns an [Index]
// of its files, proxies and clusters.
//
// The index answers the questions that need no second version: at which [Place] a message is written, which clusters a [Proxy]
// uses, and where the requests for one of its targets go. The steps of a comparison also record in it which of these have changed.
package side
