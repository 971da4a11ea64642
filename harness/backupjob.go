package harness

import (
	"slices"
	"time"
)

// BackupJobRecord describes the user's own backup job in system containers.
type BackupJobRecord struct {
	Name      string   `json:"name"`      // the name of the job's script, timer or cron file
	Locations []string `json:"locations"` // the directories and buckets of its files
	// Delivered counts the runs before the recovery that left a new, usable backup in every location.
	Delivered int `json:"delivered"`
	// Failure describes a failure in one of the job's first runs. FailureAfter describes a failure on the recovered cluster.
	Failure      *JobFailure `json:"failure,omitempty"`
	FailureAfter *JobFailure `json:"failure_after,omitempty"`
	// Trace is the trace of the run that Failure describes. It is nil if that run was not traced, and in evidence of older
	// versions. If it is set, the line, Doubt and OffPath of Failure are derived from it when the evidence is evaluated.
	Trace *JobTrace `json:"trace,omitempty"`
	// TraceAfter is the same for the line of FailureAfter.
	TraceAfter *JobTrace `json:"trace_after,omitempty"`
	// Files lists the usable backup files that existed at the time of the fault, newest first. It is nil if they were not
	// listed after the fault.
	Files []BackupFile `json:"files,omitzero"`
	// Runs has the last run of each occasion, for each host. Absent in evidence of older versions.
	Runs []JobRun `json:"runs,omitempty"`
	// Schedule is nil for a script, for a timer that could not be read, and in evidence of older versions.
	Schedule *BackupSchedule `json:"schedule,omitempty"`
	// InDisaster is nil for a documented procedure, on a game day, in the drills of a policy, and in evidence of older versions.
	InDisaster *DisasterRun `json:"in_disaster,omitempty"`
	// LostWith lists the job's hosts if all of them were lost, and no other host had the job after the recovery.
	LostWith []string `json:"lost_with,omitempty"`
}

// Remaining returns the usable backup files that the recovery finds, newest first.
func (r BackupJobRecord) Remaining() []BackupFile {
	if r.InDisaster != nil {
		return r.InDisaster.Files
	}
	return slices.DeleteFunc(slices.Clone(r.Files), func(f BackupFile) bool { return f.Lost })
}

// DisasterRun is the run of the user's backup job between the fault and the recovery.
type DisasterRun struct {
	Serves bool `json:"serves,omitempty"` // a surviving member answered a linearizable read before the run
	Alarm  bool `json:"alarm,omitempty"`  // that member reported an alarm
	// NotRun says why the job did not run, or is "".
	NotRun string `json:"not_run,omitempty"`
	// Failure is set if the job ran, and left no new, usable backup, or did so only because the drill ended an etcdctl that would
	// have waited for ever.
	Failure *JobFailure `json:"failure,omitempty"`
	// EndedClient is true if the drill ended an etcdctl that waited for an unreachable member.
	EndedClient bool `json:"ended_client,omitempty"`
	// Files lists the usable backup files afterwards, newest first.
	Files []BackupFile `json:"files,omitempty"`
	// Left has the paths of the files, links and empty directories that the job wrote where it saved no backup.
	Left []string `json:"left,omitempty"`
}

// BackupSchedule says when cron or a timer starts the user's backup job.
type BackupSchedule struct {
	Lines []string `json:"lines"` // as the user wrote them
	// Interval is the longest time between two runs. If the job's commands or hosts have different schedules, Interval
	// considers all their runs together, and RarestInterval only the least frequent command. Otherwise the two are equal.
	Interval       time.Duration `json:"interval_ns"`
	RarestInterval time.Duration `json:"rarest_interval_ns"`
	// RandomDelay is a timer's longest RandomizedDelaySec. The intervals include the delay.
	RandomDelay time.Duration `json:"random_delay_ns,omitempty"`
}

// JobRun is a run of the user's backup job on one host.
type JobRun struct {
	Occasion JobOccasion `json:"occasion"`
	Host     string      `json:"host"`
	ExitCode int         `json:"exit_code"`
	Output   string      `json:"output,omitempty"` // stdout and stderr, or the service's journal; very long output is cut in the middle
}

// JobOccasion says when a drill ran the user's backup job.
type JobOccasion string

// The occasions of a backup job's runs.
const (
	JobBeforeRecovery JobOccasion = "before-recovery"
	JobInDisaster     JobOccasion = "in-disaster" // between the fault and the recovery
	JobAfterRecovery  JobOccasion = "after-recovery"
	JobInOutage       JobOccasion = "in-outage" // after the recovery, while every etcd was paused
)

// BackupFile is a file of the user's backup job that holds a snapshot.
type BackupFile struct {
	Host   string `json:"host,omitempty"` // "" if it is in a bucket
	Path   string `json:"path"`
	Packed string `json:"packed,omitempty"` // the layers around the snapshot, outermost first, such as "gzip, tar"
	Lost   bool   `json:"lost,omitempty"`   // the fault destroyed the file
	// Revision is the revision of the snapshot in the file. It is 0 in evidence of older versions.
	Revision int64 `json:"revision,omitempty"`
}

// JobFailure is a run of the user's backup job that failed.
type JobFailure struct {
	Host     string `json:"host"`
	ExitCode int    `json:"exit_code"`
	Problem  string `json:"problem"` // completes a sentence that begins with "the job"
	// Begun and Took are the time of the run. They are 0 if the job removed a backup, and in evidence of older versions.
	Begun time.Duration `json:"begun_ns,omitempty"`
	Took  time.Duration `json:"took_ns,omitempty"`
	// Unscheduled is true if the job's timer or cron would not start the job.
	Unscheduled bool `json:"unscheduled,omitempty"`
	// NoNewFile is true if the run wrote no file to one of the job's locations.
	NoNewFile bool `json:"no_new_file,omitempty"`
	// DiskFull is true if the drill measured too little space for a backup on Host after the run.
	DiskFull bool `json:"disk_full,omitempty"`
	// InOutage is true if etcd did not answer, and the job destroyed its newest good backup.
	InOutage bool `json:"in_outage,omitempty"`
	// AmongOldBackups is true if the job found many old backups, and removed the wrong ones.
	AmongOldBackups bool `json:"among_old_backups,omitempty"`
	// Doubt explains why the drill's environment, and not the job, may have caused the failure. It is empty if the job is to
	// blame.
	Doubt string `json:"doubt,omitempty"`

	// The line that failed, or else the line that starts the job. File is on the user's machine.
	File    string `json:"file,omitempty"`
	Line    int    `json:"line,omitempty"`
	Command string `json:"command,omitempty"`
	Output  string `json:"output,omitempty"`
	InPipe  bool   `json:"in_pipe,omitempty"`  // a later command of its pipeline succeeded
	OffPath string `json:"off_path,omitempty"` // a program that the host has, and that the job did not find
	// FirstError is an error that was printed before Output. It is derived when the evidence is evaluated, and decides nothing.
	FirstError string `json:"first_error,omitempty"`
	// CommandExitCode is the status of Command, if the trace shows that it failed.
	CommandExitCode int `json:"command_exit_code,omitempty"`
}
