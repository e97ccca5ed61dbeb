// Package delivery words the reasons why an update does not reach a proxy, so that every command gives the same one.
package delivery

import (
	"fmt"
	"time"

	"github.com/edsctl/edsctl/internal/base/phrase"
)

// Explanation says why a proxy lacks an update, and what to change.
type Explanation struct {
	Code    Code   `json:"code"`
	Message string `json:"message"`
	Fix     string `json:"fix"`
}

// Code identifies an Explanation. The values appear in JSON output.
type Code string

// The codes. docs/reference/codes.md is made of these comments.
const (
	// The server changed the content without changing the version. This is not reported for istiod, which reuses versions by
	// design.
	CodeVersionReused Code = "version_reused"
	// The server has not pushed an update. The proxy is connected, but a new stream gets another version or other content.
	CodeNoPush Code = "no_push"
	// The proxy never received a resource that a new stream gets.
	CodeRequestIgnored Code = "request_ignored"
	// The proxy never received a resource that a new stream gets, and the `update_failure` of that subscription is above 0.
	CodeStreamsBroken Code = "streams_broken"
	// CDS changed the cluster, and no assignment followed. Make the server send the assignment again after each such change.
	CodeNotResent Code = "not_resent"
	// The proxy uses delta xDS, and holds a cluster or listener that the server lacks.
	CodeRemovalNotSent Code = "removal_not_sent"
	// A file differs from what the proxy holds.
	CodeNotDeployed Code = "not_deployed"
	// A bootstrap file differs from the one that the proxy was started with.
	CodeNeedsRestart Code = "needs_restart"
	// The server has listeners, but the bootstrap has no `lds_config` and no static listener.
	CodeNotSubscribed Code = "not_subscribed"
	// The server probably closes connections because the proxy pings it too often. Raise `connection_keepalive.interval` to
	// five minutes.
	//
	// edsctl assumes this if the interval is shorter than that, and the server has closed at least three connections with a
	// GOAWAY. On average, they must have lasted no more than ten minutes or 30 pings, whichever is longer.
	CodePingsRefused Code = "pings_refused"
	// The proxy cannot reach the server. It has no stream, and at least half of its attempts to connect have failed.
	CodeServerDown Code = "server_down"
	// The proxy has no stream, because the server closes most connections without a GOAWAY.
	CodeConnectionsClosed Code = "connections_closed"
	// The cluster that leads to a gRPC server must enable HTTP/2. All its connections have used HTTP/1.1, and none got status
	// 200.
	CodeNeedsHTTP2 Code = "needs_http2"
	// The proxy has no stream, because TLS fails. TLS errors account for most failed connections, or no handshake has
	// succeeded.
	CodeHandshakeFailed Code = "handshake_failed"
	// The proxy cannot open a stream, because a circuit breaker of the server's cluster has overflowed.
	CodeStreamLimit Code = "stream_limit"
	// A response is larger than the proxy accepts.
	CodeTooLarge Code = "too_large"
	// The server does not send the resource to a new stream either, or a gRPC client lacks a listener, route or cluster.
	CodeNotServed Code = "not_served"
	// The server ignores a request that leaves out any of its assignments, as go-control-plane does with `ads=true`. Remove
	// the assignments that no cluster uses, and request the others over ADS, or create the cache with `ads=false`.
	//
	// Such a server also ignores a gRPC client that asks for only one of its listeners.
	//
	// Other servers push nothing while the proxy also asks for an assignment that they lack. Send an empty one with that name.
	CodeWithheld Code = "withheld"
	// The server does not answer the proxy's node at all.
	CodeUnknownNode Code = "unknown_node"
	// The resource is valid, but came in one response with an invalid one.
	CodeResponseRejected Code = "response_rejected"
	// The server keeps sending an update that the proxy rejects. edsctl saw at least five rejections while it read the proxy.
	CodeRejectionLoop Code = "rejection_loop"
	// The proxy uses REST, and its polls have timed out.
	CodePollsTimeOut Code = "polls_time_out"
	// The proxy uses REST, and probably has not polled since the change. Wait, or lower `refresh_delay`. This is reported for
	// saved pages, or if the next poll may be more than 30 seconds away.
	CodeNotPolled Code = "not_polled"
	// The proxy uses REST, and its polls get different assignments in turn.
	CodeReplicasDisagree Code = "replicas_disagree"
	// A resource is out of date because the proxy is not connected. The lost connection is reported separately, and may have its
	// own explanation, such as `server_down`.
	//
	// The proxy's clusters are out of date because one of them is warming. Envoy asks for no more changes to clusters until that
	// one is ready.
	CodeNotListening Code = "not_listening"
)

