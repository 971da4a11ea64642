package harness

import "time"

// StepEffect is a change to one of etcd's files, its systemd unit or the member list that was observed after a recovery step.
// etcd's own writes to its data directory do not count.
type StepEffect struct {
	// Step is the StepRecord.Number of the step after which it was seen.
	Step int `json:"step"`
	// Host is the drill's name of the host that changed. For a member it is the member's host; "" if that is not known.
	Host   string        `json:"host,omitempty"`
	At     time.Duration `json:"at_ns"`
	Object EffectObject  `json:"object"`
	// Name is the path, the unit's name, or the member's name. A member that was never started has its peer URL.
	Name   string       `json:"name"`
	Change EffectChange `json:"change"`
	// Before and After are the modes ("0600"), the owners ("etcd:etcd"), the states of a unit ("enabled", "masked"), or
	// a member's peer URLs. They are "" for other changes.
	Before string `json:"before,omitempty"`
	After  string `json:"after,omitempty"`
	// Added and Removed are the lines that a configuration file gained and lost: trimmed, with passwords masked, and
	// only the first of very many. A file that was removed and is created again is compared with its last content.
	// For a data directory that is modified, Removed names the files that it lost.
	Added   []string `json:"added,omitempty"`
	Removed []string `json:"removed,omitempty"`
}

// EffectObject is the kind of thing that a step changed.
type EffectObject string

// The objects of effects.
const (
	// ObjectConfiguration is a unit file, a drop-in, an environment file, a configuration file, a manifest or a wrapper script.
	ObjectConfiguration EffectObject = "configuration"
	ObjectKey           EffectObject = "key"
	ObjectCertificate   EffectObject = "certificate"
	ObjectData          EffectObject = "data" // the data directory, or the directory of the write-ahead log
	ObjectUnit          EffectObject = "unit" // whether systemd starts it at boot
	ObjectMember        EffectObject = "member"
)

// EffectChange says how a step changed an object.
type EffectChange string

// The changes of effects.
const (
	ChangeCreated  EffectChange = "created"
	ChangeRemoved  EffectChange = "removed"  // a file, a directory or a member
	ChangeModified EffectChange = "modified" // a file has another content, or a data directory has lost files
	ChangeReplaced EffectChange = "replaced" // a data directory was replaced by a different directory
	ChangeMode     EffectChange = "mode"
	ChangeOwner    EffectChange = "owner"
	ChangeEnabled  EffectChange = "enabled"
	ChangeDisabled EffectChange = "disabled" // a unit is disabled or masked
	ChangeAdded    EffectChange = "added"    // a member
	ChangePromoted EffectChange = "promoted" // a learner is a voter now
	ChangeUpdated  EffectChange = "updated"  // a member has other peer URLs
)
