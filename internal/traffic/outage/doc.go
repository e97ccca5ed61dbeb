// Package outage answers one question for every command: is a fault of this cluster an outage?
//
// [Of] returns the facts about a cluster of a proxy: why it fails requests, and how sure it is that requests depend on it. [LossOf]
// says how many it loses. [Command.Counts] applies a command's threshold to the facts. No command is the authority, because the
// gate must be stricter than validate.
package outage
