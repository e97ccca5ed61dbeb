package parallel

import (
	"fmt"
	"runtime/debug"
)

// Panic is a recovered panic, with the stack of the goroutine in which it began.
type Panic struct {
	Value any
	Stack []byte
}

func (p *Panic) Error() string { return fmt.Sprint(p.Value) }

// Catch calls f and returns its panic, or nil.
func Catch(f func()) (caught *Panic) {
	defer func() {
		switch value := recover().(type) {
		case nil:
		case *Panic:
			caught = value
		default:
			caught = &Panic{Value: value, Stack: debug.Stack()}
		}
	}()
	f()
	return nil
}

// Go calls f in a new goroutine. The returned function, to be called once, waits for f and repeats its panic, if any,
// because only the waiting goroutine's callers can recover from it.
func Go(f func()) (wait func()) {
	done := make(chan *Panic, 1)
	go func() { done <- Catch(f) }()
	return func() {
		if caught := <-done; caught != nil {
			panic(caught)
		}
	}
}
