package userjob

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"

	"filippo.io/age"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// equip installs what the job needs besides its files. It is called again when hosts may have been replaced.
func (j *Job) equip(ctx context.Context) error {
	if j.cluster.HasStarterJob() {
		if err := j.supplyKeyAndStore(ctx); err != nil {
			return fmt.Errorf("give the backup job the drill's key and store: %w", err)
		}
	}
	return j.scheduler.equip(ctx)
}

// Scripts that write their standard input to a file that only its owner can read.
const (
	writeAsRoot = `umask 077 && cat >"$1"`
	writeInHome = `umask 077 && cd "$(getent passwd "$2" | cut -d: -f6)" && cat >"$1" && chown -- "$2" "$1"`
)

// supplyKeyAndStore configures the starter job. Only the workstation gets the private key.
func (j *Job) supplyKeyAndStore(ctx context.Context) (err error) {
	if j.catalog.key == nil {
		if j.catalog.key, err = age.GenerateX25519Identity(); err != nil {
			return err
		}
	}
	settings := starterSettings(j.cluster, j.catalog.key.Recipient())
	for _, h := range j.hosts(ctx) {
		if slices.Contains(j.configured, h.machine) {
			continue // a fault may have filled its disk
		}
		if err := runWithInput(ctx, h.machine, settings, writeAsRoot, layout.StarterJobSettings); err != nil {
			return err
		}
		j.configured = append(j.configured, h.machine)
	}

	workstation, err := j.site.Provider.Workstation(ctx)
	if err != nil {
		return err
	}
	j.site.Recorder.AddAssumption("the backup job is installed on your nodes, and the operator has its private key")
	return runWithInput(ctx, workstation, j.catalog.key.String()+"\n", writeInHome, layout.StarterJobKey, j.cluster.SSHUser)
}

// starterSettings returns the content of layout.StarterJobSettings. The drill's network storage is not a mount point.
func starterSettings(c *layout.Cluster, key *age.X25519Recipient) string {
	lines := []string{"destination=" + words.Quote(c.Job.Files[0]), "public_keys=" + key.String(), "require_mount=no"}
	if c.S3 != nil && len(c.S3.Endpoints) > 0 {
		lines = append(lines, "s3_endpoint="+words.Quote(c.S3.Endpoints[0]))
	}
	if c.Auth != nil && !c.Auth.ByCertificate && len(c.Auth.Passwords) > 0 {
		user := slices.Min(slices.Collect(maps.Keys(c.Auth.Passwords)))
		lines = append(lines, "export ETCDCTL_USER="+words.Quote(user+":"+c.Auth.Passwords[user]))
	}
	return strings.Join(lines, "\n") + "\n"
}

func runWithInput(ctx context.Context, h harness.Host, input, script string, args ...string) error {
	var printed strings.Builder
	streams := harness.Streams{In: strings.NewReader(input), Err: &printed}
	code, err := h.Exec(ctx, append([]string{"/bin/sh", "-c", script, "sh"}, args...), streams)
	if err == nil && code != 0 {
		return fmt.Errorf("exit status %d on %s: %s", code, h.Name(), lastLine(printed.String()))
	}
	return err
}

// decryptWithKey describes a backup of the starter job. The key stays in memory, so it cannot reach the run directory.
func (c *catalog) decryptWithKey(ctx context.Context, encrypted *os.File, outer *content) (*content, error) {
	plain, err := os.CreateTemp(c.site.Backups.Scratch(), "plain")
	if err != nil {
		return nil, err
	}
	defer discard(plain)

	decrypted, err := age.Decrypt(io.NewSectionReader(encrypted, 0, outer.size), c.key)
	if err == nil {
		_, err = io.Copy(plain, decrypted)
	}
	if errors.As(err, new(*os.PathError)) { // this machine's disk has failed
		return nil, err
	}
	if err != nil {
		return &content{size: outer.size, problem: "it cannot be decrypted: " + words.FirstLine(err.Error())}, nil
	}
	return c.examineDecrypted(ctx, plain, outer)
}
