package harness

import (
	"fmt"
	"slices"
	"time"
)

// EvidenceSchema is the version of Evidence's JSON form. It is raised when a reader of the old form would misread the
// new one.
const EvidenceSchema = 2

// Mark names a moment of a drill. A mark that did not occur is absent.
type Mark string

// The marks, in the order in which they usually occur. All are offsets on the
// drill's one clock. Where the strike comes while the cluster is first created,
// it and the procedure precede Booted, TrafficBegan and SteadyStateSeen.
const (
	Provisioned     Mark = "provisioned" // every host is up
	Booted          Mark = "booted"      // every member serves for the first time
	TrafficBegan    Mark = "traffic-began"
	SteadyStateSeen Mark = "steady-state-seen"
	Struck          Mark = "struck"           // the first fault begins
	TookEffect      Mark = "took-effect"      // the last fault has taken effect
	Detected        Mark = "detected"         // a fresh client's probe failed
	QuorumLost      Mark = "quorum-lost"      // seen: no member reports a leader, a fresh client is not served
	ElectionAwaited Mark = "election-awaited" // the wait for a majority with a long election timeout has ended
	ProcedureBegan  Mark = "procedure-began"  //
	Fetched         Mark = "fetched"          // backup and keys are on the hosts
	Restored        Mark = "restored"         // data directories are ready
	HistoryReplaced Mark = "history-replaced" // members start from data that differ from the responses to clients
	ProcedureEnded  Mark = "procedure-ended"  // completed, refused or failed
	Redundant       Mark = "redundant"        // every expected voter healthy, caught up, hashes equal; often before ProcedureEnded
	Settled         Mark = "settled"          // 2 s without a gap after the procedure ended
	TrafficEnded    Mark = "traffic-ended"    // every operation has returned
	Collected       Mark = "collected"
)

