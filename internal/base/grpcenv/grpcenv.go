// Package grpcenv reads the environment variables that turn the features of a gRPC client on or off.
package grpcenv

import "strings"

// Env looks up a variable. If it is nil, none is set.
type Env func(string) string

// Enables reports whether a feature that is off by default is on.
func (env Env) Enables(variable string) bool {
	return env != nil && strings.EqualFold(env(variable), "true")
}

// Disables reports whether a feature that is on by default is off.
func (env Env) Disables(variable string) bool {
	return env != nil && strings.EqualFold(env(variable), "false")
}
