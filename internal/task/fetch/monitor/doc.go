// Package monitor models an xDS client over time: which assignments it holds, which updates it accepts or rejects, and
// what each update does to the traffic.
package monitor
