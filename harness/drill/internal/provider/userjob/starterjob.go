package userjob

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"filippo.io/age"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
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
		user, password := c.Auth.Operator()
		lines = append(lines, "export ETCDCTL_USER="+words.Quote(user+":"+password))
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

// ageHeader begins each file that age has encrypted.
const ageHeader = "age-encryption.org/"

// examineWithKey is examine for the starter job. The key stays in memory, so it cannot reach the run directory.
func (c *catalog) examineWithKey(ctx context.Context, r io.Reader) (*content, error) {
	metered := &meter{r: r}
	file := bufio.NewReader(metered)
	if head, _ := file.Peek(len(ageHeader)); string(head) != ageHeader { // a reader returns its error again
		found, err := c.examine(ctx, file)
		if err == nil {
			found.doubt = "" // no other key or command could make it a backup of this job
		}
		return found, err
	}

	var found *content
	decrypted, damage := age.Decrypt(file, c.key)
	if damage == nil {
		plain := &meter{r: decrypted}
		var err error
		if found, err = c.examineDecrypted(ctx, plain, &content{cipher: "age"}); err != nil && plain.err == nil {
			return nil, err
		}
		damage = plain.err
	}
	if damage != nil {
		found = &content{problem: "it cannot be decrypted: " + words.FirstLine(damage.Error())}
	}

	var err error
	found.size, err = metered.size()
	return found, err
}
