//go:build unix

package operator

import "context"

// Left is the processes that a program left running when it ended.
type Left struct {
	Commands []string // their command lines

	end   context.CancelFunc
	ended chan struct{}
	still []string
	err   error
}

// Ended returns a channel that is closed when all the processes have exited.
func (l *Left) Ended() <-chan struct{} { return l.ended }

// End kills the processes that still run, and returns their command lines.
func (l *Left) End() (still []string, err error) {
	l.end()
	<-l.ended
	return l.still, l.err
}
