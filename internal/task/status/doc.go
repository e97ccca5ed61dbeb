// Package status compares running proxies with their source and with each other. Start with package drift.
package status