// Evidence is all that a drill observed. Its JSON form is evidence.json; the ledger is stored beside it. A fact that could
// not be observed is absent or has an error text, and counts as not seen.
type Evidence struct {
	Schema        int       `json:"schema"`
	Drill         string    `json:"drill"`
	Scenario      string    `json:"scenario"`
	Runtime       string    `json:"runtime"`
	EtcdVersion   string    `json:"etcd_version"` // as the first member reported it
	Firedrill     string    `json:"firedrill_version"`
	Seed          int64     `json:"seed"`
	Strict        bool      `json:"strict"`
	Started       time.Time `json:"started"` // wall clock at offset 0; for people only
	Hosts         []string  `json:"hosts"`   // hosts of the recovered cluster's site that are neither lost nor dead, in order
	BornHosts     []string  `json:"born_hosts"`
	EtcdArgs      []string  `json:"etcd_args,omitempty"` // server flags of every member beyond those that make it one, without dashes
	Rerun         string    `json:"rerun,omitempty"`     // the command that runs this drill again; "": scenario, runtime and seed say all
	Batch         *Batch    `json:"batch,omitempty"`     // nil: the command asked for this drill alone, or the evidence is of an older version
	TrafficPrefix string    `json:"traffic_prefix"`
	Writers       int       `json:"writers"`
	// Rate is the intended number of writes per second by all writers together, and ValueSize the size of each value.
	// Absent in evidence of older versions.
	Rate      int `json:"rate_per_second,omitempty"`
	ValueSize int `json:"value_size_bytes,omitempty"`
	// Cluster names the cluster of real hosts: "systemd", "kubeadm" or a directory; "": the hosts were the runtime's own.
	Cluster string `json:"cluster,omitempty"`
	// Inputs is absent in evidence of older versions.
	Inputs *Inputs `json:"inputs,omitempty"`
	// Occurrence is absent unless the disaster was to strike twice.
	Occurrence Occurrence `json:"occurrence,omitempty"`
	// NodesEtcdVersion is the version that the cluster's directory names for the user's nodes. Absent in evidence of older versions.
	NodesEtcdVersion string `json:"nodes_etcd_version,omitempty"`
	// VersionedCalls were made by the recovery, or by a backup job that failed. Absent unless RanOtherEtcd.
	VersionedCalls []VersionedCall `json:"versioned_calls,omitempty"`
	// Keeping is where backups were kept. Absent in evidence of older versions.
	Keeping Keeping `json:"keeping,omitempty"`
	// ElectionTimeout is the members' --election-timeout. Absent in evidence of older versions.
	ElectionTimeout time.Duration `json:"election_timeout_ns,omitempty"`

	// Aged says that the cluster began with Raft snapshots and a log whose beginning was purged, as a long-running one has.
	Aged bool `json:"aged,omitempty"`
	// RevisionGap is nil unless the drill wrote one.
	RevisionGap *RevisionGap `json:"revision_gap,omitempty"`

	// OutputWithheld: the cluster had a user's own data, so words in the output of programs are replaced by placeholders.
	OutputWithheld bool `json:"output_withheld,omitempty"`

	Checks    []StoredCheck          `json:"checks"`
	Marks     map[Mark]time.Duration `json:"marks_ns"`
	Faults    []FaultRecord          `json:"faults"`
	Steps     []StepRecord           `json:"steps"`
	StepsMore int                    `json:"steps_more,omitempty"` // that were made by hand, and are not in Steps because those are very many
	Procedure ProcedureRecord        `json:"procedure"`
	Runbook   RunbookRecord          `json:"runbook,omitzero"`
	Settings  SettingsRecord         `json:"settings,omitzero"`
	Exits     []HostExit             `json:"exits"` // etcd processes that ended, on any host, until collection
	// Effects are the changes that the steps made to etcd's files and members, in order. Absent in evidence of older
	// versions.
	Effects []StepEffect `json:"effects,omitempty"`
	// Calls are the calls of the steps, in their order. FailureCalls are those of Procedure.Failure, which may not be a
	// step. Both are derived when evidence of older versions is opened.
	Calls        []StepCall `json:"calls,omitzero"`
	FailureCalls []StepCall `json:"failure_calls,omitempty"`
	// FailedLines are the commands of a script on the workstation whose last run failed, in order. They are not steps.
	// Absent in evidence of older versions.
	FailedLines []FailedLine `json:"failed_lines,omitempty"`
	// IgnoredPlaces are the places of failed commands whose line ignores a failure, as by `|| true`. Absent in evidence of
	// older versions.
	IgnoredPlaces []string `json:"ignored_places,omitempty"`
	// Down are the members that were down at collection, on hosts that were on. It is derived when evidence of older versions
	// is opened.
	Down []DownMember `json:"down,omitempty"`
	// SupervisorCalls are absent unless a runbook ran on real hosts, and in evidence of older versions.
	SupervisorCalls []SupervisorCall `json:"supervisor_calls,omitempty"`
	// Gone is when each host was first seen to be destroyed, by name, until collection.
	Gone map[string]time.Duration `json:"gone_ns"`
	// Power is when hosts were seen to go on and off, in order, until collection.
	Power []PowerRecord `json:"power"`
	// Starts are the etcd processes that were started on any host, in order, until collection. Absent in evidence of
	// older versions.
	Starts    []HostStart    `json:"starts"`
	Backups   []Backup       `json:"backups"`
	Fetches   []FetchRecord  `json:"fetches"` // backups that were looked at to be brought onto a host; absent in evidence of older versions
	Survivors []SurvivorRead `json:"survivors"`
	// Listed is the answer to a request for the member list while quorum was lost; nil: nobody asked.
	Listed *ListRecord  `json:"listed,omitempty"`
	Before []MemberView `json:"before"` // each host's view in steady state; none if the strike came before it
	After  []MemberView `json:"after"`  // each host's view at collection
	// DisksBegan and DisksAfter are etcd's files on every host when the procedure began, and at collection. Absent if
	// no check compares them, and in evidence of older versions.
	DisksBegan []HostDisk `json:"disks_began,omitempty"`
	DisksAfter []HostDisk `json:"disks_after,omitempty"`
	// KeptBegan and KeptAfter are the state of the stored backups: of all when the procedure began and at collection,
	// and in between of any that was requested and had changed. Absent if no check compares them, and in evidence of
	// older versions.
	KeptBegan []KeptBackup `json:"kept_began,omitempty"`
	KeptAfter []KeptBackup `json:"kept_after,omitempty"`
	// CopiesBegan and CopiesAfter are the databases of etcd on all hosts when the procedure began, and at collection.
	// Absent if no check looks for them.
	CopiesBegan []DataCopy `json:"copies_began,omitempty"`
	CopiesAfter []DataCopy `json:"copies_after,omitempty"`
	// RunbookFile is zero unless a runbook ran on real hosts, and in evidence of older versions.
	RunbookFile RunbookFile `json:"runbook_file,omitzero"`
	// RunbookTrace is nil unless a runbook on real hosts missed something, and in evidence of older versions. If it is set,
	// judging derives Runbook.Lacks from it.
	RunbookTrace *RunbookTrace `json:"runbook_trace,omitempty"`
	// Interruption is nil if the recovery was not interrupted.
	Interruption *InterruptionRecord `json:"interruption,omitempty"`
	// Victims is nil unless the scenario is a disaster, and in evidence of older versions.
	Victims *VictimsRecord `json:"victims,omitempty"`
	// Complication is nil if the drill had none.
	Complication *ComplicationRecord `json:"complication,omitempty"`
	// Schedule is nil unless the drill played one.
	Schedule *ScheduleRecord `json:"schedule,omitempty"`
	// Site lists every host of the drill, at collection. Absent in evidence of older versions.
	Site []SiteHost `json:"site,omitempty"`
	// Unobserved describes the events EtcdUnobserved, until collection.
	Unobserved []string `json:"unobserved,omitempty"`
	// Unimitated has the events ManifestUnimitated, until collection. Judging derives lacks from them.
	Unimitated []ManifestPart `json:"unimitated,omitempty"`
	// FilledDisks are the hosts on which etcd found no space left because of a fault, in order.
	FilledDisks []string `json:"filled_disks,omitempty"`
	// FullDisks are the hosts on which etcd found no space left during a manual recovery, in order, until collection.
	FullDisks     []FullDisk    `json:"full_disks,omitempty"`
	Hashes        []MemberHash  `json:"hashes"` // HashKV of every member at one revision
	DatasetBefore *Dataset      `json:"dataset_before,omitempty"`
	DatasetAfter  *Dataset      `json:"dataset_after,omitempty"`
	Witnesses     int           `json:"witnesses,omitempty"` // how many keys faults wrote below WitnessPrefix
	Deletion      *Deletion     `json:"deletion,omitempty"`  // nil: no fault deleted AppPrefix
	LeasesBefore  []LeaseView   `json:"leases_before"`       // in steady state
	LeasesAfter   []LeaseView   `json:"leases_after"`
	Watcher       WatcherRecord `json:"watcher"`
	Replay        *ReplayRecord `json:"replay,omitempty"` // nil: it could not be had, or the evidence is of an older version
	Caches        []CacheRecord `json:"caches"`
	Login         *LoginRecord  `json:"login,omitempty"` // nil: the cluster has no authentication
	Trials        []TrialRecord `json:"trials"`
	// MemberWatches has a record for each etcd process that sent its watcher anything. Absent in evidence of older versions.
	MemberWatches []MemberWatch `json:"member_watches,omitempty"`
	// PortsBefore, PortsAfter and BackupAfter were tried in steady state and at collection, if a check needs them. That
	// backup is not kept.
	PortsBefore []PortTry `json:"ports_before,omitempty"`
	PortsAfter  []PortTry `json:"ports_after,omitempty"`
	BackupAfter *Backup   `json:"backup_after,omitempty"`
	// BackupJob is nil unless the user's own job took the backups.
	BackupJob *BackupJobRecord `json:"backup_job,omitempty"`
	// CertificatesStruck has one that each member served after the strike. CertificatesAfter has all that the cluster needs,
	// at collection. Absent if no check needs them.
	CertificatesStruck []Certificate `json:"certificates_struck,omitempty"`
	CertificatesAfter  []Certificate `json:"certificates_after,omitempty"`
	// FlawedCertificates are the files of certificates that cannot do their job, at collection. No check reads them.
	FlawedCertificates []FlawedCertificate `json:"flawed_certificates,omitempty"`
	// Peerings are the peers of each host's etcd, at collection. No check reads them.
	Peerings []Peering `json:"peerings,omitempty"`
	// Components says whether each runs at the end: those that the recovery stopped, and on real hosts the containers of
	// static Pods, as "kube-scheduler on m1". Absent in evidence of older versions.
	Components map[string]bool `json:"components,omitempty"`
	// ComponentHosts has the host of each of the Components that runs on a real host. Absent in evidence of older versions.
	ComponentHosts map[string]string `json:"component_hosts,omitempty"`
	// Disabled has the units among the Components that were enabled before the recovery, and are not at the end.
	Disabled []string `json:"disabled,omitempty"`
	// Kubernetes is nil if no control plane ran on the cluster, and in evidence of older versions.
	Kubernetes *KubernetesRecord `json:"kubernetes,omitempty"`
	// Applications are those that cluster.yaml declares, in the order of their names.
	Applications []ApplicationRecord `json:"applications,omitempty"`
	// Nodes is absent unless the hosts were real nodes.
	Nodes   []NodesView    `json:"nodes,omitempty"`
	GameDay *GameDayRecord `json:"game_day,omitempty"` // nil: no people recovered it
	Machine MachineRecord  `json:"machine"`

	Ledger Ledger `json:"-"`
}

