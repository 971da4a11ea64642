package backups

import (
	"context"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// removeDeadline bounds the removal of one old backup.
const removeDeadline = 30 * time.Second

// retain applies the retention policy after a new backup was stored. A removal in progress is completed even if the job is
// stopped, because a partly removed backup would look valid but could not be restored.
func (b *Backups) retain(ctx context.Context) {
	for _, name := range exceeding(b.Job.Keep, b.List(), b.recorder.Now()) {
		if ctx.Err() != nil {
			return
		}
		if err := b.withdraw(ctx, name); err != nil {
			b.recorder.Broke("", err)
			return
		}
		b.mu.Lock()
		for i := range b.taken {
			if b.taken[i].Name == name {
				b.taken[i].Removed = b.recorder.Now()
			}
		}
		b.mu.Unlock()
		b.recorder.SayRoutine(harness.BackupEvent, "", "backup %s was removed by the retention policy", name)
	}
}

// exceeding returns the stored backups that exceed the retention count or age, oldest first. It never includes the newest
// backup.
func exceeding(keep harness.Retention, taken []harness.Backup, now time.Duration) (names []string) {
	newer := 0
	for _, one := range slices.Backward(taken) {
		if !one.KeptAt(now) {
			continue
		}
		if newer > 0 && ((keep.Count > 0 && newer >= keep.Count) || (keep.Age > 0 && now-one.Begun > keep.Age)) {
			names = append(names, one.Name)
		}
		newer++
	}
	slices.Reverse(names)
	return names
}
