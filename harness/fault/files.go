package fault

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/crew"
)

// newest returns the last of the files that match a pattern. etcd names its files in the order in which it writes them.
func newest(ctx context.Context, h harness.Host, pattern string) (string, error) {
	out, err := h.Run(ctx, "for f in "+pattern+`; do :; done; test -f "$f" && echo "$f"`)
	if err == nil && out.ExitCode != 0 {
		err = fmt.Errorf("%s: %w", pattern, fs.ErrNotExist)
	}
	return strings.TrimSpace(out.Stdout), err
}

// read downloads as much of a file as use reads.
func read(ctx context.Context, h harness.Host, file string, use func(*bufio.Reader)) error {
	r, w := io.Pipe()
	var reader crew.Crew
	reader.Go(func() {
		defer r.Close()
		use(bufio.NewReaderSize(r, 1<<20))
	})
	err := h.Download(ctx, file, w)
	_ = w.Close()
	reader.Wait()
	if errors.Is(err, io.ErrClosedPipe) {
		return nil
	}
	return err
}

func damage(verb, file string, offset int64) string {
	return fmt.Sprintf("firedrill-damage %s %s %d\n", verb, file, offset)
}
