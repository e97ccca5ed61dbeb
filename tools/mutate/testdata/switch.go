// Package mutantswitch applies the one mutation that is enabled. While none is, it records those that would change a value.
// It communicates through the files of a directory that is named in PATH, because scripts pass no other variable on to edsctl.
package mutantswitch

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
)

type integer interface {
	~int | ~int8 | ~int16 | ~int32 | ~int64 | ~uint | ~uint8 | ~uint16 | ~uint32 | ~uint64
}

type number interface{ integer | ~float32 | ~float64 }

// maxUses stops a loop that no longer ends, before it exhausts the memory.
const maxUses = 20_000_000

var (
	runDir  = findRunDir()
	enabled = sync.OnceValue(func() int {
		data, err := os.ReadFile(filepath.Join(runDir, "enabled"))
		if err != nil { // a test has replaced PATH
			return -1
		}
		id, _ := strconv.Atoi(string(data))
		return id
	})
	traced sync.Map
	uses   atomic.Int64
)

func findRunDir() string {
	for _, dir := range filepath.SplitList(os.Getenv("PATH")) {
		if strings.HasPrefix(dir, runPrefix) {
			return dir
		}
	}
	return runPrefix
}

func mutate(id int, changesValue bool) bool {
	switch {
	case !changesValue:
		return false
	case enabled() == 0:
		trace(id)
	case enabled() == id && uses.Add(1) > maxUses:
		os.Exit(3)
	}
	return enabled() == id
}

func trace(id int) {
	if _, seen := traced.LoadOrStore(id, true); seen {
		return
	}
	f, err := os.OpenFile(filepath.Join(runDir, "trace"), os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		panic(err)
	}
	fmt.Fprintln(f, id)
	_ = f.Close()
}

func Negate(id int, result bool) bool { return result != mutate(id, true) }

func Compare[T cmp.Ordered](id int, a T, op string, b T) bool {
	if a == b {
		return (op == "<=" || op == ">=") != mutate(id, true)
	}
	if op[0] == '<' {
		return a < b
	}
	return a > b
}

func Sign[T number](id int, x T) T {
	if mutate(id, x != 0) {
		return -x
	}
	return x
}

func One[T number](id int, _ T) T { return Sign(id, T(1)) }

func Calculate[T number](id int, a T, op string, b T) T {
	if op == "+" || op == "-" {
		if (op == "+") != mutate(id, b != 0) {
			return a + b
		}
		return a - b
	}
	if (op == "*") != mutate(id, b != 1) {
		return a * b
	}
	return a / b
}

func Remainder[T integer](id int, a T, _ string, b T) T {
	if mutate(id, true) {
		return a * b
	}
	return a % b
}