// At returns the offset of a mark; ok is false if it did not occur.
func (e *Evidence) At(m Mark) (offset time.Duration, ok bool) {
	offset, ok = e.Marks[m]
	return offset, ok
}

// Clusters returns the IDs of the recovered cluster, as its members report them. A cluster that fell apart has several.
func (e *Evidence) Clusters() (ids []uint64) {
	for _, v := range e.After {
		if v.Error == "" && !slices.Contains(ids, v.ClusterID) {
			ids = append(ids, v.ClusterID)
		}
	}
	return ids
}

// Trial returns the record of a trial that ran; ok is false if none did.
func (e *Evidence) Trial(spec TrialSpec) (record TrialRecord, ok bool) {
	for _, t := range e.Trials {
		if t.Spec == spec {
			return t, t.Ran
		}
	}
	record = TrialRecord{Spec: spec, Reason: "it was not requested when the drill ran"}
	switch {
	case e.Machine.GaveUp != "":
		record.Reason = "this machine was too busy, so the drill ended before this test"
	case e.Interruption != nil && !e.Procedure.Completed:
		record.Reason = "the recovery did not complete after its interruption"
	}
	return record, false
}

// FaultRecord is one fault as it struck.
type FaultRecord struct {
	Fault string        `json:"fault"`
	By    string        `json:"by,omitempty"` // the facilitator of a game day; "" for the scenario's own
	Hosts []string      `json:"hosts"`
	At    time.Duration `json:"at_ns"`
	Took  time.Duration `json:"took_ns"`
	// LogRemoved: it removed its hosts' write-ahead log, or the newest file of it. Absent in evidence of older versions.
	LogRemoved bool `json:"log_removed,omitempty"`
}

