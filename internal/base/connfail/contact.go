package connfail

import "sync/atomic"

// Contact records how far the requests to a server have come, which tells the kinds of silence apart.
type Contact struct {
	HasSent    atomic.Bool // a connection has taken a request
	HasHeaders atomic.Bool // a gRPC server has begun or ended a response

	RefusesClusters atomic.Bool // the request for the clusters of named assignments has ended with an error
	AwaitsClusters  atomic.Bool // named assignments are held back, or not yet polled, until that request is answered
	IgnoresClusters atomic.Bool // that wait has expired
}
