package layout

import (
	"path"
	"slices"
)

func (s service) startCommands() []assignment {
	return slices.Concat(s["ExecStartPre"], s["ExecStart"], s["ExecStartPost"])
}

// missingEnvironmentFiles warns of the files without which systemd does not start a backup job's service (systemd.exec(5),
// "EnvironmentFile="). They are not errors, because the hosts' image or another unit may supply them.
func (n *node) missingEnvironmentFiles(unit string, s service) (warnings []Warning) {
	job := n.scratch()
	job.Unit = unit
	for _, a := range s["EnvironmentFile"] {
		pattern, err := job.expandSpecifiers(a.value)
		isRequired := path.IsAbs(pattern) // an optional file starts with "-"
		if err == nil && isRequired && len(job.glob(pattern)) == 0 {
			warnings = append(warnings, Warning{
				Problem: "the cluster directory lacks the backup job's EnvironmentFile", Subject: pattern, Place: a.place,
				Hint: "systemd does not start the job without it; copy it into the node's directory, and replace its secrets",
			})
		}
	}
	return warnings
}
