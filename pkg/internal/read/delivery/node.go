package delivery

// AskAsProxy advises how to ask a server as one of its proxies.
const AskAsProxy = "pass the proxy's --node-id, or its --bootstrap"

// RefusedNode is the hint for a refusal that may be due to the node.
const RefusedNode = "the server may not know this node; " + AskAsProxy
