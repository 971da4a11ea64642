package bootstrap

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/backup/snapshot"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/client"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dbsize"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/observe"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Preload describes the data that the cluster has before its clients start.
type Preload struct {
	Generated dataset.Spec  // synthetic keys
	From      string        // location of a user's snapshot to use instead; "": none
	Info      *dataset.Info // describes From; nil: it is not known
	Aged      bool          // simulate a long-running cluster: see package ageing
}

func (p Preload) isUsersSnapshot() bool { return p.From != "" && p.Info == nil }

// Preload restores the same snapshot on every founding host, if the user asked for initial data, Plan.Aged is set, an
// entrypoint has run, or etcd cannot create its write-ahead log.
func (c *Cluster) Preload(ctx context.Context) (err error) {
	path, info, err := c.file(ctx)
	if err != nil || path == "" {
		return err
	}
	if path == c.snapshotFile() {
		defer func() { err = errors.Join(err, os.Remove(path)) }()
	}
	if c.Plan.From != "" || c.Plan.Generated.Keys > 0 {
		c.Site.Cluster.KeyOwners.Preloaded = info.Revision
		c.Site.Recorder.SetPreloaded(c.Kept(info.Dataset))
		c.Site.Recorder.Say(harness.DrillEvent, "", "preloading %s (%d bytes)", words.Count(int(info.Dataset.Keys), "key"), info.Dataset.Bytes)
	}
	founders := c.founders()
	return c.Site.Hosts.Everywhere(ctx, func(ctx context.Context, h harness.Host) error {
		if !slices.Contains(founders, h.Name()) {
			return nil // it joins later and gets everything from the others
		}
		if err := c.Site.Upload(ctx, h, snapshotOnHost, 0o600, path); err != nil {
			return err
		}
		return c.restore(ctx, h)
	})
}

// restoreScript restores the snapshot inside the data directory and moves it up, because etcd 3.4 refuses a directory that
// exists. It moves only files, because the directories above them may be mount points. The drill has already verified or
// computed the checksum.
const restoreScript = `set -e; data=%s wal=%s
%s snapshot restore ` + snapshotOnHost + ` --skip-hash-check --data-dir "$data/preload"%s
%s
mkdir -p "$data/member/snap" "$wal"
chmod 700 "$data/member" "$data/member/snap" "$wal"
mv "$data"/preload/member/snap/* "$data/member/snap"
mv "$data"/preload/member/wal/* "$wal"
rm -r "$data/preload" ` + snapshotOnHost

// restore creates a host's data directory from the uploaded snapshot.
func (c *Cluster) restore(ctx context.Context, h harness.Host) error {
	hosts := c.Site.Hosts
	flags, _ := hosts.Flags(h.Name())
	at := hosts.DataDir(h.Name())
	var member strings.Builder
	for _, name := range []string{"name", "initial-advertise-peer-urls", "initial-cluster", "initial-cluster-token"} {
		member.WriteString(" --" + name + " " + words.Quote(etcdconfig.Of(flags).Get(name)))
	}
	merge, err := c.uploadFirstStart(ctx, h)
	if err != nil {
		return err
	}
	out, err := h.Run(ctx, fmt.Sprintf(restoreScript, words.Quote(at.Dir), words.Quote(at.WAL), hosts.Etcdutl(), member.String(), merge+c.ageCommands()))
	if err != nil {
		return err
	}
	if out.ExitCode != 0 {
		printed := record.WithholdInError(errors.New(out.Stderr), c.Site.Recorder.Output.EtcdLog) // etcdutl quotes data that it cannot read
		return fmt.Errorf("create the data directory on %s with %s: exit status %d: %w", h.Name(), hosts.Etcdutl(), out.ExitCode, printed)
	}
	return c.Site.GiveToEtcd(ctx, h, at.Dir, at.WAL)
}

// Kept returns a dataset's summary for the evidence. It omits the newest key if the data comes from a user's snapshot.
func (c *Cluster) Kept(data harness.Dataset) *harness.Dataset {
	if c.Plan.From != "" {
		data.Newest = ""
	}
	return &data
}

// Find resolves Plan.From to a local snapshot file, fetching the snapshot if necessary.
func (c *Cluster) Find(ctx context.Context) (err error) {
	if c.Plan.From == "" {
		return nil
	}
	c.Plan.From, err = snapshot.File(ctx, c.Plan.From, snapshot.Query{}, c.snapshotFile())
	if err != nil {
		return fmt.Errorf("preload: %w", err)
	}
	return nil
}

// snapshotFile returns the path at which the drill stores a generated or fetched initial snapshot.
func (c *Cluster) snapshotFile() string { return filepath.Join(c.Site.Recorder.DataDir, "born.db") }

// SetQuota sizes etcd's storage quota for the preloaded data, plus the given number of bytes that clients will write.
func (c *Cluster) SetQuota(ctx context.Context, written int64) error {
	var err error
	if c.preloaded, err = c.preloadedBytes(ctx); err != nil {
		return err
	}
	c.Site.Recorder.DatabaseBytes = c.preloaded
	c.Site.Provider.FitQuota(c.preloaded, written)
	return nil
}

