package delivery

import "strings"

// AskAsProxy advises how to ask the server at a gRPC target as one of its proxies. The command names the server, because a
// bootstrap often has the address that a container sees, and a bare address beside --bootstrap may be taken for a name.
func AskAsProxy(target string, plaintext bool) string {
	source := "xds://" + target
	if strings.Contains(target, "/") && !strings.HasPrefix(target, "unix:/") { // after xds://, such a slash would begin the names
		source = "--server " + target
	}
	if plaintext {
		source += " --plaintext"
	}
	return "pass the proxy's --node-id, or its bootstrap: edsctl fetch " + source + " --bootstrap FILE"
}
