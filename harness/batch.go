package harness

// Batch describes all drills that one firedrill command requested, and this drill's position among them. The drills can be
// split into shards that run on different machines.
type Batch struct {
	ID        string   `json:"id"`        // identifies the process that ran the drill
	Scenarios []string `json:"scenarios"` // the selected scenarios, in order
	Repeat    int      `json:"repeat"`    // how many times the whole list of scenarios runs
	Drill     int      `json:"drill"`     // this drill's position in the batch, from 1
	Shard     int      `json:"shard,omitempty"`
	Shards    int      `json:"shards,omitempty"` // 0 if one process runs all drills
	// NotTried has the complications that the command asked for and that are not possible, with the reasons.
	NotTried map[Complication]string `json:"not_tried,omitempty"`
	// Plan identifies the plan of `firedrill test`, and WithoutRunbook has the disasters that it leaves out.
	Plan           string   `json:"plan,omitempty"`
	WithoutRunbook []string `json:"without_runbook,omitempty"`
	// RetentionDrill is the title of the plan's drill that runs the user's backup job among old backups, and while etcd is down.
	// OmitsRetention is true in the plan's other drills. Both are absent if every drill has those runs, as in older versions.
	RetentionDrill string `json:"retention_drill,omitempty"`
	OmitsRetention bool   `json:"omits_retention,omitempty"`
	// RPO is the plan's recovery point objective, in milliseconds. It is only recorded: no drill checks it.
	RPO int64 `json:"rpo_ms,omitempty"`
	// RunbookSHA256 and Checksums identify the inputs of a plan's drill when it began. The keys of Checksums name the other inputs,
	// such as "cluster" and "rto". Both are absent in evidence of older versions. A value that begins with "hmac-" includes a
	// salt: the plan's, or the user's private one if it ends with "-by-" and an identifier.
	RunbookSHA256 string            `json:"runbook_sha256,omitempty"`
	Checksums     map[string]string `json:"checksums,omitempty"`
	// Cluster is the drill's cluster, relative to the plan. Files has a short checksum of each compared file, by its path from the
	// plan. They only name the files that differ: Checksums decides. Both are absent in evidence of older versions.
	Cluster string            `json:"cluster,omitempty"`
	Files   map[string]string `json:"files,omitempty"`
}

// Drills is how many drills the command asked for, in all shards together.
func (b Batch) Drills() int { return b.Repeat * len(b.Scenarios) }

// Scenario returns the scenario of the drill at the given position, counted from 1.
func (b Batch) Scenario(drill int) string { return b.Scenarios[(drill-1)%len(b.Scenarios)] }

// Repetition returns which repetition of its scenario the drill at the given position is, counted from 1.
func (b Batch) Repetition(drill int) int { return (drill-1)/len(b.Scenarios) + 1 }
