// Package serve serves files over xDS. Package reload keeps the last good version of each, and server talks to the clients.
package serve
