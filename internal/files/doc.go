// Package files finds, reads and replaces files, on disk and in git. It also reads the settings.
package files