// generatedBytes estimates the size of the generated database. It measures a sample if the size matters, because the unused
// part of each page depends on the size of the values.
func (c *Cluster) generatedBytes(ctx context.Context) (int64, error) {
	const perKey = 64 // bytes in addition to the value
	spec := c.Plan.Generated
	least := int64(spec.Keys) * int64(spec.ValueSize+perKey)
	if !dbsize.IsLarge(least) {
		return least, nil
	}
	fitting, err := dataset.KeysFor(ctx, c.Site.Recorder.DataDir, least, spec.ValueSize)
	if err != nil {
		return 0, err
	}
	return least / int64(fitting) * int64(spec.Keys), nil
}

func (c *Cluster) preloadedBytes(ctx context.Context) (int64, error) {
	if c.Plan.From == "" {
		return c.generatedBytes(ctx)
	}
	info, err := os.Stat(c.Plan.From)
	if err != nil {
		return 0, fmt.Errorf("inspect the snapshot to preload: %w", err)
	}
	return info.Size(), nil
}

const snapshotOnHost = "/root/born.db"

func (c *Cluster) file(ctx context.Context) (string, dataset.Info, error) {
	if c.Plan.From != "" && c.Plan.Info != nil {
		return c.Plan.From, *c.Plan.Info, nil
	}
	if c.Plan.From != "" {
		info, err := dataset.Read(ctx, c.Plan.From, c.Site.Recorder.Evidence().TrafficPrefix)
		return c.Plan.From, info, err
	}
	needsLog := slices.ContainsFunc(c.founders(), func(host string) bool { return c.Site.Provider.Member(host).LogIsMountPoint })
	if c.Plan.Generated.Keys == 0 && !c.Plan.Aged && !needsLog && !c.wasStarted {
		return "", dataset.Info{}, nil
	}
	path := c.snapshotFile()
	info, err := dataset.Write(ctx, path, c.Plan.Generated)
	return path, info, err
}

const (
	// preloadBatch and preloadBytes limit the keys and bytes in one transaction, because etcd accepts at most 128 operations
	// and 1.5 MiB. A larger value gets its own transaction.
	preloadBatch = 100
	preloadBytes = 512 << 10
	// preloadTries is the number of attempts for each transaction, and preloadTimeout limits each attempt.
	preloadTries   = 5
	preloadTimeout = 10 * time.Second
)

// PreloadServed writes the generated keys into a running cluster. It is for scenarios whose procedure installs an empty
// cluster, which cannot be preloaded from a snapshot. If the writes fail, it logs a warning and records no preloaded data.
func (c *Cluster) PreloadServed(ctx context.Context, targets []observe.Target) error {
	if c.Plan.Generated.Keys == 0 {
		return nil
	}
	if err := observe.FreshServed(ctx, targets); err != nil {
		c.Site.Recorder.Say(harness.WarningEvent, "", "nothing is preloaded, because no member serves requests: %v", err)
		return ctx.Err()
	}
	to, err := client.New(site.Endpoints(targets), c.Site.Certificates.TLS)
	if err != nil {
		return err
	}
	defer to.Close()
	loader := &loader{client: to, digest: observe.NewDigest()}
	for key, value := range c.Plan.Generated.Pairs() {
		if err = loader.add(ctx, key, value); err != nil {
			break
		}
	}
	if err == nil {
		err = loader.flush(ctx)
	}
	if err != nil {
		c.Site.Recorder.Say(harness.WarningEvent, "", "the keys could not be preloaded: %v", err)
		return ctx.Err()
	}
	loaded := loader.digest.Sum()
	c.Site.Recorder.SetPreloaded(&loaded)
	c.Site.Recorder.SayRoutine(harness.DrillEvent, "", "preloaded %s (%d bytes)", words.Count(int(loaded.Keys), "key"), loaded.Bytes)
	return nil
}

// loader puts keys in batches, and hashes what was acknowledged.
type loader struct {
	client *clientv3.Client
	digest *observe.Digest
	batch  [][2][]byte
	bytes  int
}

func (l *loader) add(ctx context.Context, key, value []byte) error {
	size := len(key) + len(value)
	if len(l.batch) == preloadBatch || (len(l.batch) > 0 && l.bytes+size > preloadBytes) {
		if err := l.flush(ctx); err != nil {
			return err
		}
	}
	l.batch = append(l.batch, [2][]byte{key, value})
	l.bytes += size
	return nil
}

// flush writes the batch in one transaction. It retries an unacknowledged transaction with the same values, and hashes the
// revision of the last attempt.
func (l *loader) flush(ctx context.Context) error {
	if len(l.batch) == 0 {
		return nil
	}
	puts := make([]clientv3.Op, 0, len(l.batch))
	for _, kv := range l.batch {
		puts = append(puts, clientv3.OpPut(string(kv[0]), string(kv[1])))
	}
	var resp *clientv3.TxnResponse
	var err error
	for range preloadTries {
		once, cancel := context.WithTimeout(ctx, preloadTimeout)
		resp, err = l.client.Txn(once).Then(puts...).Commit()
		cancel()
		if err == nil || ctx.Err() != nil {
			break
		}
	}
	if err != nil {
		return fmt.Errorf("put %s and %d more: %w", l.batch[0][0], len(l.batch)-1, err)
	}
	for _, kv := range l.batch {
		if err := l.digest.Add(kv[0], kv[1], resp.Header.Revision); err != nil {
			return err
		}
	}
	l.batch = l.batch[:0]
	l.bytes = 0
	return nil
}
