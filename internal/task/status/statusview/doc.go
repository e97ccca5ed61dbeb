// Package statusview writes how proxies differ from their source or from each other.
package statusview
