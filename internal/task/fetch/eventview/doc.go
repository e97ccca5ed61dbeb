// Package eventview writes what fetch, watch, replay and serve receive or send: assignments, and a line for each event.
package eventview
