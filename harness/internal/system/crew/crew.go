package crew

import (
	"fmt"
	"runtime/debug"
	"sync"
)

// Crew is a group of goroutines. Wait panics if one of them did. The zero value is ready for use.
type Crew struct {
	running sync.WaitGroup

	mu    sync.Mutex
	crash error // the first panic
}

// Go runs do in a new goroutine.
func (c *Crew) Go(do func()) {
	c.running.Go(func() {
		if crash := Caught(do); crash != nil {
			c.mu.Lock()
			defer c.mu.Unlock()
			if c.crash == nil {
				c.crash = crash
			}
		}
	})
}

// Wait waits for all goroutines to return. If one of them panicked, Wait panics with a *Crash.
func (c *Crew) Wait() {
	c.running.Wait()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.crash != nil {
		panic(c.crash)
	}
}

// Crash is a panic with the stack of the goroutine that it happened in.
type Crash struct {
	Value any
	Stack []byte
}

func (c *Crash) Error() string { return fmt.Sprintf("%v\n%s", c.Value, c.Stack) }

// Crashed makes a Crash of what recover returned. Call it in the deferred function, where the
// stack is still that of the panic.
func Crashed(value any) *Crash {
	if c, ok := value.(*Crash); ok {
		return c
	}
	return &Crash{Value: value, Stack: debug.Stack()}
}

// Surely calls do and returns its error, or a *Crash if do panics.
func Surely(do func() error) (err error) {
	if crash := Caught(func() { err = do() }); crash != nil {
		return crash
	}
	return err
}

// Caught runs do. If that panics, the error is the *Crash.
func Caught(do func()) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = Crashed(p)
		}
	}()
	do()
	return nil
}
