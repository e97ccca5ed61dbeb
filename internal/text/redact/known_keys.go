package redact

import (
	"slices"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
)

// isKnownKey reports whether a control plane defines a key of node metadata, and keeps no secret under it.
// Istio's ANNOTATIONS are missing on purpose: they can hold anything, and istiod reads only a switch among them.
func isKnownKey(key string) bool {
	switch key {
	// Istio
	case "APP_CONTAINERS", "AUTO_REGISTER_GROUP", "BASE", "CLOUDRUN_ADDR", "CLUSTER_ID", "DNS_PROXY_ADDR", "GENERATOR", "IDLE_TIMEOUT",
		"INSTANCE_IPS", "INTERCEPTION_MODE", "ISTIO_PROXY_SHA", "ISTIO_REVISION", "ISTIO_VERSION", "LABELS", "MESH_ID", "NAME", "NAMESPACE",
		"NETWORK", "NODE_NAME", "OUTLIER_LOG_PATH", "OWNER", "PILOT_SAN", "PLATFORM_METADATA", "POD_PORTS", "PROXY_CONFIG",
		"REQUESTED_NETWORK_VIEW", "SERVICE_ACCOUNT", "STATIC_LABELS", "TLS_CLIENT_CERT_CHAIN", "TLS_CLIENT_ROOT_CERT",
		"TLS_SERVER_CERT_CHAIN", "TLS_SERVER_ROOT_CERT", "WORKLOAD_ENTRY", "WORKLOAD_IDENTITY_SOCKET_FILE", "WORKLOAD_NAME",
		"ENVOY_PROMETHEUS_PORT", "ENVOY_STATUS_PORT", "HTTP10", "ROUTER_MODE", "STS_PORT":
	// Consul
	case "envoy_version", "namespace", "node_name", "partition":
	// Gloo and kgateway
	case "role":
	// Kuma
	case "dataplane.admin.address", "dataplane.admin.port", "dataplane.dns.port", "dataplane.proxyType", "dataplane.resource",
		"features", "systemCaPath", "version", "workdir":
	default:
		return key == "INSTANCE_IP" || strings.HasPrefix(key, "TRAFFICDIRECTOR_")
	}
	return true
}

// isKnownPath is isKnownKey for a nested key. Two parts of Istio's PROXY_CONFIG hold the user's variables and headers.
func isKnownPath(path []string) bool {
	isFreeForm := len(path) > 1 && path[0] == "PROXY_CONFIG" && slices.Contains([]string{"proxyMetadata", "readinessProbe"}, path[1])
	return isKnownKey(path[0]) && !isFreeForm
}

// isIstioSetting reports whether a key only sounds like a credential in an Istio node. It holds a switch or the name of a file.
func isIstioSetting(path []string) bool {
	switch strings.Join(path, ".") {
	case "PROXY_CONFIG.controlPlaneAuthPolicy", "TLS_CLIENT_KEY", "TLS_SERVER_KEY", "credential", "file-credential":
		return true
	}
	return false
}

func isIstioNode(node *corev3.Node) bool {
	parts := strings.Split(node.GetId(), "~")
	hasIstioID := len(parts) == 4 && slices.Contains([]string{"sidecar", "router", "waypoint", "ztunnel"}, parts[0])
	return hasIstioID || node.GetMetadata().GetFields()["ISTIO_VERSION"] != nil
}
