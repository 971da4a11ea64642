package fault

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// dataPaths are where a host's etcd has its data.
type dataPaths struct{ dir, wal string }

// pathsOn returns where a host's etcd had its data when it was last started.
func pathsOn(ctx context.Context, h harness.Host) dataPaths {
	state, _ := h.Etcd(ctx) // if the host is unreachable, the caller's next request reports that
	dir := cmp.Or(state.DataDir, harness.DataDir)
	return dataPaths{dir, cmp.Or(state.WALDir, dir+"/member/wal")}
}

func (p dataPaths) database() string { return p.dir + "/member/snap/db" }

// segments is a shell's pattern for the files of the write-ahead log.
func (p dataPaths) segments() string { return words.Quote(p.wal) + "/*.wal" }

// newest returns the last of the files that match a pattern. etcd names its files in the order in which it writes them.
func newest(ctx context.Context, h harness.Host, pattern string) (string, error) {
	out, err := h.Run(ctx, "for f in "+pattern+`; do :; done; test -f "$f" && echo "$f"`)
	if err == nil && out.ExitCode != 0 {
		err = fmt.Errorf("%s: %w", pattern, fs.ErrNotExist)
	}
	return strings.TrimSpace(out.Stdout), err
}

// read streams a file from a host to the function use. The download stops when use returns.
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
	return fmt.Sprintf("firedrill-damage %s %s %d\n", verb, words.Quote(file), offset)
}
