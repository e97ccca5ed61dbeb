// Package simulate runs what-ifs, sweeps and limits over the shares that pkg/simulate computes. Start with package scenario.
package simulate
