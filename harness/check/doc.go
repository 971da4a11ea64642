// Package check holds the checks: pure functions from evidence to a result.
//
// The exported fields of a check are its parameters. They are stored with the evidence, so that it can be evaluated again years
// later. A check reads the operation log through the iterators of Evidence, and uses no network, file or clock. Linearizability
// is checked by Porcupine and the model from etcd's robustness tests.
//
// The zero verdict is Inconclusive. A check that returns it names the missing evidence. Held needs a minimum of evidence.
//
// # Terms
//
//   - harness.Struck is the moment at which the drill injects its fault.
//   - The operation log (Evidence.Ledger) records every request of the drill's clients, and its response.
//   - A write is unanswered, or of unknown outcome, if its client did not learn whether it took effect.
//   - A restore or a forced new cluster replaces the old history of revisions with a new history.
//   - The recovery point, or cut, is the last revision of the old history that the new history has kept.
//   - A post-recovery test (harness.Trial) is a test of the recovered cluster, such as a restart of every host.
package check
