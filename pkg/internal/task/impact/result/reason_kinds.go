package result

// The kinds of reasons. A change whose effect is not computed has its field as the kind, and a new warning its rule.
// docs/reference/codes.md is made of these comments.
const (
	// FAIL: more of a route's or cluster's traffic moves to other hosts than `--max-shift` allows.
	//
	// REVIEW: traffic moves, and you have not set `--max-shift`. With `--max-load`, only [some shifts](gate.md#shifts) need review.
	//
	// REVIEW: a new, narrower route takes some requests from another route, and sends them elsewhere. This review is advisory
	// unless the shift is above `--max-shift`.
	//
	// REVIEW: the requests for a subset start or stop falling back to other hosts, and only the old side has routes, as when you
	// compare a proxy with an EDS file. This review is advisory unless the shift is above `--max-shift`.
	//
	// Advisory REVIEW: the shift is within `--max-shift` for idle hosts, but above it with the shares that `least_request` gives
	// [under load](shares.md#shares-under-load).
	ReasonShift = "shift"
	// FAIL: a host's load grows by a larger factor than `--max-load` allows.
	//
	// Advisory REVIEW: you have not set `--max-load`, and a host's load more than doubles. If the gate also reports a `shift`
	// for that cluster, it mentions the load there instead.
	//
	// Advisory REVIEW: the factor is within `--max-load` for idle hosts, but above it with the shares that `least_request` gives
	// [under load](shares.md#shares-under-load).
	ReasonLoad = "load"
	// FAIL: more requests are dropped, find no route or healthy endpoint, or get a direct response with an error.
	//
	// FAIL: a filter chain loses all its network or HTTP filters, or a cluster that may be in use is left with neither the type
	// `EDS` nor a `load_assignment`.
	//
	// REVIEW: the requests for a route's subset would fail, but a filter may choose another subset. This review is advisory if
	// the routes are not compared, as with `--name`.
	//
	// Advisory REVIEW: the requests for a subset would fail, but the input does not show whether any request selects it.
	//
	// REVIEW: you empty a member of an aggregate cluster, so the other members must take its requests.
	ReasonFailures = "failures"
	// FAIL: the change adds an error for which a client rejects the configuration.
	//
	// FAIL: traffic moves to a new cluster whose EDS file is empty, although all old files in that directory had hosts.
	//
	// REVIEW: an error that was already there affects the change.
	ReasonRejected = "rejected"
	// FAIL: a listener or filter chain is gone.
	//
	// FAIL: a cluster or route configuration that is still in use is removed or renamed.
	//
	// FAIL: a file that held configuration is now empty, or holds other text. If the gate already fails because a client rejects
	// that file, the kind is `rejected` instead.
	//
	// REVIEW: a cluster or route configuration is removed or renamed, and the input does not show whether it is in use.
	//
	// REVIEW: you remove hosts from a cluster that serves only requests for a subset, and no route in the input leads to it.
	ReasonRemoved = "removed"
	// FAIL: a file that the configuration names is gone, or a new path leads to no file.
	//
	// REVIEW: an assignment moves from a file that Envoy loads to one that nothing loads.
	//
	// Advisory REVIEW: a new EDS or RDS file is missing, but so are all the others in its directory, so another program
	// probably generates them.
	ReasonMissingFile = "missing-file"
	// FAIL: a cluster keeps at least one of its addresses but none of its ports, as when every endpoint moves from port 80 to
	// 81. If all the addresses are new too, see `new-host`.
	ReasonPort = "port_value"
	// FAIL: more requests reach a cluster with a circuit breaker of 0.
	//
	// REVIEW: a circuit breaker is now 0, but the input shows no requests to its cluster. This review is advisory. If the
	// cluster already existed, lowering its limit also gets an ordinary review of the kind `circuit_breakers`, which `--max-shift`
	// blocks.
	ReasonBreaker = "circuit-breaker-zero"
	// REVIEW: a template that needs a renderer changed, or a change touches or depends on a placeholder.
	//
	// Advisory REVIEW: another file, such as `.env`, changes a variable of a template.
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
	// REVIEW: configuration moves to another directory, key, ConfigMap or Secret, or pods mount other configuration.
	//
	// Advisory REVIEW: edsctl can no longer tell which key of a ConfigMap or Secret a path means, although the key still
	// exists.
	ReasonMount = "mount"
	// Advisory REVIEW with `--base`: an assignment has lost the discovery response around it, which an EDS file needs. edsctl
	// found no bootstrap that loads the file.
	ReasonLostResponse = "lost-response"
	// REVIEW: a new regular expression may exceed Envoy's limit.
	ReasonRegex = "regex-too-large"
	// Advisory REVIEW: a chart, its values or a kustomization changed. Pass `--render` so that the gate can see the effect.
	ReasonUnrendered = "unrendered"
	// Advisory REVIEW: a configuration or rendering changed, and one of its versions cannot be parsed.
	ReasonUnparsed = "unparsed"
	// Advisory REVIEW: a resource or a file with Envoy's configuration changed, and edsctl cannot compare it.
	//
	// Advisory REVIEW: the old side is a file or a pipe without configuration, as after a failed download.
	ReasonNotCompared = "not-compared"
	// Advisory REVIEW: the old side cannot be rendered.
	ReasonBaseUnrendered = "base-unrendered"
	// Advisory REVIEW: a new host has another port or health-check port than the old hosts, or is the only one with a loopback
	// address. The port is not checked if there are at least three old hosts and each has a different port.
	//
	// Advisory REVIEW: a new host has other socket labels than the old hosts, or moving a host changes them. These labels are
	// the `envoy.transport_socket_match` metadata, which selects settings such as TLS.
	ReasonNewHost = "new-host"
	// Advisory REVIEW: a healthy new host gets less than a tenth of the share of a host that leaves.
	ReasonReplacement = "replacement"
	// Advisory REVIEW: Envoy keeps sending requests to a removed host that passes its health checks, or to the old copy of a
	// changed one.
	ReasonHostKept = "removed-host-kept"
	// Advisory REVIEW: only `drop_overloads` changes, which a running Envoy does not apply.
	ReasonDropAlone = "drop-overload-alone-not-propagated"
	// Advisory REVIEW: a running Envoy does not apply a change to an existing endpoint.
	ReasonBlindSpot = "in-place-update-blind-spots"
	// Advisory REVIEW: requests fail, or a host's load more than doubles, while new hosts await their first health check or
	// begin their slow start.
	//
	// Advisory REVIEW: every host that served requests leaves before the new ones are checked.
	ReasonWarmUp = "warm-up"
	// Advisory REVIEW with `--max-load`: a host is no longer marked UNHEALTHY or TIMEOUT.
	ReasonUnhealthyMark = "unhealthy-mark"
	// Advisory REVIEW: one change removes or renames a CDS cluster, and edits the route to it inside an LDS listener. Open
	// connections keep the old route, so their requests fail.
	ReasonOpenConnections = "open-connections"
	// Advisory REVIEW: a DNS name changes.
	ReasonDNSName = "dns-name"
	// Advisory REVIEW: a new host belonged to another cluster before the change.
	ReasonTakenHost = "taken-host"
	// Advisory REVIEW: the only standby priority is gone.
	ReasonStandby = "standby"
	// Advisory REVIEW: a host in service is removed or marked as down, so requests that a strict `stateful_session` pins to it fail.
	ReasonSessions = "strict-session"
	// Advisory REVIEW: a cluster falls below its `cluster_min_healthy_percentages`, so the proxy fails its own health check.
	ReasonNotReady = "not-ready"
	// Advisory REVIEW: traffic starts to reach a cluster with other TLS or protocol settings.
	ReasonUpstream = "upstream-settings"
	// Advisory REVIEW: requests that a route refused are forwarded.
	ReasonUnblocked = "unblocked"
	// Advisory REVIEW: a new route, filter, tracer, log or stats sink names a cluster that does not exist.
	//
	// Advisory REVIEW: you edit a listener, and Envoy may reject both of its versions because a route names such a cluster.
	ReasonUnknownCluster = "unknown-cluster"
	// Advisory REVIEW: a new route or TCP proxy leads to a cluster that loses its requests. The subject is the cluster. If a new
	// warning such as `destination-without-hosts` already reports the loss, the kind is the id of that rule instead.
	ReasonDeadRoute = "dead-route"
	// Advisory REVIEW: a newly selected subset has no hosts, so its requests fall back to others. The subject is the cluster.
	ReasonEmptySubset = "empty-subset"
)
