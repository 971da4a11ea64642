package diagnosis

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

func byDocker(l *line) bool { return l != nil && l.Docker }

// createsContainer matches the calls that apply new settings to a container. Starting or restarting a container keeps its old
// settings.
var createsContainer = all(byDocker, runs("up", "run", "create"))

const recreate = "A restarted container keeps its old settings. Recreate the container after the edit, for example with docker compose up -d."

// dataDirIn returns the data directory of a host's etcd, or "". With Docker it returns the path on the host, because etcd's
// data-dir setting is a path inside the container.
func dataDirIn(s harness.Settings, host string) string {
	dir := setting(s, host, "data-dir")
	seen := s.Hosts[host]
	data := lists.Filter(seen.Files, func(f harness.FileAccess) bool { return f.Object == harness.ObjectData && f.Flag != "wal-dir" })
	isOfPod := slices.ContainsFunc(seen.Supervision, func(s string) bool { return strings.HasPrefix(s, "kubelet:") || strings.HasPrefix(s, "pod:") })
	if isOfPod || data == nil || slices.ContainsFunc(data, func(f harness.FileAccess) bool { return f.Path == dir }) {
		return dir
	}
	return data[0].Path
}

// restoredInContainer returns the remedy for a restore in a container whose data did not reach etcd.
func restoredInContainer(dataDir string) string {
	mount := "the host's etcd directory"
	if below, ok := strings.CutPrefix(dataDir, "/var/lib/docker/volumes/"); ok {
		volume, _, _ := strings.Cut(below, "/")
		mount = "the volume " + volume
	}
	return fmt.Sprintf("Mount %s in the container that runs the restore, so that its --data-dir is the host's %s.", mount, dataDir)
}

// bindMount captures the host's and the container's path of a literal -v.
var bindMount = lazyregexp.New(`\s(?:-v|--volume)[ =]["']?(/[^\s:$]*):(/[^\s:"']*)`)

// describeContainerPath names a path of a container, and its path on the host if the command mounts it from there.
func describeContainerPath(command, dir string) string {
	var deepest, onHost string
	for _, mount := range bindMount.FindAllStringSubmatch(command, -1) {
		target := path.Clean(mount[2])
		if below, ok := strings.CutPrefix(dir+"/", target+"/"); ok && len(target) > len(deepest) {
			deepest = target
			onHost = " (the host's " + path.Join(mount[1], below) + ")"
		}
	}
	return dir + " in a container" + onHost
}

// keptContainer returns the line that started a host's old container after the last change of etcd's files, or nil.
func (d *drill) keptContainer(host string) *line {
	edit := d.lineOf(d.effect(host, harness.ObjectConfiguration))
	if edit == nil {
		return nil
	}
	if l := lastOf(d.after(edit), starts); byDocker(l) && lastOf(d.after(edit), createsContainer) == nil {
		return l
	}
	return nil
}

// forcedContainer detects a container that was created with force-new-cluster, and never again without it.
func (d *drill) forcedContainer(host string) *mistake {
	creator := lastOf(d.on(host), createsContainer)
	if creator == nil {
		return nil
	}
	return &mistake{
		fmt.Sprintf("etcd's container on %s still has force-new-cluster set, so each restart removes all other members.", host),
		"Remove the setting once the member is healthy, and recreate the container, for example with docker compose up -d. A restart is not enough.",
		cmp.Or(d.keptContainer(host), d.forcer(host), creator),
	}
}

// containerNotSupervised detects restart policies under which a reboot would start either no etcd or two.
func containerNotSupervised(d *drill) *mistake {
	if h := d.withProblem(harness.ProblemRestartPolicy); h != nil {
		if d.neverStartedAtBoot(h.Host) { // older evidence does not have the problems before the disaster
			return &mistake{
				text:   problemText(h) + " This problem existed before the disaster.",
				remedy: "Give the container the restart policy unless-stopped in your Compose file or in docker-start, or copy the unit that starts it into the cluster directory.",
			}
		}
		l := lastOf(d.on(h.Host), either(all(byDocker, does(harness.ActionDisable)), createsContainer))
		return &mistake{
			problemText(h), "Set the restart policy of etcd's container before the recovery ends, for example with docker update --restart unless-stopped.",
			l,
		}
	}
	if h := d.withProblem(harness.ProblemSecondContainer); h != nil {
		l := lastOf(d.on(h.Host), runs("rename"), all(byDocker, stops))
		return &mistake{problemText(h), "Remove the old container, or run docker update --restart no for it.", l}
	}
	return nil
}

