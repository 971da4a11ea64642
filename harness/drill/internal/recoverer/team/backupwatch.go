package team

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// backupDepth is how many levels of a backup location are searched. A job may create directories for the year, month and day.
const backupDepth = 5

// backupCopies tracks the backups in one directory or bucket, so that the debrief can name the command that removed them.
type backupCopies struct {
	host     string // "": the workstation, which also reaches the buckets
	location string
	found    time.Duration // the time of the first inspection

	mu   sync.Mutex        // held during an inspection
	sums map[string]string // the checksums of the backups that are still there, by their original path
}

// findBackupCopies inspects the backup locations of all system containers.
func (g *GameDay) findBackupCopies(ctx context.Context) []*backupCopies {
	var all []*backupCopies
	for _, location := range g.seat.backupLocations() {
		all = append(all, &backupCopies{location: location})
		if harness.InS3(location) {
			continue
		}
		for _, h := range g.site.Hosts.WithOthers() {
			all = append(all, &backupCopies{host: h.Name(), location: location})
		}
	}

	isBackup := map[string]bool{}
	for _, file := range g.site.Backups.Files() {
		isBackup[path.Base(file)] = true
	}
	return crew.Map(all, func(c *backupCopies) *backupCopies {
		c.found = g.recorder.Now()
		c.sums, _ = g.listFiles(ctx, c) // a host that is off has no backups to track
		maps.DeleteFunc(c.sums, func(file, _ string) bool { return !isBackup[path.Base(file)] })
		return c
	})
}

// listFiles returns the checksums of the files that are in a location now.
func (g *GameDay) listFiles(ctx context.Context, c *backupCopies) (map[string]string, error) {
	ctx, cancel := context.WithTimeout(ctx, inspectTimeout)
	defer cancel()
	if c.host == "" {
		h, err := g.site.Provider.Workstation(ctx)
		if err != nil {
			return nil, err
		}
		return g.plan.ListFiles(ctx, h, c.location, backupDepth, "")
	}
	for _, h := range g.site.Hosts.WithOthers() {
		if h.Name() == c.host {
			return g.plan.ListFiles(ctx, h, c.location, backupDepth, path.Join(g.site.Provider.Member(c.host).DataDir, "member"))
		}
	}
	return nil, harness.ErrHostGone
}

// noteRemovedBackups records the backups that a step has removed or overwritten.
func (g *GameDay) noteRemovedBackups(call bastion.Call, step harness.StepRecord) {
	if !g.state.hasBegun() {
		return
	}
	for _, c := range g.backupCopies {
		if !c.isDueAfter(call, step) {
			continue
		}
		if names := g.takeMissing(c); names != nil {
			text := fmt.Sprintf("The command removed or overwrote %s in %s: %s.", words.Count(len(names), "backup"), c, words.And(names))
			g.state.keepMove(&g.state.kept.RemovedBackups, harness.WrongMove{At: step.At, Step: step.Number, By: step.By, Host: step.Host, Text: text})
		}
	}
}

// takeMissing returns the names of the backups that have gone since the last inspection. A renamed backup is still there.
func (g *GameDay) takeMissing(c *backupCopies) (names []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	hostWasLost := g.recorder.Evidence().Gone[c.host] > c.found
	if len(c.sums) == 0 || hostWasLost {
		return nil
	}
	now, err := g.listFiles(g.watching, c)
	if err != nil {
		c.sums = nil // otherwise a later command could get the blame
		return nil
	}
	left := slices.Collect(maps.Values(now))
	for _, file := range slices.Sorted(maps.Keys(c.sums)) {
		if !slices.Contains(left, c.sums[file]) {
			names = append(names, path.Base(file))
			delete(c.sums, file)
		}
	}
	return names
}

// isDueAfter reports whether to inspect the location after a step. Every machine reaches a bucket, but reading one is slow, so
// that is not done between the commands of a script.
func (c *backupCopies) isDueAfter(call bastion.Call, step harness.StepRecord) bool {
	if harness.InS3(c.location) {
		reported, _ := realstep.Of(call)
		usesSSH := strings.Contains(step.Command, "ssh ") // such a line counts as read-only on its own machine
		return reported.Kind == realstep.Typed && (!step.Looks || usesSSH)
	}
	return step.Host == c.host && !step.Looks
}

func (c *backupCopies) String() string {
	if harness.InS3(c.location) {
		return c.location
	}
	return strings.TrimSuffix(c.location, "/") + " on " + cmp.Or(c.host, "the workstation")
}
