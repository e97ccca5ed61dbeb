// Package connect has the flags for control planes, proxies and Kubernetes, and turns them into a connection or a
// subscription. What a command says and records while it is connected belongs here too.
package connect
