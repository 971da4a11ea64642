package clusterimport

import (
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/crontab"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// backupJob is a scheduled command that saves a snapshot, with the keys of backup-job in cluster.yaml.
type backupJob struct {
	Cron    string   `yaml:"cron,omitempty"`
	Lines   []int    `yaml:"lines,omitempty"`
	Timer   string   `yaml:"timer,omitempty"`
	Starter bool     `yaml:"starter,omitempty"`
	Files   []string `yaml:"files"`
}

// snapshotSave matches a command that takes a backup. It is a pattern for both grep -E and Go. An import runs no job, so it can only
// propose one by its text.
const snapshotSave = "snapshot +save( |$)"

var (
	savesSnapshot = lazyregexp.New(`(?m)^[ \t]*([^#;\s].*)?` + snapshotSave) // not in a comment
	redirection   = lazyregexp.New(`>+\s*\S+`)
	absolutePath  = lazyregexp.New(`(?:^|[\s'";&|(])(/[\w./-]+)`)

	cronVariable   = lazyregexp.New(`^\s*\w+\s*=`)
	periodicScript = lazyregexp.New(`^/etc/cron\.(hourly|daily|weekly)/`)
	leftover       = lazyregexp.New(`^\.|~$|\.(dpkg-\w+|rpm\w+)$`) // files left behind by an editor or a package manager

	// cronDirs lists two directories for users' crontabs: Debian's cron keeps them in a subdirectory, and cronie does not.
	cronDirs = []string{"/etc/cron.d", "/etc/cron.hourly", "/etc/cron.daily", "/etc/cron.weekly", "/var/spool/cron", "/var/spool/cron/crontabs"}
)

// addBackupJobs finds the node's backup jobs, and copies their files. It skips files that the ssh user cannot read, because
// a drill does not need the job.
func (n *node) addBackupJobs(units map[string]string) {
	for _, name := range n.cronFilesAboutEtcd() {
		for _, f := range n.fetchReadable(name) {
			n.addCronJob(f)
		}
	}

	services := n.servicesOfCopiedTimers()
	for unit := range units {
		if strings.Contains(unit, "etcd") && unit != n.etcd.unit {
			services = append(services, unit)
		}
	}
	slices.Sort(services)
	for _, service := range slices.Compact(services) {
		n.addTimerJob(service)
	}
}

// cronFilesAboutEtcd returns the cron files with "etcd" in their name or content. The others never leave the node.
func (n *node) cronFilesAboutEtcd() []string {
	names := []string{"/etc/crontab"}
	for _, dir := range cronDirs {
		for name := range strings.FieldsSeq(n.search(listDir, dir)) {
			if !leftover.MatchString(name) {
				names = append(names, path.Join(dir, name))
			}
		}
	}
	return slices.DeleteFunc(names, func(name string) bool {
		return !strings.Contains(name, "etcd") && n.search(countEtcd, name) == ""
	})
}

// fetchReadable is like fetch, but an unreadable file does not end the import.
func (n *node) fetchReadable(pattern string) (files []layout.File) {
	for _, name := range n.expand(pattern) {
		if n.search(countText, name) != "" {
			files = append(files, n.fetch(name)...)
		}
	}
	return files
}

// addCronJob adds a cron file if one of its entries saves a snapshot.
func (n *node) addCronJob(cron layout.File) {
	entries, err := crontab.Parse(cron.Path, string(cron.Content))
	if err != nil {
		n.note("this cron file was not searched for a backup job: %s:%v", cron.Path, err)
		return
	}

	job := backupJob{Cron: cron.Path}
	var source []string
	for _, entry := range entries {
		scripts := n.backupScriptsIn(entry.Command)
		if len(scripts) == 0 && !savesSnapshot.MatchString(entry.Command) {
			continue
		}
		n.addFiles(scripts)
		job.Lines = append(job.Lines, entry.Line)
		own := layout.File{Path: cron.Path, Content: []byte(linesOf(cron, entry.Line))}
		n.jobClients = append(n.jobClients, jobClient{name: cron.Path, user: entry.User, files: append(scripts, own)})
		source = slices.Concat(source, entry.Env, []string{entry.Command, joinContents(scripts)})
	}
	if len(job.Lines) == 0 {
		return
	}

	if isSharedCrontab(cron.Path) && !n.survey.Has(cron.Path) {
		n.blankOtherEntries(cron, job.Lines)
	}
	n.survey.Add(cron.Path)

	if len(job.Lines) == len(entries) {
		job.Lines = nil
	}
	job.Files = backupLocations(strings.Join(source, "\n"))
	n.jobs = append(n.jobs, job)
}

// linesOf returns the line of an entry in a cron file, and the variables above it.
func linesOf(cron layout.File, entry int) string {
	lines := strings.Split(string(cron.Content), "\n")
	variables := slices.DeleteFunc(slices.Clone(lines[:entry-1]), func(line string) bool { return !cronVariable.MatchString(line) })
	return lines[entry-1] + "\n" + strings.Join(variables, "\n")
}

// isSharedCrontab reports whether a path is a cron file that may have the entries of other systems.
func isSharedCrontab(name string) bool {
	isCron := name == "/etc/crontab" || slices.Contains(cronDirs, path.Dir(name))
	return isCron && !strings.Contains(name, "etcd") && !periodicScript.MatchString(name)
}

// blankOtherEntries reduces the copy of a cron file to its variables and the given lines, because other entries may have the
// secrets of other systems. The lines keep their numbers. Lines that the directory already has stay too.
func (n *node) blankOtherEntries(cron layout.File, keep []int) {
	lines := strings.Split(string(cron.Content), "\n")
	copied := strings.Split(string(n.copied.Files[cron.Path].Content), "\n")
	for i, line := range lines {
		if !slices.Contains(keep, i+1) && !cronVariable.MatchString(line) && !slices.Contains(copied, line) {
			lines[i] = ""
		}
	}
	isBlank := func(number int) bool { return number > len(lines) || lines[number-1] == "" }

	f := n.files[cron.Path]
	f.content.Content = []byte(strings.Join(lines, "\n"))
	f.blanked = true
	f.replaced = slices.DeleteFunc(f.replaced, isBlank)
	f.suspect = slices.DeleteFunc(f.suspect, isBlank)
	n.files[cron.Path] = f
	n.note("the copy of %s has only its variables and the backup job", cron.Path)
}

// search returns the output of a command for a path, or "" if it fails. It notes a path that even sudo cannot read.
func (n *node) search(c command, name string) string {
	a, line := n.shell.try(c, name)
	if a.ok() {
		return a.text()
	}
	if strings.HasPrefix(line, sudo) && a.text() == "" && !n.shell.isAbsent(c, name, a) {
		n.note("%s is not readable, so it was not searched for a backup job", name)
	}
	return ""
}

// backupScriptsIn returns the scripts that a command names by their absolute paths, and that save a snapshot.
func (n *node) backupScriptsIn(command string) (scripts []layout.File) {
	withoutLogs := redirection.ReplaceAllString(command, "")
	for _, match := range absolutePath.FindAllStringSubmatch(withoutLogs, -1) {
		name := match[1]
		if strings.HasSuffix(name, ".log") || layout.IsHostsOwn(name) {
			continue
		}
		if n.search(countSaves, name) != "" {
			scripts = append(scripts, n.fetch(name)...)
		}
	}
	return scripts
}

// addTimerJob adds a service with the timer of the same name, if the service saves a snapshot.
func (n *node) addTimerJob(service string) {
	timer := strings.TrimSuffix(service, ".service") + ".timer"
	probe := layout.NewSurvey(n.hostname, n.aliases, n.fetchReadable)
	probe.AddUnit(timer)
	if !probe.HasUnit(timer) {
		return
	}

	probe.AddUnit(service)
	if !savesSnapshot.MatchString(joinContents(probe.Files())) {
		return
	}
	probe.AddEnvironmentFiles(service)
	n.addFiles(probe.Files())
	if timer == starterJob.Timer && slices.ContainsFunc(probe.Files(), isStarterScript) {
		n.survey.Add(starterFacts)
		n.jobs = append(n.jobs, starterJob)
		return
	}
	n.jobClients = append(n.jobClients, jobClient{name: timer, user: probe.UserOf(service), files: probe.Files()})
	n.jobs = append(n.jobs, backupJob{Timer: timer, Files: backupLocations(joinContents(probe.Files()))})
}

func (n *node) addFiles(files []layout.File) {
	for _, f := range files {
		n.survey.Add(f.Path)
	}
}

func joinContents(files []layout.File) string {
	var text strings.Builder
	for _, f := range files {
		text.Write(f.Content)
		text.WriteByte('\n')
	}
	return text.String()
}
