// Package status has the flags, help and run function of edsctl status. Package drift compares the proxies.
package status
