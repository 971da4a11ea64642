package layout

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout/crontab"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// BackupJob is the user's own backup job, as declared in cluster.yaml. Exactly one of Script, Cron, Timer and CronJob is set.
type BackupJob struct {
	Script string // a command for sh
	User   string // who runs Script
	Cron   string // the path of a cron file
	Lines  []int  // the line numbers of the job's entries in Cron; nil means all entries
	Timer  string // a unit
	Path   string // the PATH for Script, and the default PATH for Cron; "" means the host's default
	// Hosts are the nodes that run the job. Nil means all nodes that have the job's file.
	Hosts []string
	// Files are the locations of its backups: directories on any host, and s3://BUCKET/PREFIX.
	Files []string
	// Decrypt is a command on a host of the job that turns its standard input into the plain backup; "": none.
	Decrypt string
	// Starter marks the job that `firedrill init` has written. A drill gives it a key of its own, and Files as its destination.
	Starter bool

	CronJob []string // files and directories with manifests, below the cluster's directory
	// Volumes has the directory of each volume on network storage, by its name in the CronJob, or else by any name.
	Volumes map[string]string
	// Secrets has the Secrets that are made of a node's files: their paths, by the Secret's name and by key.
	Secrets      map[string]map[string]string
	InKubernetes *CronJob `yaml:"-"` // nil without CronJob
}

// Name returns the script, the cron file, the timer or the CronJob.
func (j *BackupJob) Name() string {
	if j.InKubernetes != nil {
		return "cronjob/" + j.InKubernetes.Manifests.CronJob.Name
	}
	program, _, _ := strings.Cut(j.Script, " ")
	return program + j.Cron + j.Timer
}

// HostJob is the backup job's configuration on one host.
type HostJob struct {
	Entries  []crontab.Entry // set for a script or a cron file
	Path     string          // the PATH of Entries, unless they set their own
	SetsUser bool            // the host's cron sets the USER variable
	Timer    Timer
	Service  string   // the unit that Timer starts
	Users    []string // the users who run the job
	Group    string   // the group that runs Service; "" means the user's primary group
	Scripts  []File   // the shell scripts that its commands name
	Logs     []string // the files to which its commands redirect their output
	// SandboxPaths and BindTargets are those of Service: see Member.
	SandboxPaths, BindTargets []string
	// Command starts the job. Place is its file and line on the user's machine.
	Command, Place string
	Commands       []JobCommand // all of the job's commands

	Warnings []Warning // what may keep the job from starting in a drill
}

// JobCommand is a command that cron or systemd starts for the job.
type JobCommand struct {
	Text  string   // in shell syntax
	Env   []string // "name=value", from its cron file
	Place string   // its file and line on the user's machine
}

// LosesBackupJob reports whether the backup job runs only on hosts that are lost, and get no replacement.
func (c *Cluster) LosesBackupJob() bool {
	runsJob := func(m Member) bool { return m.Job != nil }
	return slices.ContainsFunc(c.Members, runsJob) && !slices.ContainsFunc(slices.Concat(c.MembersAfterLoss(), c.Others), runsJob)
}

// readBackupJob finds the job on each of its hosts. nodes are in the order of Hosts.
func (c *Cluster) readBackupJob(given settings, nodes []*node, files []File) error {
	job := given.Job
	place := c.placeIn(given, "backup-job")
	if job == nil {
		return nil
	}
	if !job.Starter && slices.ContainsFunc(given.top.Content, func(n *yaml.Node) bool { return n.Value == "backup" }) {
		c.Notes = append(c.Notes, c.placeIn(given, "backup")+": backup has no effect with backup-job; pass {backup} to the runbook for the job's newest file")
	}
	job.recognizeCronJob(nodes)
	if err := job.complete(); err != nil {
		return hint.Add(fmt.Errorf("%s: backup-job %w", place, err), "for example: backup-job: {cron: /etc/cron.d/etcd-backup, files: [/var/backups/etcd]}")
	}
	if err := job.checkVolumePaths(place); err != nil {
		return err
	}
	if len(job.CronJob) > 0 {
		return c.readCronJob(job, files, place)
	}
	for _, name := range job.Hosts {
		if !slices.ContainsFunc(nodes, func(n *node) bool { return slices.Contains(n.Names(), name) }) {
			return fmt.Errorf("%s: backup-job refers to the host %q, which is not a node", place, name)
		}
	}
	for i, n := range nodes {
		named := slices.ContainsFunc(n.Names(), func(name string) bool { return slices.Contains(job.Hosts, name) })
		f, has := n.fileOf(job)
		isMember := i < len(c.Members)
		switch {
		case named && !has:
			return fmt.Errorf("%s: %s is not among the files of %s", place, job.Name(), n.Hostname)
		case !named && (len(job.Hosts) > 0 || !has || (!isMember && strings.HasPrefix(f.From, shared+"/"))):
			continue
		}
		onHost, err := n.readJob(job, f, place)
		if err != nil {
			return err
		}
		m := c.host(i)
		m.Job = onHost
		c.Job = job
		m.Idle = slices.DeleteFunc(m.Idle, func(unit string) bool { return unit == onHost.Service })
	}
	if c.Job == nil {
		return hint.Add(fmt.Errorf("%s: %s is not among the files of any node", place, job.Name()),
			"copy the file, with its full path, into a node's directory or into all/")
	}
	return nil
}

