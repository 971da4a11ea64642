// Package replay stores the evidence of a drill in one small file, so that tests can evaluate it again without a cluster.
//
// A recording is a zstd-compressed tar archive of evidence.json and the operation log. It extracts to an ordinary run directory.
// Because the log is 90% of the size, a recording may omit it, together with the checks that read it.
package replay
