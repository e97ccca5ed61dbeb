// Package monitor models an xDS client over time: which assignments it holds, which updates it accepts or rejects, and
// what each update does to the traffic. It also takes snapshots of live sources for the commands that read files.
package monitor
