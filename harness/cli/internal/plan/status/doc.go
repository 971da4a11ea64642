// Package status compares stored results with a plan, and says whether its recovery is proven today. `firedrill status` and the
// record for auditors show the same Status. The package starts nothing and connects to nothing.
//
// The runbooks count as working only if none needs sudo or a program that cluster.yaml says the nodes lack. With an RPO, both the
// backup job's interval and `policy.interval` must be shorter than it. A sweep has the verdict that `policy`
// gives it with the plan's limits.
//
// A changed limit needs a new run only if the stored result lacks the measurement. A change of `victim`, `replacement`,
// `complication` or `twice` adds drills, and leaves the others current. These are not inputs: `decrypt-command`, the paths in
// `age-identity`, `token-file` and `encryption-config`, the list `exclude`, comments in cluster.yaml, and firedrill's own results.
// A flag or a variable that overrides a key changes the inputs as the key would.
//
// If no drill saw a schedule, the status says that it assumes `policy.interval`, unless the last diff found only jobs that do not
// run.
//
// A drill's inputs include the other runbooks that its runbook calls. A computed command counts as a call of every runbook, and
// so does `ls` or `find` in the project.
//
// A document, or a FILE.old or FILE.new next to its FILE, is an input only if the code names it or lists its directory. So is a
// document whose extension the code appends to a computed name, and a .txt file in a directory that the code names.
//
// Next to a plan, `run`, `policy` and `rehearse` count too if their arguments name its cluster and runbook, or its backups. `run`
// and `policy` must also repeat its `exclude`, `base-image`, `no-user-namespace` and `kubernetes-bin`. A failed rehearsal counts
// whatever its flags, because the backups change daily.
//
// An attempt without a result withdraws the pass of its row whatever its flags, because its file has no checksums.
//
// An archive may have 8 GiB of results. Files from --json or --report work too. They have no evidence, so the status says that it
// assumes them to be unaltered.
//
// Shards count as one attempt unless more than six hours pass between their drills.
package status
