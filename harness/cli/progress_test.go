package cli

import (
	"os"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/reports"
)

// progressWatcher closes seen when a progress line is written.
type progressWatcher struct {
	seen chan struct{}
	once sync.Once
}

func (w *progressWatcher) Write(p []byte) (int, error) {
	if strings.HasSuffix(string(p), " s)\n") {
		w.once.Do(func() { close(w.seen) })
	}
	return len(p), nil
}

// Each command gets its input only after it has shown progress.
func TestSlowCommandsShowProgress(t *testing.T) {
	s := newStatusApp(t)
	s.call("test quota-exceeded", exitHeld)
	s.console.Patience = time.Millisecond
	rejudge := s.rejudge
	s.must(syscall.Mkfifo("pipe", 0o600))

	for _, line := range []string{"status", "check firedrill-runs", "report record firedrill-runs", "report merge pipe", "report versions pipe"} {
		progress := &progressWatcher{seen: make(chan struct{})}
		s.console.Err = progress
		await := sync.OnceFunc(func() {
			select {
			case <-progress.seen:
			case <-time.After(time.Minute):
				t.Errorf("%s: got no progress, want a line", line)
			}
		})
		s.rejudge = func(dir string) (reports.Report, error) {
			await()
			return rejudge(dir)
		}

		var writer sync.WaitGroup
		if strings.HasSuffix(line, "pipe") {
			writer.Go(func() {
				await()
				if err := os.WriteFile("pipe", nil, 0o600); err != nil {
					t.Error(err)
				}
			})
		}
		s.app.execute(t.Context(), strings.Fields(line))
		writer.Wait()
		await()
	}
}
