package userjob

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/provider/backupfiles"
)

// redating is the change of a timestamp in the names of a place.
type redating struct {
	place    place
	from, to string
}

func (f file) isPackedAs(format string) bool {
	return slices.Contains(strings.Split(f.content.packed, ", "), format)
}

// redate changes a timestamp inside the files that were just renamed, because a runbook may derive the name of the snapshot from
// that of its archive. It records a limitation if that is not possible.
func (c *catalog) redate(ctx context.Context, r redating) error {
	var archives []string
	isEncrypted := false
	for _, f := range c.usable() {
		if f.place() == r.place && strings.Contains(f.relativePath(), r.to) && (f.isPackedAs("tar") || f.isPackedAs("zip")) {
			archives = append(archives, f.relativePath())
			isEncrypted = isEncrypted || f.content.cipher != ""
		}
	}
	mayBeText := func(f file) bool { return f.place() == r.place && !f.isUsable() }
	if r.from == r.to || (len(archives) == 0 && !slices.ContainsFunc(c.files, mayBeText)) {
		return nil
	}

	err := c.onEachMachine(ctx, r.place, func(machine harness.Host) (err error) {
		done := false
		if !isEncrypted {
			done, err = backupfiles.Redate(ctx, machine, r.place.location, r.from, r.to, archives)
		}
		if err == nil && !done {
			const reason = "the drill has renamed a backup in %s from %s to %s, but cannot change the names inside it, as with an " +
				"encrypted or signed archive; backups with seconds in their names are not renamed"
			terms := []string{r.to}
			for _, name := range archives { // a file of checksums still has the former name
				terms = append(terms, path.Base(strings.ReplaceAll(name, r.to, r.from)))
			}
			c.site.Recorder.AddLimitation(harness.Limitation{Reason: fmt.Sprintf(reason, r.place.location, r.from, r.to), Terms: terms})
		}
		return err
	})
	if err != nil {
		return err
	}
	return c.scan(ctx)
}

// backdateNewest moves the files of the last good run back by one step, for a runbook to find.
func (h *history) backdateNewest(ctx context.Context) error {
	if err := h.arrange(ctx, scene{age: 1}); err != nil {
		return err
	}
	changes := map[redating]bool{}
	for _, d := range h.datedBackups() {
		changes[redating{d.file.place(), d.name.Stamp(), d.name.StampAt(h.timeOf(1))}] = true
	}
	for r := range changes {
		if err := h.catalog.redate(ctx, r); err != nil {
			return err
		}
	}
	return nil
}