// VersionReused is for equal versions with different content.
func VersionReused(version string) *Explanation {
	return &Explanation{
		CodeVersionReused,
		fmt.Sprintf("both have version %q, so the server probably reused its version, or its replicas count versions separately", version),
		"give every change a new version, and the same one on all replicas, such as a hash of the content",
	}
}

// NoPush is for a connected proxy whose version is not the server's. An empty version is unknown.
func NoPush(held, served string, hasKeepalive bool) *Explanation {
	x := &Explanation{
		Code:    CodeNoPush,
		Message: fmt.Sprintf("the proxy has version %q and the server %q, so the proxy's stream gets no pushes", held, served),
		Fix:     "make the server push each change to every open stream, on all its replicas",
	}
	switch {
	case held == "" || served == "":
		x.Message = "their versions cannot be compared; probably the server reused its version, or the proxy's stream gets no pushes"
		x.Fix = "give every change a new version, and push it to every open stream"
	case held == served:
		x.Message = fmt.Sprintf("both have version %q, which istiod reuses by design, so the proxy's stream probably gets no pushes", held)
	}
	if !hasKeepalive {
		x.Message += "; without a keepalive, it may be half open"
		x.Fix += "; set connection_keepalive in the HTTP/2 options of the cluster that leads to the server"
	}
	return x
}

// PollsTimeOut is for a REST subscription whose requests have timed out.
func PollsTimeOut(count uint64, timeout time.Duration) *Explanation {
	return &Explanation{
		CodePollsTimeOut,
		fmt.Sprintf("the server is probably too slow, since %d of the proxy's polls have exceeded its request_timeout of %s", count, timeout),
		"raise request_timeout in the api_config_source, or make the server faster",
	}
}

// NotPolled is for a REST subscription that was not seen to poll.
func NotPolled(delay time.Duration) *Explanation {
	return &Explanation{
		CodeNotPolled,
		fmt.Sprintf("the proxy polls only every %s to %s, and probably has not asked since the change", delay, 2*delay),
		"wait for the next poll, or lower refresh_delay",
	}
}

// PollsMissIt is for a REST subscription whose polls do not get what the server sends to edsctl.
func PollsMissIt() *Explanation {
	return &Explanation{
		CodeNoPush,
		"its polls do not get the update, so they probably fail, reach another replica, or are answered with 304",
		"compare the replicas, and read the server's log for the proxy's requests",
	}
}

// ReplicasDisagree is for a REST subscription that goes back and forth between two assignments.
func ReplicasDisagree() *Explanation {
	return &Explanation{
		CodeReplicasDisagree,
		"its polls probably reach replicas of the server that disagree",
		"make all replicas serve the same assignment, or remove the one that is out of date",
	}
}

// RequestIgnored is for a resource that the proxy never received, although a new stream gets it under this version.
func RequestIgnored(version string) *Explanation {
	return &Explanation{
		CodeRequestIgnored,
		fmt.Sprintf("the name is right, since a new stream gets it with version %q; the server probably ignored "+
			"the proxy's changed subscription, or took the version as up to date", version),
		"make the server answer every request that adds resource names, also if the version is unchanged",
	}
}

// StreamsBroken is RequestIgnored for a subscription that has lost its stream some times.
func StreamsBroken(version string, failures uint64) *Explanation {
	return &Explanation{
		CodeStreamsBroken,
		fmt.Sprintf("the name is right, since a new stream gets it with version %q; the proxy's own stream broke "+
			"before it arrived (update_failure is %d)", version, failures),
		`find out what ends the stream; the proxy logs the status with "gRPC config stream", and the server's log may say more`,
	}
}

