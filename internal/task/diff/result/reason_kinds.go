package result

// The kinds of reasons. A change whose effect is not computed has its field as the kind, and a new warning its rule.
// docs/reference/codes.md is made of these comments.
const (
	// FAIL: more of a route's or cluster's traffic moves to other hosts than `--max-shift` allows.
	//
	// REVIEW: you have not set `--max-shift`, and traffic [moves in a way that needs review](gate.md#shifts).
	//
	// REVIEW: a new, narrower route takes some requests from another route, and sends them elsewhere.
	//
	// REVIEW: the routes to a subset are not compared, and more of that subset's traffic moves than `--max-shift` allows.
	//
	// REVIEW: the shift is within `--max-shift` for idle hosts, but above it with the shares that `least_request` gives
	// [under load](shares.md#shares-under-load).
	ReasonShift = "shift"
	// FAIL: a host's load grows by a larger factor than `--max-load` allows.
	//
	// REVIEW: the [true load is unknown](gate.md#unknown-loads), and the estimate is above `--max-load` or there is none.
	//
	// REVIEW: you have not set `--max-load`, and a host's load more than doubles.
	//
	// REVIEW: the factor is within `--max-load` for idle hosts, but above it with the shares that `least_request` gives
	// [under load](shares.md#shares-under-load).
	ReasonLoad = "load"
	// FAIL: more requests are dropped, find no route or healthy endpoint, or get a direct response with an error.
	//
	// FAIL: a filter chain loses all its network or HTTP filters, or a cluster that may be in use is left with neither the type
	// `EDS` nor a `load_assignment`.
	//
	// REVIEW: the requests for a route's subset would fail, but a filter may choose another subset.
	//
	// REVIEW: requests would fail if a proxy got the new hosts before the new cluster and routes.
	//
	// REVIEW: the requests for a subset would fail, but the input does not show whether any request selects it.
	//
	// REVIEW: you empty a member of an aggregate cluster, so the other members must take its requests.
	ReasonFailures = "failures"
	// FAIL: the change adds an error for which a client rejects the configuration.
	//
	// FAIL: traffic moves to a new cluster whose EDS file is empty, although all old files in that directory had hosts.
	//
	// REVIEW: an error that was already there affects the change, as when you edit a listener that Envoy rejects in both versions.
	ReasonRejected = "rejected"
	// FAIL: a listener or filter chain is gone.
	//
	// FAIL: a cluster or route configuration that is still in use is removed or renamed.
	//
	// FAIL: a file that held configuration is now empty, commented out, or holds other text. If the gate already fails because a client rejects
	// that file, the kind is `rejected` instead.
	//
	// REVIEW: a cluster or route configuration is removed or renamed, and the input does not show whether it is in use.
	//
	// REVIEW: a running proxy has a listener from LDS, and the LDS file that you compare it with has none.
	//
	// REVIEW: you remove hosts from a cluster that serves only requests for a subset, and no route in the input leads to it.
	ReasonRemoved = "removed"
	// FAIL: a file that the configuration names is gone, or a new path leads to no file.
	//
	// REVIEW: an assignment moves from a file that Envoy loads to one that nothing loads.
	//
	// REVIEW: you compare only a part of the configuration without `--base`, and the CDS file with the cluster is gone.
	//
	// REVIEW: a new bootstrap names a file that is missing.
	//
	// REVIEW: a new EDS or RDS file is missing, but so are all the others in its directory, so another program
	// probably generates them.
	ReasonMissingFile = "missing-file"
	// FAIL: a route remains, but an earlier one now takes all its requests and sends them elsewhere. The subject is the earlier route.
	//
	// REVIEW: the hidden route is new, or its requests keep their destination.
	ReasonShadowed = "route-shadowed"
	// FAIL: a cluster keeps at least one of its addresses but none of its ports, as when every endpoint moves from port 80 to
	// 81. If all the addresses are new too, see `new-host`.
	ReasonPort = "port_value"
	// FAIL: more requests reach a cluster with a circuit breaker of 0.
	//
	// REVIEW: a circuit breaker is now 0, but the input shows no requests to its cluster.
	ReasonBreaker = "circuit-breaker-zero"
	// REVIEW: a template that needs a renderer changed, or a change touches or depends on a placeholder.
	//
	// REVIEW: another file, such as `.env`, changes a variable of a template.
	ReasonTemplate = "template"
	// REVIEW: an Istio, Gateway API or Ingress object, a Service or a workload changed. Either istiod did not translate it, or
	// its output does not show the effect.
	ReasonMeshObject = "mesh-object"
	// REVIEW: a changed file contains Envoy's type URLs, but edsctl can compare it only as text.
	ReasonUnreadResource = "unread-resource"
	// REVIEW: a file that the configuration names changed, such as a Lua script, a certificate or an SDS file. Runtime
	// directories are not read.
	ReasonReferencedFile = "referenced-file"
	// REVIEW: a git submodule changed, and its files are not compared.
	ReasonSubmodule = "submodule"
	// REVIEW with `--base`: a file of configuration conflicts with the base, or git is older than 2.38 and the base has commits that
	// your branch lacks. Merge the base, or rebase onto it.
	ReasonUnmerged = "unmerged"
	// REVIEW: configuration moves to another directory, key, ConfigMap or Secret, or pods mount other configuration.
	//
	// REVIEW: edsctl can no longer tell which key of a ConfigMap or Secret a path means, although the key still
	// exists.
	ReasonMount = "mount"
	// REVIEW with `--base`: an assignment has lost the discovery response around it, which an EDS file needs. edsctl
	// found no bootstrap that loads the file.
	ReasonLostResponse = "lost-response"
	// REVIEW: a new regular expression may exceed Envoy's limit.
	ReasonRegex = "regex-too-large"
	// REVIEW: a chart, its values or a kustomization changed. Pass `--render` so that the gate can see the effect.
	//
	// FAIL with `--base`: you change or remove the `render` command of an environment, and the old one fails on the new files.
	// It is a REVIEW if you have only renamed the command's files.
	ReasonUnrendered = "unrendered"
	// REVIEW: a configuration or rendering changed, and one of its versions cannot be parsed.
	ReasonUnparsed = "unparsed"
	// REVIEW: a resource or a file with Envoy's configuration changed, and edsctl cannot compare it.
	//
	// REVIEW: a proxy asks for a changed assignment, but was not linked with it. Adding, replacing or restoring hosts is exempt.
	//
	// REVIEW with `--base`: a glob in `--cluster` cannot be applied to the base, as when you delete one of its clusters.
	//
	// REVIEW: the old version is a file or a pipe without configuration, as after a failed download.
	ReasonNotCompared = "not-compared"
	// REVIEW: the old version cannot be rendered.
	ReasonBaseUnrendered = "base-unrendered"
	// REVIEW: a new host has another port or health-check port than the old hosts, or is the only one with a loopback
	// address. The port is not checked if there are at least three old hosts and each has a different port.
	//
	// REVIEW: a new host has other socket labels than the old hosts, or moving a host changes them. These labels are
	// the `envoy.transport_socket_match` metadata, which selects settings such as TLS.
	ReasonNewHost = "new-host"
	// REVIEW: a healthy new host gets less than a tenth of the share of a host that leaves.
	ReasonReplacement = "replacement"
	// REVIEW: Envoy keeps sending requests to a removed host that passes its health checks, or to the old copy of a
	// changed one.
	ReasonHostKept = "removed-host-kept"
	// REVIEW: only `drop_overloads` changes, which a running Envoy does not apply.
	ReasonDropAlone = "drop-overload-alone-not-propagated"
	// REVIEW: a running Envoy does not apply a change to an existing endpoint.
	ReasonBlindSpot = "in-place-update-blind-spots"
	// REVIEW: requests fail, or a host's load more than doubles, while new hosts await their first health check or
	// begin their slow start.
	//
	// REVIEW: every host that served requests leaves before the new ones are checked.
	ReasonWarmUp = "warm-up"
	// REVIEW, except with `--max-shift` alone: a host loses the mark UNHEALTHY or TIMEOUT. Set it to HEALTHY to show that you mean it.
	ReasonUnhealthyMark = "unhealthy-mark"
	// REVIEW: one change removes or renames a CDS cluster, and edits the route to it inside an LDS listener. Open
	// connections keep the old route, so their requests fail.
	ReasonOpenConnections = "open-connections"
	// REVIEW: a DNS name changes.
	ReasonDNSName = "dns-name"
	// REVIEW: a new host belonged to another cluster before the change.
	ReasonTakenHost = "taken-host"
	// REVIEW: the only standby priority is gone.
	ReasonStandby = "standby"
	// REVIEW: a host in service is removed or marked as down, so requests that a strict `stateful_session` pins to it fail.
	ReasonSessions = "strict-session"
	// REVIEW: a cluster falls below its `cluster_min_healthy_percentages`, so the proxy fails its own health check.
	ReasonNotReady = "not-ready"
	// REVIEW: traffic starts to reach a cluster with other TLS or protocol settings.
	ReasonUpstream = "upstream-settings"
	// REVIEW: requests that a route refused are forwarded.
	ReasonUnblocked = "unblocked"
	// REVIEW: a new route, filter, tracer, log or stats sink names a cluster that does not exist.
	//
	// REVIEW: the input has only some of the clusters, and a new route names one that neither it nor an old route has.
	//
	// REVIEW: you edit a listener, and Envoy may reject both of its versions because a route names such a cluster.
	ReasonUnknownCluster = "unknown-cluster"
	// REVIEW: a new route or TCP proxy leads to a cluster that loses its requests. The subject is the cluster. If a new
	// warning such as `destination-without-hosts` already reports the loss, the kind is the id of that rule instead.
	ReasonDeadRoute = "dead-route"
	// REVIEW: a newly selected subset has no hosts, so its requests fall back to others. The subject is the cluster.
	ReasonEmptySubset = "empty-subset"
)