// PowerRecord is a host that was seen to go on or off, with its disk.
type PowerRecord struct {
	Host string        `json:"host"`
	At   time.Duration `json:"at_ns"`
	On   bool          `json:"on"`
}

// HostStart is an etcd process that was started on a host.
type HostStart struct {
	Host string        `json:"host"`
	At   time.Duration `json:"at_ns"`
	// EtcdStart is nil in evidence of older versions.
	*EtcdStart
}

// StepRecord is one step that ran on one host.
type StepRecord struct {
	Number  int    `json:"number"` // from 1
	Name    string `json:"name"`
	Host    string `json:"host,omitempty"` // "" at the desk
	By      string `json:"by,omitempty"`   // who typed it: a runbook, or a shell of a game day; "" for a step of a procedure
	Command string `json:"command"`
	// Expanded is Command with the values of its variables, or a task's module with its arguments. It is "" if that
	// adds nothing, and in evidence of older versions.
	Expanded string `json:"expanded,omitempty"`
	// Kind and Outcome are derived when evidence of older versions is opened.
	Kind    StepKind    `json:"kind,omitempty"`
	Outcome StepOutcome `json:"outcome,omitempty"`
	// Input is the beginning of the standard input, if it is text; InputDropped counts the bytes of the rest.
	Input        string        `json:"input,omitempty"`
	InputDropped int64         `json:"input_dropped_bytes,omitempty"`
	Output       Output        `json:"output"`          // of the last attempt
	Error        string        `json:"error,omitempty"` // why it was not run to its end; the exit code then means nothing
	Attempts     int           `json:"attempts"`
	At           time.Duration `json:"at_ns"`
	Took         time.Duration `json:"took_ns"`
	// Completes is the phase that ended with it; "" if none does, or it failed.
	Completes Phase `json:"completes,omitempty"`
	// Looks: it was typed by hand, and changed nothing.
	Looks bool `json:"looks,omitempty"`
	// Place is its file and line in a runbook on real hosts, as in "restore.sh:12"; "" if that is not known.
	Place string `json:"place,omitempty"`
	// Change is the Interruption.Step that stops a runbook after it; 0 if it does not count, and in evidence of older versions.
	Change int `json:"change,omitempty"`
	// DataVanished: the data that its host had when the recovery began were nowhere on it after this step. Only a drill
	// with a complication looks.
	DataVanished bool `json:"data_vanished,omitempty"`
	// ExitUnknown: it began, and its end was never reported. Error says why. Absent in evidence of older versions.
	ExitUnknown bool `json:"exit_unknown,omitempty"`
}

// Title returns the step's number and name, as messages quote them.
func (s StepRecord) Title() string { return fmt.Sprintf("step %d (%s)", s.Number, s.Name) }