// NotRequested is for listeners or routes that a starting proxy has not asked for yet.
func NotRequested(warming []string) *Explanation {
	awaited := "its clusters and their endpoints"
	if len(warming) > 0 {
		awaited = "the endpoints of " + phrase.QuotedList(warming, phrase.Few)
	}
	return &Explanation{
		CodeNotListening,
		"Envoy has not asked yet, because it first waits for " + awaited,
		"deliver " + awaited,
	}
}

// NotResent is for a cluster that was changed after its last assignment.
func NotResent() *Explanation {
	return &Explanation{
		CodeNotResent,
		"CDS changed the cluster, and no assignment followed",
		"make the server send the assignment again after each change of its cluster, such as by changing the EDS version too",
	}
}

// RemovalNotSent is for a cluster or listener that a delta client still holds.
func RemovalNotSent() *Explanation {
	return &Explanation{
		CodeRemovalNotSent,
		"with delta xDS a resource stays until it is removed, and the removal was not sent",
		"list deleted resources in removed_resources, also those that a reconnecting proxy names in initial_resource_versions",
	}
}

// NotDeployed is for a file that differs from the proxy. path is the file that the proxy watches, or "" if it asks a server.
func NotDeployed(path string) *Explanation {
	if path == "" {
		return &Explanation{
			CodeNotDeployed,
			"probably the file was not deployed, or the control plane has not pushed it",
			"deploy the file; to see what the control plane sends, pass xds://HOST:PORT in its place",
		}
	}
	return &Explanation{
		CodeNotDeployed,
		"probably the file was not deployed, was edited in place, or is in a Kubernetes volume; Envoy reloads only a file that is moved into place",
		fmt.Sprintf("write a new file beside %s and rename it; for a Kubernetes volume, set watched_directory to its mount point", path),
	}
}

// ReadsFile is for a proxy that differs from a server which it does not ask.
func ReadsFile(path string) *Explanation {
	return &Explanation{
		CodeNotDeployed,
		fmt.Sprintf("the proxy does not ask this server, but reads %s", path),
		"replace that file by renaming a new one, or make the cluster's eds_config name the server",
	}
}

// PingsRefused is for connections that the server keeps closing while the proxy pings at this interval.
func PingsRefused(interval time.Duration) *Explanation {
	return &Explanation{
		CodePingsRefused,
		fmt.Sprintf("the server probably refuses the keepalive pings that the proxy sends every %s (too_many_pings)", interval),
		"raise connection_keepalive.interval to 5 minutes, which gRPC servers allow by default, or lower the server's keepalive enforcement (MinTime)",
	}
}

// ServerDown is for a server that does not accept the connections of a cluster.
func ServerDown(cluster, addresses string) *Explanation {
	return &Explanation{
		CodeServerDown,
		fmt.Sprintf("the server is down or unreachable, since connections to %s fail", addresses),
		fmt.Sprintf("check that the control plane is running and does not keep crashing, and that cluster %q has its address", cluster),
	}
}

// ConnectionsClosed is for a server that accepts the connections of a cluster, and then drops them.
func ConnectionsClosed(cluster string) *Explanation {
	return &Explanation{
		CodeConnectionsClosed,
		"its connections are closed without a GOAWAY, so the server keeps crashing, is down behind a load balancer, or expects TLS",
		fmt.Sprintf("check that the control plane stays up, and that cluster %q has the TLS and HTTP/2 settings that it expects", cluster),
	}
}

// NeedsHTTP2 is for a cluster that calls a gRPC server over HTTP/1.1.
func NeedsHTTP2(cluster string) *Explanation {
	return &Explanation{
		CodeNeedsHTTP2,
		fmt.Sprintf("cluster %q uses HTTP/1.1, but a gRPC server needs HTTP/2", cluster),
		fmt.Sprintf("set explicit_http_config: {http2_protocol_options: {}} in the HttpProtocolOptions of cluster %q, and restart the proxy", cluster),
	}
}

