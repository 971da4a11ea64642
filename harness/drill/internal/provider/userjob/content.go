package userjob

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/provider/backupfiles"
	"github.com/etcd-firedrill/firedrill/harness/internal/backup/snapshot"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// minSnapshot is less than a drill's smallest snapshot has, however well it is compressed.
const minSnapshot = 1 << 10

// read verifies a file while it arrives, and copies it to also. A backup can have gigabytes, so only its snapshot is written to
// this machine's disk.
func (c *catalog) read(ctx context.Context, h harness.Host, name string, also io.Writer) (*content, error) {
	examine := c.examine
	if c.key != nil {
		examine = c.examineWithKey
	} else if c.cluster.Job.Decrypt != "" {
		examine = c.examineWithCommand
	}

	arriving, w := io.Pipe()
	defer arriving.Close() // ends the reader after a panic
	var readErr error
	var reading crew.Crew
	reading.Go(func() {
		defer func() { w.CloseWithError(readErr) }()
		readErr = backupfiles.Read(ctx, h, name, io.MultiWriter(w, also))
	})
	found, err := examine(ctx, arriving)
	_, _ = io.Copy(io.Discard, arriving) // its only error is readErr
	reading.Wait()
	if readErr != nil {
		return nil, readErr
	}
	return found, err
}

// examineWithCommand is examine for a job whose files may need the user's command to decrypt them.
func (c *catalog) examineWithCommand(ctx context.Context, r io.Reader) (*content, error) {
	local, err := os.CreateTemp(c.site.Backups.Scratch(), "file")
	if err != nil {
		return nil, err
	}
	defer discard(local)
	size, err := io.Copy(local, r)
	if err != nil {
		return nil, err
	}
	found, err := c.examine(ctx, io.NewSectionReader(local, 0, size))
	if err != nil || found.doubt == "" {
		return found, err
	}
	return c.decrypt(ctx, local, found)
}

func discard(f *os.File) {
	_ = f.Close()
	_ = os.Remove(f.Name()) // the store's Close removes the whole directory
}

// meter counts the bytes of a reader, and keeps its error.
type meter struct {
	r     io.Reader
	bytes int64
	err   error // never io.EOF
}

func (m *meter) Read(p []byte) (int, error) {
	n, err := m.r.Read(p)
	m.bytes += int64(n)
	if err != nil && err != io.EOF { // an error that wraps io.EOF is not the end
		m.err = err
	}
	return n, err
}

// size reads the rest, and returns the number of all bytes.
func (m *meter) size() (int64, error) {
	_, _ = io.Copy(io.Discard, m) // m keeps the error
	return m.bytes, m.err
}

// examine reads a file to its end, and describes it. A copy of a member's database counts, because etcdutl restores it with
// --skip-hash-check.
func (c *catalog) examine(ctx context.Context, r io.Reader) (*content, error) {
	metered := &meter{r: r}
	copied, err := snapshot.FromReader(metered).Fetch(ctx, snapshot.Options{SkipHashCheck: true})
	size, readErr := metered.size()
	if readErr != nil {
		if err == nil {
			readErr = errors.Join(readErr, copied.File.Close())
		}
		return nil, readErr
	}

	found := &content{size: size, packed: copied.Packed}
	if err == nil {
		found.revision, err = c.adopt(ctx, copied)
	}
	if !snapshot.IsUnfit(err) && errors.As(err, new(*hint.Error)) { // a limit, or an archive with several snapshots
		found.problem = words.FirstLine(err.Error())
		found.doubt = "the drill cannot extract the backup"
		return found, nil
	}
	if !snapshot.IsUnfit(err) {
		return found, err
	}
	found.problem = words.FirstLine(err.Error())
	if found.size >= minSnapshot && errors.Is(err, dataset.ErrOpaque) {
		found.doubt = "the drill cannot open the backup, unless backup-job in cluster.yaml has a command to decrypt it"
		found.cipher = dataset.CipherOf(err)
	}
	return found, nil
}

// adopt checks the pages of an unpacked snapshot, and keeps it until the next release.
func (c *catalog) adopt(ctx context.Context, copied snapshot.Copy) (revision int64, err error) {
	var facts dataset.Facts
	if err = dataset.CheckPages(ctx, copied.File); err == nil {
		facts, err = dataset.ExamineFile(copied.File)
	}
	if _, known := c.unpacked[facts.Revision]; known || err != nil {
		return facts.Revision, errors.Join(err, copied.File.Close())
	}
	c.unpacked[facts.Revision] = copied
	return facts.Revision, nil
}

// decrypt runs the user's command on a host of the job, and describes its output.
func (c *catalog) decrypt(ctx context.Context, encrypted *os.File, outer *content) (*content, error) {
	hosts := hostsOf(ctx, c.site, c.cluster)
	if len(hosts) == 0 {
		return nil, harness.ErrHostOff
	}
	plain, err := os.CreateTemp(c.site.Backups.Scratch(), "plain")
	if err != nil {
		return nil, err
	}
	defer discard(plain)
	var printed strings.Builder
	streams := harness.Streams{In: io.NewSectionReader(encrypted, 0, outer.size), Out: plain, Err: &printed}
	limit := fmt.Sprint(c.site.Limit(runTimeout).Seconds())
	code, err := hosts[0].machine.Exec(ctx, []string{"/usr/bin/timeout", limit, "/bin/sh", "-c", c.cluster.Job.Decrypt}, streams)
	if err != nil {
		return nil, err
	}
	if code != 0 {
		return &content{size: outer.size, problem: "it cannot be decrypted: " + errorIn(c.site, printed.String()), doubt: "the decrypt command in cluster.yaml failed"}, nil
	}
	if _, err := plain.Seek(0, io.SeekStart); err != nil {
		return nil, err
	}
	return c.examineDecrypted(ctx, plain, outer)
}

// examineDecrypted describes an encrypted file by its decrypted copy, and by what was seen without the key.
func (c *catalog) examineDecrypted(ctx context.Context, plain io.Reader, outer *content) (*content, error) {
	found, err := c.examine(ctx, plain)
	if err != nil {
		return nil, err
	}
	found.size = outer.size
	found.cipher = cmp.Or(outer.cipher, dataset.CipherOf(nil))
	found.packed = strings.Trim(outer.packed+", "+found.cipher+", "+found.packed, ", ")
	return found, nil
}