// host returns a pointer to the i-th host, in the order of Hosts.
func (c *Cluster) host(i int) *Member {
	if i < len(c.Members) {
		return &c.Members[i]
	}
	return &c.Others[i-len(c.Members)]
}

// complete checks that the combination of keys is valid, and fills in the defaults.
func (j *BackupJob) complete() error {
	kinds := slices.DeleteFunc([]string{j.Script, j.Cron, j.Timer, cmp.Or(j.CronJob...)}, func(name string) bool { return name == "" })
	switch {
	case len(kinds) != 1:
		return errors.New("requires exactly one of script, cron, timer and cronjob")
	case len(j.Files) == 0:
		return errors.New("requires `files`: the directories or buckets where the job stores backups")
	case j.User != "" && j.Script == "":
		return errors.New("accepts `user` only with `script`, because cron files and units specify their own user")
	case j.Lines != nil && j.Cron == "":
		return errors.New("accepts `lines` only with `cron`")
	case j.Path != "" && j.Timer != "":
		return errors.New("cannot combine `path` with `timer`, because systemd sets the PATH")
	case len(j.CronJob) > 0 && (j.Path != "" || j.Hosts != nil):
		return errors.New("cannot combine `path` or `hosts` with `cronjob`, because the manifest sets them")
	case len(j.CronJob) == 0 && len(j.Secrets) > 0:
		return errors.New("accepts `secrets` only with `cronjob`")
	case j.Timer != "":
		j.Timer = strings.TrimSuffix(path.Base(j.Timer), ".timer") + ".timer"
	case j.Script != "":
		j.User = cmp.Or(j.User, "root")
		j.Path = cmp.Or(j.Path, crontab.SystemPath)
	}
	if j.Starter {
		return j.completeStarter()
	}
	return nil
}

var namesFiles = lazyregexp.New(`[*?]|\.(db|gz|tgz|zip|xz|zst|tar|snap)$`)

// isLocation reports whether a text names a directory or a prefix in a bucket.
func isLocation(text string) bool {
	return ((path.IsAbs(text) && path.Clean(text) != "/") || inBucket.MatchString(text)) && !namesFiles.MatchString(text)
}

// fileOf returns the node's file of a job.
func (n *node) fileOf(job *BackupJob) (File, bool) {
	if job.Timer == "" {
		return n.file(job.Name())
	}
	reader := n.scratch()
	if _, err := reader.readService(job.Timer); err != nil {
		return File{}, false
	}
	return reader.sources[0], true
}

// readJob reads the job's file f. place is the job's line in cluster.yaml.
func (n *node) readJob(job *BackupJob, f File, place string) (h *HostJob, err error) {
	var commands string
	switch {
	case job.Timer != "":
		h, commands, err = n.readTimer(job.Timer)
	case job.Cron != "":
		h, err = n.readCron(job, f)
	default:
		h = &HostJob{Entries: []crontab.Entry{{User: job.User, Command: job.Script}}, Command: job.Script, Place: place}
		h.Commands = []JobCommand{{Text: job.Script, Place: place}}
	}
	if err != nil {
		return nil, err
	}
	h.Path = cmp.Or(job.Path, n.System.cronPath())
	h.SetsUser = n.System.Cron == Cronie
	for _, e := range h.Entries {
		commands += e.Command + "\n"
		h.Users = append(h.Users, e.User)
	}
	for _, c := range shellscan.Calls(commands) {
		if log := shellscan.Last(c.Args); c.Is(shellscan.Writes) && path.IsAbs(log) && !hostsOwn.MatchString(log) {
			h.Logs = append(h.Logs, log[:strings.IndexAny(log+"$", "$`")]) // up to a computed part, such as the date
		}
	}
	h.Scripts = n.scriptsIn(commands)
	for _, file := range append(slices.Clone(h.Scripts), f) {
		if (file.isScript() || job.Cron != "") && file.text() != string(file.Content) {
			return nil, hint.Add(fmt.Errorf("%s has Windows line endings or a byte order mark, so it would fail on a node",
				path.Join(n.cluster.Name, file.From)),
				"copy the file from the node again, and do not let an editor or git's autocrlf convert it")
		}
	}
	return h, nil
}

// scriptsIn returns the node's shell scripts that the commands mention by name.
func (m Member) scriptsIn(commands string) (scripts []File) {
	for _, f := range m.Files {
		if isShellScript(f.text()) && lazyregexp.New(`(^|[\s/'"])`+regexp.QuoteMeta(strings.ToValidUTF8(path.Base(f.Path), ""))+`[\s;'"]`).MatchString(commands) {
			scripts = append(scripts, f)
		}
	}
	return scripts
}

