package bootstrap

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	clientv3 "go.etcd.io/etcd/client/v3"
	"golang.org/x/crypto/bcrypt"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/ageing"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/client"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// RunEntrypoints gives the members their first start, without data. Preload keeps what their entrypoints or start scripts have set up.
func (c *Cluster) RunEntrypoints(ctx context.Context) (err error) {
	c.runsEntrypoints.Store(true)
	defer c.runsEntrypoints.Store(false)
	if c.first, err = c.Site.Provider.RunEntrypoints(ctx, c.startFirst); err != nil {
		return err
	}
	c.wasStarted = len(c.Site.Recorder.Evidence().Starts) > 0
	c.Site.Recorder.ForgetStarts()
	if c.first == nil || !c.first.Auth {
		return nil
	}

	c.Site.LogIn()
	c.ownHash, err = bcrypt.GenerateFromPassword([]byte(c.Site.Cluster.Admins[site.OwnUser]), bcrypt.DefaultCost)
	return err
}

// RunsEntrypoints reports whether RunEntrypoints is in progress. An entrypoint may start and stop etcd several times.
func (c *Cluster) RunsEntrypoints() bool { return c.runsEntrypoints.Load() }

const firstStartOnHost = "/root/first-start.db"

// uploadFirstStart gives a host the database of the first start, and returns the lines of restoreScript that merge it.
func (c *Cluster) uploadFirstStart(ctx context.Context, h harness.Host) (commands string, err error) {
	if c.first == nil {
		return "", nil
	}
	const merge = "firedrill-merge %s \"$data/preload/member\" %s\n"
	commands = fmt.Sprintf(merge, "auth", firstStartOnHost)
	if !c.Plan.isUsersSnapshot() { // a snapshot of the real cluster has the current keys
		commands += fmt.Sprintf(merge, "keys", firstStartOnHost)
	}
	if c.first.Auth {
		commands += fmt.Sprintf(merge, "admin", words.Quote(site.OwnUser+":"+string(c.ownHash)))
	}
	commands += "rm " + firstStartOnHost + "\n"
	return commands, h.Upload(ctx, firstStartOnHost, 0o600, bytes.NewReader(c.first.Database))
}

// recordDroppedKeys records the keys of the first start that the user's snapshot lacks. The drill does not add them, because a restore
// in production would not either. But the snapshot may be of another cluster.
func (c *Cluster) recordDroppedKeys(ctx context.Context) error {
	if c.first == nil || !c.Plan.isUsersSnapshot() {
		return nil
	}
	keys, err := c.keysOfFirstStart()
	if err != nil {
		return err
	}
	to, err := client.New(site.Endpoints(c.Site.Hosts.Targets()), c.Site.Certificates.TLS)
	if err != nil {
		return err
	}
	defer to.Close()

	var dropped []string
	for _, key := range keys {
		found, err := to.Get(ctx, key, clientv3.WithCountOnly(), clientv3.WithSerializable())
		if err != nil {
			return err
		}
		if found.Count == 0 {
			dropped = append(dropped, key)
		}
	}
	if len(dropped) > 0 {
		what := words.Count(len(dropped), "key") + " from the entrypoint's first start"
		c.Site.Recorder.AddAssumption("no need for %s, which your snapshot lacks", what)
		c.Site.Recorder.AddLimitation(harness.Limitation{Reason: "the snapshot of --preload-from lacks " + what, Terms: dropped})
	}
	return nil
}

func (c *Cluster) keysOfFirstStart() ([]string, error) {
	file := filepath.Join(c.Site.Recorder.DataDir, "first-start.db")
	if err := os.WriteFile(file, c.first.Database, 0o600); err != nil {
		return nil, err
	}
	keys, err := ageing.Keys(file)
	return keys, errors.Join(err, os.Remove(file))
}
