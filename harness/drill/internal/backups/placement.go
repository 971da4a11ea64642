package backups

import (
	"context"
	"fmt"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Placement describes how the drill's backups are copied into system containers.
type Placement struct {
	Latest     string // the file name of the newest backup
	OnlyLatest bool   // older backups get no copy
	// Prepare makes the copies before the fault. It is called with Backups.Once, because no newer backup will follow.
	Prepare func(context.Context, harness.Backup) error
}

// prepare calls Placement.Prepare, if it applies.
func (b *Backups) prepare(ctx context.Context, one harness.Backup) error {
	if !b.Once || b.Placement == nil || !one.Kept() {
		return nil
	}
	return b.Placement.Prepare(ctx, one)
}

// DatedFile returns the file name of an older backup in system containers.
func (b *Backups) DatedFile(one harness.Backup) string {
	return b.KeptTime(one).UTC().Format("snapshot-20060102-150405.db")
}

// SetFile records the file name of a backup's copy in system containers.
func (b *Backups) SetFile(name, file string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for i := range b.taken {
		if b.taken[i].Name == name {
			b.taken[i].File = file
		}
	}
}

// Files maps each backup's name to the file name that operators see. It omits backups without a file. Before the backups are
// copied into system containers, it returns the names that they would get, so that a game day's dashboard does not reveal when
// the fault occurs.
func (b *Backups) Files() map[string]string {
	files := map[string]string{}
	for _, one := range b.List() {
		if b.Placement == nil || b.ByUser() { // if the user's job overwrites its file, the name ends with the revision
			files[one.Name] = strings.TrimSuffix(one.Name, fmt.Sprint("@", one.Revision))
		} else if one.File != "" {
			files[one.Name] = one.File
		}
	}
	kept, _ := b.NewestFirst() // the scenario may take no backups
	if b.Placement == nil || len(files) > 0 || len(kept) == 0 {
		return files
	}

	files[kept[0].Name] = b.Placement.Latest
	if !b.Placement.OnlyLatest {
		for _, one := range fewOlder(kept, kept[0]) {
			files[one.Name] = b.DatedFile(one)
		}
	}
	return files
}
