// Package dev has helpers for tests, and the generators of the manual. The product never imports it.
package dev
