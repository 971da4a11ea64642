package harness

// ReducedQuota records that a member ran with a smaller storage quota than its settings give, so that a fault could fill it
// quickly. The member's files, and the settings in the evidence, keep the configured quota.
type ReducedQuota struct {
	Host       string `json:"host"`
	Configured int64  `json:"configured_bytes"` // the quota in the member's settings, or etcd's default
	Reduced    int64  `json:"reduced_bytes"`    // the quota with which etcd ran
}