func (n *node) readCron(job *BackupJob, f File) (*HostJob, error) {
	c := n.cluster
	entries, err := crontab.Parse(f.Path, f.text())
	if err != nil {
		return nil, fmt.Errorf("%s:%w", path.Join(c.Name, f.From), err)
	}
	for _, line := range job.Lines {
		if !slices.ContainsFunc(entries, func(e crontab.Entry) bool { return e.Line == line }) {
			return nil, fmt.Errorf("%s: backup-job refers to this line, which has no scheduled command", c.place(f, line))
		}
	}
	entries = slices.DeleteFunc(entries, func(e crontab.Entry) bool { return job.Lines != nil && !slices.Contains(job.Lines, e.Line) })
	if len(entries) == 0 {
		return nil, fmt.Errorf("%s has no scheduled command", path.Join(c.Name, f.From))
	}
	var neverStarted []string
	for _, e := range entries {
		if crontab.LongestInterval([]crontab.Entry{e}) == 0 {
			neverStarted = append(neverStarted,
				fmt.Sprintf("%s: cron never starts this command, because the schedule %q never matches", c.place(f, e.Line), e.Schedule.Text))
		}
	}
	entries = crontab.Repeating(entries)
	if len(entries) == 0 {
		return nil, hint.Add(errors.New(neverStarted[0]), "use a date that exists and ascending ranges, such as 22-23,0-2 for hours or 1-7 for weekdays")
	}
	c.Notes = append(c.Notes, neverStarted...)
	if err := n.checkWeekdays(f, entries); err != nil {
		return nil, err
	}
	// cron(8) under DEBIAN SPECIFIC, and crontab(5) under DIAGNOSTICS. Other distributions run such files.
	if strings.HasPrefix(f.Path, "/etc/cron.") && strings.Contains(path.Base(f.Path), ".") {
		c.Notes = append(c.Notes, c.place(f, 1)+": the drill runs this file, but cron on Debian and Ubuntu ignores it, because its name contains a dot")
	}
	if !f.isScript() && !strings.HasSuffix(f.text(), "\n") {
		return nil, hint.Add(fmt.Errorf("%s does not end in a newline, so cron would not run it", path.Join(c.Name, f.From)),
			"add a final newline, and check the file on your nodes too")
	}
	h := &HostJob{Entries: entries, Command: entries[0].Command, Place: c.place(f, entries[0].Line)}
	for _, e := range entries {
		h.Commands = append(h.Commands, JobCommand{Text: e.Command, Env: e.Env, Place: c.place(f, e.Line)})
	}
	return h, nil
}

// checkWeekdays looks for weekday ranges that only cronie supports. Such a range is an error if the node has Debian's cron, and
// gets a note if the cron implementation is unknown.
func (n *node) checkWeekdays(f File, entries []crontab.Entry) error {
	const remedy = "write Sunday as 7, as in 1-7"
	for _, e := range entries {
		if !e.Schedule.NeedsCronie || n.System.Cron == Cronie {
			continue
		}
		problem := fmt.Sprintf("%s: cron on Debian and Ubuntu skips the weekday range in %q, because it ends at 0 or sun", n.cluster.place(f, e.Line),
			e.Schedule.Text)
		if n.System.Cron == DebianCron {
			return hint.Add(errors.New(problem), remedy)
		}
		n.cluster.Notes = append(n.cluster.Notes, problem+"; "+remedy)
	}
	return nil
}

// unitEscapes undoes systemd's escapes, so that a shell can run a unit's command (systemd.service(5), "Command Lines").
var unitEscapes = strings.NewReplacer("$$", "$", "%%", "%")

// readTimer reads a timer and its service (systemd.timer(5), "Unit="). It also returns the service's commands, one per line.
func (n *node) readTimer(name string) (h *HostJob, commands string, err error) {
	timer, err := n.scratch().readService(name)
	if err != nil {
		return nil, "", err
	}
	unit := cmp.Or(timer.last("[Timer]Unit").value, strings.TrimSuffix(name, "timer")+"service")
	s, err := n.scratch().readService(unit)
	if err != nil {
		return nil, "", err
	}
	start := s.last("ExecStart")
	h = &HostJob{Timer: timerOf(timer), Service: unit, Users: []string{cmp.Or(s.last("User").value, "root")}, Group: s.last("Group").value, Command: start.value, Place: start.place}
	h.SandboxPaths, h.BindTargets = n.jobPaths(unit, s)
	h.Warnings = n.missingEnvironmentFiles(unit, s)
	if _, file, ok := strings.Cut(s.last("StandardOutput").value, ":/"); ok {
		h.Logs = append(h.Logs, "/"+file)
	}
	for _, a := range s.startCommands() {
		commands += a.value + "\n"
		h.Commands = append(h.Commands, JobCommand{Text: unitEscapes.Replace(strings.TrimLeft(a.value, "-@:+!")), Place: a.place})
	}
	return h, commands, nil
}
