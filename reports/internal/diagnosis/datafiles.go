package diagnosis

import (
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

const keepDataFiles = "Do not delete files in etcd's data directory. A member that has lost such a file must be replaced or restored."

// dataFilesDeleted detects a member that cannot start because files were deleted from its data directory.
func dataFilesDeleted(d *drill) *mistake {
	for _, host := range d.Hosts {
		e := d.effect(host, harness.ObjectData, harness.ChangeModified, harness.ChangeRemoved, harness.ChangeReplaced, harness.ChangeCreated)
		if e == nil || e.Change != harness.ChangeModified || len(e.Removed) == 0 {
			continue
		}
		exit := d.lastExit(host)
		exitsSince := exit != nil && !exit.Asked && exit.At > e.At
		failsToStart := exitsSince || d.lastWords(host) != ""
		if !failsToStart || d.serves(host) || !d.hasOldData(host) {
			continue
		}
		return &mistake{
			text:   fmt.Sprintf("etcd on %s cannot start, because the recovery removed %s from %s.", host, words.And(e.Removed), e.Name),
			remedy: keepDataFiles,
			line:   d.lineOf(e, all(removes, mentions(e.Name)), removes),
		}
	}
	return nil
}
