// Package model says what a configuration means to a client: its policies, its names, and the resources that one proxy has.
// pkg/eds finds those resources in a file.
package model
