package diagnosis

import (
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
)

// applicationAwaitsRevision detects an application that was down until the drill advanced the revision.
func applicationAwaitsRevision(d *drill) *mistake {
	restored := d.hosts(d.restored)
	if restored == nil || d.violated(broken) != nil {
		return nil
	}
	for _, app := range d.Applications {
		if w := app.Wait(harness.AfterRevisionAdvanced); w != nil && w.Status == harness.ApplicationUp {
			return &mistake{
				text:   fmt.Sprintf("The restore rolled the revision back, and the application %s fails until etcd passes the old revision again.", app.Name),
				remedy: "Raise the revision by more than the number of writes since the backup, for example with --bump-revision 1000000000 --mark-compacted.",
				line:   d.restoreFor(restored[0]),
			}
		}
	}
	return nil
}

func applicationDown(d *drill) *mistake {
	return d.failedApplication(harness.AfterRecovery, "etcd is back, but the application %s does not work: %s.",
		"At the end, resume or restart the application, and wait until its check passes.")
}

func applicationDownAfterReboot(d *drill) *mistake {
	return d.failedApplication(harness.AfterPowerCuts, "The application %s worked after the recovery, but not after the power failure test: %s.",
		"Check that the application starts at boot with the files that the recovery left, and that it reconnects to etcd.")
}

// failedApplication blames an application only if etcd itself is healthy. The arguments of format are the application's name
// and its error.
func (d *drill) failedApplication(stage harness.ApplicationStage, format, remedy string) *mistake {
	if d.violated(broken) != nil {
		return nil
	}
	for _, app := range d.Applications {
		if w := app.Wait(stage); w != nil && w.Status == harness.ApplicationDown {
			return &mistake{text: fmt.Sprintf(format, app.Name, w.Text), remedy: remedy}
		}
	}
	return nil
}
