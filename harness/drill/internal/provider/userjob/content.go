package userjob

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/dataset"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/provider/backupfiles"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/snapshot"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// minSnapshot is less than a drill's smallest snapshot has, however well it is compressed.
const minSnapshot = 1 << 10

// read fetches a file, and verifies a copy of it.
func (c *catalog) read(ctx context.Context, h harness.Host, name string) (*content, error) {
	local, err := os.CreateTemp(c.site.Backups.Scratch(), "file")
	if err != nil {
		return nil, err
	}
	defer discard(local)
	if err := backupfiles.Read(ctx, h, name, local); err != nil {
		return nil, err
	}
	found, err := c.examine(ctx, local)
	switch {
	case err != nil || found.doubt == "":
	case c.key != nil:
		return c.decryptWithKey(ctx, local, found)
	case c.cluster.Job.Decrypt != "":
		return c.decrypt(ctx, local, found)
	}
	return found, err
}

func discard(f *os.File) {
	_ = f.Close()
	_ = os.Remove(f.Name()) // the store's Close removes the whole directory
}

// examine describes a finished copy of a file. A copy of a member's database counts, because etcdutl restores it with
// --skip-hash-check.
func (c *catalog) examine(ctx context.Context, local *os.File) (*content, error) {
	// Fetch waits to see whether a recently modified file still grows. Nothing writes to this one.
	if err := os.Chtimes(local.Name(), time.Time{}, time.Unix(0, 0)); err != nil {
		return nil, err
	}
	source, err := snapshot.Locate(ctx, local.Name(), snapshot.Query{})
	if err != nil {
		return nil, err
	}
	defer source.Close()
	copied, err := source.Fetch(ctx, snapshot.Options{SkipHashCheck: true})
	found := &content{size: source.Bytes, packed: copied.Packed}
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
		return &content{size: outer.size, problem: "it cannot be decrypted: " + lastLine(printed.String()), doubt: "the decrypt command in cluster.yaml failed"}, nil
	}
	return c.examineDecrypted(ctx, plain, outer)
}

// examineDecrypted describes an encrypted file by its decrypted copy, and by what was seen without the key.
func (c *catalog) examineDecrypted(ctx context.Context, plain *os.File, outer *content) (*content, error) {
	found, err := c.examine(ctx, plain)
	if err != nil {
		return nil, err
	}
	found.size = outer.size
	found.cipher = cmp.Or(outer.cipher, dataset.CipherOf(nil))
	found.packed = strings.Trim(outer.packed+", "+found.cipher+", "+found.packed, ", ")
	return found, nil
}
