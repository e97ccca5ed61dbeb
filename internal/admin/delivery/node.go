package delivery

// RefusedNode is the hint for a refusal that may be due to the node.
const RefusedNode = "the server may not know this node; pass the proxy's --node-id, or its --bootstrap"
