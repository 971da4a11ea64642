// Package check holds the checks: pure functions from evidence to a result.
//
// The exported fields of a check are its parameters. They are stored with the evidence, so that it can be judged again
// years later. A check reads the ledger through the iterators of Evidence, and uses no network, file or clock.
// Linearizability is checked by Porcupine and the model from etcd's robustness tests.
//
// The zero verdict is Inconclusive. A check that returns it names the missing evidence. Held needs a minimum of evidence.
package check
