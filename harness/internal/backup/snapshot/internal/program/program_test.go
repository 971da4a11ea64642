package program

import (
	"strings"
	"testing"
)

func TestOnlyTheLastLinesOfStandardErrorAreKept(t *testing.T) {
	cmd, stderr := Command(t.Context(), "sh", "-c", "yes warning | head -n 500000 >&2; echo last >&2")
	if err := cmd.Run(); err != nil {
		t.Fatal(err)
	}
	if tail := stderr.Tail; len(tail) > 32<<10 || !strings.HasPrefix(tail, "warning\n") || !strings.HasSuffix(tail, "last\n") {
		t.Errorf("%d bytes are kept: %.20q", len(tail), tail)
	}
}
