// Package whyview writes the causes that why found, and the state of a cluster's endpoints.
package whyview