// HandshakeFailed is for TLS errors in the cluster that leads to the server. unverified says that the proxy ended the handshake.
func HandshakeFailed(cluster string, unverified bool) *Explanation {
	x := &Explanation{
		CodeHandshakeFailed,
		"the TLS handshake with the server fails",
		fmt.Sprintf("check that the server uses TLS, and accepts the SNI and client certificate of cluster %q", cluster),
	}
	if unverified {
		x.Message += ", because the proxy does not accept its certificate"
		x.Fix = fmt.Sprintf("check the expiry of the server's certificate, and the trusted_ca and expected names in cluster %q", cluster)
	}
	return x
}

// StreamLimit is for subscriptions that the circuit breaker of the server's cluster refuses.
func StreamLimit(cluster string) *Explanation {
	return &Explanation{
		CodeStreamLimit,
		fmt.Sprintf("the circuit breaker of cluster %q overflows, which leaves no stream for some subscriptions", cluster),
		fmt.Sprintf("raise max_requests and max_pending_requests in the circuit_breakers of cluster %q, or use ADS, which needs one stream", cluster),
	}
}

// TooLarge is for a response that exceeds the client's limit.
func TooLarge(size, limit int) *Explanation {
	return &Explanation{
		CodeTooLarge,
		fmt.Sprintf("the server's response has %d bytes, which exceeds the proxy's message size limit of %d", size, limit),
		"raise the limit (grpc.max_receive_message_length in the channel_args of google_grpc, max_receive_message_length in envoy_grpc), or send less",
	}
}

// NoAssignment is for an assignment that the server lacks. unused are those that it has and no cluster asks for.
func NoAssignment(name string, unused []string) *Explanation {
	x := &Explanation{
		CodeNotServed,
		fmt.Sprintf("the server sends no assignment named %q to this node", name),
		"make the assignment's cluster_name equal the cluster's service_name or, without one, its name",
	}
	if len(unused) > 0 {
		x.Message += ", but has " + phrase.QuotedList(unused, phrase.Few)
	} else {
		x.Fix = "send an assignment with that cluster_name, even an empty one, or remove the cluster"
	}
	return x
}

// NoResource is for a listener, route configuration or cluster that the server has not sent.
func NoResource(kind, name string) *Explanation {
	return &Explanation{
		CodeNotServed,
		fmt.Sprintf("the server has sent no %s named %q to this node", kind, name),
		fmt.Sprintf("make the control plane serve the %s under exactly that name, or correct what refers to it", kind),
	}
}

// Withheld is for a server that answers no request by name while it has assignments that no cluster uses.
func Withheld(unused []string) *Explanation {
	return &Explanation{
		CodeWithheld,
		fmt.Sprintf("the server has %s, which no cluster asks for, and a snapshot cache in ADS mode then withholds all assignments",
			phrase.QuotedList(unused, phrase.Few)),
		"remove or rename that assignment; in go-control-plane, Snapshot.Consistent finds this",
	}
}

// WithheldForMissing is for a proxy that gets no pushes while it also asks for assignments that the server lacks.
func WithheldForMissing(names []string) *Explanation {
	missing := phrase.QuotedList(names, phrase.Few)
	return &Explanation{
		CodeWithheld,
		fmt.Sprintf("the proxy also asks for %s, which the server does not have, so the server probably withholds the whole response", missing),
		fmt.Sprintf("make the server send an empty assignment for %s; in java-control-plane, set allowDefaultEmptyEdsUpdate", missing),
	}
}

// WithheldFromOwnStream is for a server that has an assignment, but answers no request for only some of its assignments.
func WithheldFromOwnStream() *Explanation {
	return &Explanation{
		CodeWithheld,
		"Envoy requests its assignments on separate streams, and a snapshot cache in ADS mode answers only a request for all of them",
		"create the cache with ads=false, or use ads: {} in the eds_config of every cluster",
	}
}

// Withdrawn is for a proxy that has the endpoints of an assignment which the server no longer sends.
func Withdrawn(name string, unused []string) *Explanation {
	x := NoAssignment(name, unused)
	x.Message += "; a client keeps the last endpoints of a withdrawn assignment"
	x.Fix = fmt.Sprintf("to remove the endpoints, send an empty assignment named %q", name)
	if len(unused) > 0 {
		x.Fix += "; if it was renamed, change the cluster's service_name too"
	}
	return x
}