// notRunning matches the errors of Docker, Compose and runc for an exec in a container that has exited.
var notRunning = lazyregexp.New(`(?i)(container|service) \S+ is (restarting|not running)|cannot exec in a stopped`)

// containerNotRunning detects a command in etcd's container before the recovery has tried to repair the member. Later, the cause
// is whatever keeps etcd down.
func containerNotRunning(d *drill) *mistake {
	f := d.failure
	if f == nil || !notRunning.MatchString(f.output+printed(f.step)) || d.serves(f.Host) {
		return nil
	}
	if d.lastStart(f.Host, asked) != nil || lastOf(d.lines, all(either(restores, addsMember), not(failed))) != nil {
		return nil
	}
	return &mistake{
		"The command cannot enter the container, because a container does not keep running while its etcd is down.",
		"Run the command in a new container with the same volumes, with docker run or docker compose run.", f.line,
	}
}

// runnerInContainer returns the first line of the failed step that runs program in a Docker container, or nil. Shells are not
// recorded as calls, so a shell is found by searching the input line that contains its commands.
func (d *drill) runnerInContainer(program string) *line {
	for _, l := range lists.Filter(d.callsOf(d.failure.Step, d.failure.Host), byDocker) {
		if l.Program == path.Base(program) {
			return l
		}
		for typed := range strings.Lines(l.step.Input) {
			if strings.Contains(typed, l.Text) && slices.Contains(strings.Fields(typed), program) {
				whole := *l
				whole.Text = typed
				return &whole
			}
		}
	}
	return nil
}

// neverStartedAtBoot reports whether a host had neither a unit nor a restart policy for etcd's container before the disaster.
func (d *drill) neverStartedAtBoot(host string) bool {
	before := d.Settings.Before.Hosts[host].Supervision
	return !d.wasSupervisedBy(host, "unit") && (slices.Contains(before, "container:restart=no") || slices.Contains(before, "container:restart=on-failure"))
}

// containerKeys matches the lines of a Compose file or a unit that decide each setting of a container.
var containerKeys = map[string]*lazyregexp.Regexp{
	"ports":      lazyregexp.New(`(?i)port|publish|\b\d{4,5}:\d`),
	"network":    lazyregexp.New(`(?i)network|--net\b`),
	"user":       lazyregexp.New(`(?i)user|uid| -u `),
	"privileges": lazyregexp.New(`privilege|cap.(add|drop)|read.only|security.opt|device|docker\.sock|\b(pid|ipc)\b`),
}

// containerChanger returns the line that changed a setting of a host's container in its files, or else the one that created it.
func (d *drill) containerChanger(host, name string) *line {
	key := containerKeys[name]
	edit := last(d.Effects, func(e harness.StepEffect) bool {
		return e.Host == host && key != nil && slices.ContainsFunc(slices.Concat(e.Added, e.Removed), key.MatchString)
	})
	return cmp.Or(d.editor(edit), d.containerCreator(host))
}

// containerCreator returns the last line that created a lasting container on a host, or nil.
func (d *drill) containerCreator(host string) *line {
	return lastOf(d.on(host), all(createsContainer, not(has("--rm"))), createsContainer)
}

// dataInContainer detects a container that the recovery has created without a lasting mount for etcd's data.
func (d *drill) dataInContainer(host, problem string) *mistake {
	creator := d.containerCreator(host)
	if creator == nil {
		return nil
	}
	if creator.Subcommand == "up" { // its mounts come from a file
		creator = cmp.Or(d.editor(d.edit(host, "")), creator)
	}
	volume := dataDirIn(d.Settings.Before, host)
	if below, ok := strings.CutPrefix(volume, "/var/lib/docker/volumes/"); ok {
		volume, _, _ = strings.Cut(below, "/")
	}
	return &mistake{problem, fmt.Sprintf("Create the container with the volume %s mounted at etcd's data directory, and restore into that volume.", volume), creator}
}

// fillsInContainer matches a `docker cp` into a directory of a container, and a move or a copy inside one.
func fillsInContainer(dir string) test {
	return func(l *line) bool {
		target := l.target()
		return byDocker(l) && inside(target[strings.Index(target, ":")+1:], dir)
	}
}