// FullDisk is a host on whose disk etcd found no space left, and when it did first.
type FullDisk struct {
	Host string        `json:"host"`
	At   time.Duration `json:"at_ns"`
}

// ProcedureRecord is how the procedure ended. Exactly one of Completed, Refused and Failed is set; none if it never
// began.
type ProcedureRecord struct {
	Completed bool          `json:"completed"`
	Refused   string        `json:"refused,omitempty"`   // a precondition did not hold: its step and output
	Failed    string        `json:"failed,omitempty"`    // a step failed or the deadline passed: which, and its output
	TimedOut  bool          `json:"timed_out,omitempty"` // Failed: because the deadline passed; absent in evidence of older versions
	Failure   *StepFailure  `json:"failure,omitempty"`   // Failed, as fields; absent in evidence of older versions
	Announced []string      `json:"announced,omitempty"`
	Skipped   []string      `json:"skipped,omitempty"`      // names of steps that were left out on request
	Left      []LeftRunning `json:"left_running,omitempty"` // when a recovery by hand had ended
	Within    time.Duration `json:"within_ns"`              // its deadline
}

// LeftRunning is a program that a manual recovery left running.
type LeftRunning struct {
	Host    string        `json:"host,omitempty"` // "" at the desk
	Command string        `json:"command"`
	Ended   time.Duration `json:"ended_ns,omitempty"` // when it was seen to have ended; 0: it still ran when the checks were done
}

func (l LeftRunning) String() string {
	if l.Host == "" {
		return l.Command
	}
	return l.Command + " on " + l.Host
}

// SurvivorRead is the result of a serializable read of a host between the strike and the procedure.
type SurvivorRead struct {
	Host      string        `json:"host"`
	At        time.Duration `json:"at_ns"`
	Revision  int64         `json:"revision"`
	HasLeader bool          `json:"has_leader"`
}

// SiteHost has the address of a host's etcd, and the problems of the host's manifests.
type SiteHost struct {
	Host      string `json:"host"`
	PeerURL   string `json:"peer_url"`
	ClientURL string `json:"client_url"`
	Problem   string `json:"problem,omitempty"` // see EtcdState.Problem
	// ProblemKind and ByHand are copied from EtcdState. Absent in evidence of older versions.
	ProblemKind ProblemKind `json:"problem_kind,omitempty"`
	ByHand      string      `json:"by_hand,omitempty"`
	// Impairments describes the faults of its network and of the disk with etcd's data, "" if none is in force.
	Impairments string `json:"impairments,omitempty"`
	// DiskError says why the free space of a disk with a capacity could not be measured.
	DiskError string `json:"disk_error,omitempty"`
	// Member is the name of a real host's member. Names are its hostname, its other names and its address, with spaces
	// between them.
	Member string `json:"member,omitempty"`
	Names  string `json:"names,omitempty"`
	// Aliases are the names that /etc/hosts gives its address on every running host, with spaces between them.
	Aliases string `json:"aliases,omitempty"`
	// FormerAddress and NewAddress are its addresses before and after a move; "": it did not move.
	FormerAddress string `json:"former_address,omitempty"`
	NewAddress    string `json:"new_address,omitempty"`
}

// ListRecord is the result of a linearizable request for the member list, by a fresh client of all members. Without a
// quorum etcd does not answer it.
type ListRecord struct {
	At    time.Duration `json:"at_ns"`
	Took  time.Duration `json:"took_ns"`
	Error string        `json:"error,omitempty"` // it was not answered
}

// WatcherRecord is the held watcher. It is opened before the strike on the traffic's prefix, and resumes after the last
// revision that it saw.
type WatcherRecord struct {
	Opened   bool          `json:"opened"`
	From     int64         `json:"from_revision"`        // first revision it watches
	Last     int64         `json:"last_revision"`        // greatest revision seen
	Told     string        `json:"told,omitempty"`       // the error that ended it: "compacted", …
	ToldAt   time.Duration `json:"told_at_ns,omitempty"` //
	Events   int64         `json:"events"`
	Progress int64         `json:"progress_revision"` // at the end: revision up to which the watch is known to be complete; 0 unknown
}

// ReplayRecord is the recovered cluster's own history of the traffic's keys, as a new watcher received it after the
// traffic. It shows which writes of unknown outcome took effect, and when.
type ReplayRecord struct {
	From int64 `json:"from_revision"` // first revision of which every change is there: later than asked for after a compaction
	To   int64 `json:"to_revision"`
}
