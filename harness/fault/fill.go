package fault

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/supervisor"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// FillDisk gives a disk a capacity, and fills it with logs in its directory audit-logs. Deleting or truncating any file
// makes room. The logs are sparse, so they cost the real disk nothing.
type FillDisk struct {
	onDisk
	Who harness.Selector
}

func (f FillDisk) String() string {
	return fmt.Sprintf("fill the disk of %s with old logs", f.Who.Words())
}

// Inject returns when the disks are full. An etcd there exits at its next write, and does not start again.
func (f FillDisk) Inject(ctx context.Context, s harness.Strike) ([]string, error) {
	return onEachHost(ctx, s, f, f.Who, f.fill)
}

const (
	mebibyte    = 1 << 20
	gibibyte    = 1 << 30
	currentLog  = 32 * mebibyte // the size of today's log; deleting only that file frees too little for a lasting recovery
	rotatedLogs = 4
)

func (f FillDisk) fill(ctx context.Context, h harness.Host) error {
	host, ok := h.(harness.Impairable)
	if !ok {
		return errors.New("this runtime does not support disk faults")
	}
	space, err := host.DiskSpace(ctx)
	if err != nil {
		return err
	}
	// Without the logs there is room for the data four times, so a recovery can keep copies.
	capacity := cmp.Or(space.Capacity, (4*space.Used/gibibyte+1)*gibibyte)
	if err := supervisor.Run(ctx, h, writeLogs(space.Mount+"/audit-logs", capacity-space.Used)); err != nil {
		return err
	}
	return host.Impair(ctx, harness.Impairment{Text: f.String(), Disk: &harness.DiskFault{Capacity: capacity}})
}

// writeLogs returns a script that creates log files with the given total size in dir: one for today, and one for each of the
// previous rotatedLogs weeks.
func writeLogs(dir string, bytes int64) string {
	if bytes <= 0 {
		return ""
	}
	var script strings.Builder
	script.WriteString("set -e\nmkdir -p " + words.Quote(dir) + "\n")
	now := time.Now().UTC()
	rotated := max(0, bytes-currentLog) / rotatedLogs / mebibyte * mebibyte
	for week := rotatedLogs; week >= 0; week-- {
		size := rotated
		written := now.AddDate(0, 0, -7*week)
		if week == 0 {
			size = bytes - rotatedLogs*rotated
		}
		file := dir + "/audit-" + written.Format("2006-01-02T15-04-05") + ".log"
		script.WriteString("touch " + words.Quote(file) + "\n" + damage("truncate", file, size))
		script.WriteString("touch -d " + written.Format(time.RFC3339) + " " + words.Quote(file) + "\n")
	}
	return script.String()
}
