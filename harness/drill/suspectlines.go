package drill

// SuspectLines returns the lines of the cluster's files that may contain a secret, as "FILE:LINE".
func (c ClusterFacts) SuspectLines() []string {
	if c.files == nil {
		return nil
	}
	return c.files.SuspectLines()
}
