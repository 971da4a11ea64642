// Package sweep measures a snapshot policy. It runs drills for each configuration in the policy's plan, and stores every
// result.
//
//	<dir>/sweep.json   the plan and the machine, and at the end the whole result
//	<dir>/runs.jsonl   a line for each run that has ended, on disk before the next begins
//
// An interrupted sweep resumes with the runs that are missing from runs.jsonl. It refuses to resume with a different plan or
// machine, because incomparable measurements would be mixed. A machine counts as different if its processor, operating system,
// memory size (beyond the variation between boots) or the hosts' file system differs. A newer kernel is allowed.
//
// This package does not depend on scenarios or runtimes. The caller provides a function that runs one drill and returns its
// report, and reports/policy evaluates the runs.
package sweep
