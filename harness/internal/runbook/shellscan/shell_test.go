package shellscan

import (
	"fmt"
	"io/fs"
	"strings"
	"testing"
)

// commandSet is an Observer that collects command lines.
type commandSet map[string]bool

func (commandSet) Read(string) (string, error)     { return "", fs.ErrNotExist }
func (commandSet) Inherited(string) (string, bool) { return Unknown, true }
func (commandSet) Writes(_, _ string)              {}
func (commandSet) Skips(*Script)                   {}

func (c commandSet) Runs(argv []string) bool {
	c[strings.Join(argv, " ")] = true
	return true
}

func TestNestedLoopsOverHostsAreReadToTheEnd(t *testing.T) {
	script := "f0() { ping $1; }\n"
	for level := range 10 {
		script += fmt.Sprintf("f%d() { for host in a b c d e; do f%d $host; done; }\n", level+1, level)
	}
	script += "f10\nfor host in x y; do f0 $host; done\n"

	got := commandSet{}
	s := New("/", got)
	s.Source(&Script{Text: script})
	if s.Exhausted() || len(got) != 7 || !got["ping y"] {
		t.Errorf("got %v after %d statements, want a ping of each of the seven hosts", got, s.statements)
	}
}
