// Package eventview writes what fetch, watch and replay receive or send: assignments, and a line for each event.
package eventview
