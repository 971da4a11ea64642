// Package rehearse restores a user's snapshot into a temporary cluster and checks the result: the file is intact, the
// hosts' etcdutl restores it, every member serves the same data, and the cluster accepts writes, survives restarts and
// survives the loss of a member.
//
// It is separate from drill because there is no disaster and no traffic. Once the cluster serves, it runs the drills'
// post-recovery tests and their checks.
//
// The source is opened for reading only. Hosts get the snapshot from an unnamed temporary file, which disappears even if
// this process is killed. Values are never kept or reported. Of keys, only the prefixes that several share are reported.
//
// A damaged file is a finding, and so is a directory or bucket without a snapshot. An error of Run means that nothing is known
// about the snapshot, because it could not be reached or firedrill itself failed.
package rehearse
