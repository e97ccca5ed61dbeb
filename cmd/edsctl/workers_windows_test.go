package main

import (
	"os"
	"testing"
)

func pathWithWorkers(*testing.T) string { return os.Getenv("PATH") }

func workerMain() { panic("workers need Unix sockets") }
