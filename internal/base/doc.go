// Package base has small helpers, and the types that every other folder needs.
package base
