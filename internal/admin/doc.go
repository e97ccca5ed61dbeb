// Package admin reads what a proxy reports about itself: its admin pages and its logs.
package admin