// NeedsRestart is for a bootstrap file that differs from the one that the proxy has loaded.
func NeedsRestart() *Explanation {
	return &Explanation{CodeNeedsRestart, "Envoy reads its bootstrap only at start, so the change needs a restart", "deploy the file, and restart or hot restart the proxy"}
}

// NoLDS is for a proxy without listeners that does not ask for those of its server.
func NoLDS(served []string) *Explanation {
	return &Explanation{
		CodeNotSubscribed,
		"the bootstrap has no lds_config, so Envoy never asks for the server's listeners: " + phrase.QuotedList(served, phrase.Few),
		"add lds_config to dynamic_resources, and restart Envoy",
	}
}

// OutOfTime is for an assignment that was still outstanding when edsctl stopped waiting, although others had come.
func OutOfTime() *Explanation {
	return &Explanation{CodeNotServed, "the time ran out before the server answered this request", "raise --timeout; if that does not help, check that the server has the assignment"}
}

// NoListeners is for a server that answers a node with no listeners.
func NoListeners(node string, hasClusters bool) *Explanation {
	if hasClusters {
		return &Explanation{
			CodeNotServed,
			fmt.Sprintf("the server has no listeners for node %q", node),
			"put the listeners and routes in every snapshot, because one that leaves them out removes them",
		}
	}
	return &Explanation{
		CodeNotServed,
		fmt.Sprintf("the server has no listeners or clusters for node %q", node),
		"check that the node has the id, cluster or metadata by which the server chooses a snapshot",
	}
}

// TypeRefused is for a server that ends a stream with an error when it is asked for a type, such as "RDS".
func TypeRefused(service, text string) *Explanation {
	return &Explanation{
		CodeNotServed,
		fmt.Sprintf("the server does not serve %s, and ends the stream with: %s", service, text),
		fmt.Sprintf("make the control plane serve %s; a MuxCache needs a cache for every type", service),
	}
}

// Unimplemented is for a subscription with a stream of its own to a server that lacks its service.
func Unimplemented(service string) *Explanation {
	return &Explanation{
		CodeNotServed,
		fmt.Sprintf("it opens a separate stream, and the server does not implement the %s service", service),
		"use ads: {} as the config source, or register that service on the server",
	}
}

// Unanswered is for assignments that do not come, if the server does not show what it has. cause is the likely one.
func Unanswered(cause string) *Explanation {
	return &Explanation{CodeNotServed, cause, "make the control plane serve this node an assignment for each EDS cluster, and no others; for a cluster without endpoints, send an empty assignment"}
}

// UnknownNode is for a server that does not answer the proxy's node. cause says how such a server chooses what to send.
func UnknownNode(cause string) *Explanation {
	return &Explanation{CodeUnknownNode, cause, "store the configuration under the node id or cluster that the proxy sends, which /server_info shows"}
}

// ResponseRejected is for a valid resource that came with an invalid one.
func ResponseRejected(invalid, reason string) *Explanation {
	return &Explanation{
		CodeResponseRejected,
		fmt.Sprintf("it came in one response with the assignment of cluster %q, which is not valid: %s", invalid, reason),
		"correct that assignment, and send the response again",
	}
}

// RejectionLoop is for rejections that keep being counted.
func RejectionLoop(rejections uint64, during time.Duration) *Explanation {
	return &Explanation{
		CodeRejectionLoop,
		fmt.Sprintf("the server sends it again after every NACK, in a loop (%d rejections in %s)", rejections, during.Round(100*time.Millisecond)),
		"correct the resource, and make the server wait for a new version after a NACK",
	}
}

// Disconnected is for a difference of a proxy that has no stream.
func Disconnected() *Explanation {
	return &Explanation{CodeNotListening, "the proxy is not connected, so it cannot get the update", "restore the connection to the control plane"}
}

// ClustersPaused is for a change of clusters that has to wait for a warming one.
func ClustersPaused(warming string) *Explanation {
	return &Explanation{
		CodeNotListening,
		fmt.Sprintf("Envoy asks for no more changes of clusters while cluster %q is warming", warming),
		"deliver what that cluster waits for",
	}
}
