package harness

import "time"

// ManifestPart is a part of a static Pod that a real kubelet would run or apply, and that the imitated one has ignored.
type ManifestPart struct {
	Host string        `json:"host"`
	At   time.Duration `json:"at_ns"` // when it was first seen since the host booted
	File string        `json:"file"`  // the path of its manifest
	Name string        `json:"name"`  // such as "the init container restore in the Pod etcd"
	// Content is a digest of the whole part, and Action a digest of the work that it does. Action is "" for a part that cannot
	// do any of a recovery's work, such as a limit for memory.
	Content string `json:"content"`
	Action  string `json:"action,omitempty"`
	// AtStart: it runs before each start of etcd's Pod, and can write to the host.
	AtStart bool `json:"at_start,omitempty"`
}
