// Package live talks to running systems: control planes, the admin interfaces of proxies, and Kubernetes. Commands open them
// through package source.
package live
