package bootstrap

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/fixtures/dataset"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/client"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/withhold"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
	"github.com/etcd-firedrill/firedrill/harness/observe"
	"github.com/etcd-firedrill/firedrill/harness/snapshot"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// Preload is what the cluster has before its clients come.
type Preload struct {
	Generated dataset.Spec  // keys that are made up
	From      string        // where a snapshot of the user's is, instead; "": none
	Info      *dataset.Info // describes From; nil: it is not known
	Aged      bool          // see package ageing
}

// Preload gives every host that the cluster is created on the same snapshot, if the user asked for keys or the
// cluster is aged.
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
		f, err := os.Open(path)
		if err != nil {
			return err
		}
		defer f.Close()
		if err := h.Upload(ctx, snapshotOnHost, 0o600, f); err != nil {
			return err
		}
		return c.restore(ctx, h)
	})
}

// restoreScript restores the snapshot inside the data directory and moves it up, because etcd 3.4 refuses a directory that
// exists.
const restoreScript = `set -e; data=%s wal=%s
%s snapshot restore ` + snapshotOnHost + ` --data-dir "$data/preload"%s
%s
mv "$data/preload/member" "$data/member"
if [ "$wal" != "$data/member/wal" ]; then mkdir -p "$wal"; chmod 700 "$wal"; mv "$data"/member/wal/* "$wal"; fi
rm -r "$data/preload" ` + snapshotOnHost

// restore makes a host's data directory from the snapshot that lies on it.
func (c *Cluster) restore(ctx context.Context, h harness.Host) error {
	hosts := c.Site.Hosts
	flags, _ := hosts.Flags(h.Name())
	at := hosts.DataDir(h.Name())
	member := ""
	for _, name := range []string{"name", "initial-advertise-peer-urls", "initial-cluster", "initial-cluster-token"} {
		member += " --" + name + " " + words.Quote(etcdconfig.Of(flags).Get(name))
	}
	out, err := h.Run(ctx, fmt.Sprintf(restoreScript, words.Quote(at.Dir), words.Quote(at.WAL), hosts.Etcdutl(), member, c.ageCommands()))
	if err != nil {
		return err
	}
	if out.ExitCode != 0 {
		printed := withhold.Error(errors.New(out.Stderr), c.Site.Recorder.Output.EtcdLog) // it quotes the data that it cannot read
		return fmt.Errorf("create the data directory on %s with %s: exit status %d: %w", h.Name(), hosts.Etcdutl(), out.ExitCode, printed)
	}
	return c.Site.GiveToEtcd(ctx, h, at.Dir, at.WAL)
}

// Kept returns what the evidence has of a dataset: no key of the user's own.
func (c *Cluster) Kept(data harness.Dataset) *harness.Dataset {
	if c.Plan.From != "" {
		data.Newest = ""
	}
	return &data
}

// Find makes the user's snapshot a file, if it is not one already.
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

// snapshotFile is the snapshot that the cluster begins with, if it is the drill's own file.
func (c *Cluster) snapshotFile() string { return filepath.Join(c.Site.Recorder.DataDir, "born.db") }

// SetQuota makes room for the preloaded data, and for so many bytes that clients write.
func (c *Cluster) SetQuota(written int64) error {
	const perKey = 64 // beside the value
	bytes := int64(c.Plan.Generated.Keys) * int64(c.Plan.Generated.ValueSize+perKey)
	if c.Plan.From != "" {
		info, err := os.Stat(c.Plan.From)
		if err != nil {
			return fmt.Errorf("inspect the snapshot to preload: %w", err)
		}
		bytes = info.Size()
	}
	c.Site.Provider.FitQuota(bytes, written)
	return nil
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
	if c.Plan.Generated.Keys == 0 && !c.Plan.Aged {
		return "", dataset.Info{}, nil
	}
	path := c.snapshotFile()
	info, err := dataset.Write(ctx, path, c.Plan.Generated)
	return path, info, err
}

const (
	// preloadBatch keys are put in one transaction, of at most preloadBytes unless
	// a single value is larger: etcd takes 128 operations and 1.5 MiB.
	preloadBatch = 100
	preloadBytes = 512 << 10
	// preloadTries is how often a transaction is sent that was not acknowledged
	// within preloadTimeout.
	preloadTries   = 5
	preloadTimeout = 10 * time.Second
)

// PreloadServed puts the keys into a cluster that a procedure has created: it was installed empty, so they
// cannot be there before it serves. If the cluster does not take them, that is a warning, and nothing was
// preloaded.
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

// flush puts the batch in one transaction. One that was not acknowledged is sent again, with the same values: the
// last revision counts.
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
