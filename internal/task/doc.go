// Package task has one folder for each large command, with the logic that decides its result and the view that words it.
package task
