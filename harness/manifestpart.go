package harness

import "time"

// ManifestPart is a part of a static Pod that a real kubelet would run or apply, and that the imitated one has ignored.
type ManifestPart struct {
	Host string        `json:"host"`
	At   time.Duration `json:"at_ns"` // when it was first seen since the host booted
	File string        `json:"file"`  // the path of its manifest
	Name string        `json:"name"`  // such as "the init container restore in the Pod etcd"
	// Content is a digest of the whole part. Action is a digest of only the work that the part performs, and is empty for a
	// part that cannot contribute to a recovery, such as a memory limit.
	Content string `json:"content"`
	Action  string `json:"action,omitempty"`
	// AtStart is true if it runs before each start of etcd's Pod, and can write to the host.
	AtStart bool `json:"at_start,omitempty"`
}
