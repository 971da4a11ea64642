// Package check holds the checks: pure functions from evidence to a result.
//
// The exported fields of a check are its parameters. They are stored with the evidence, so that it can be judged again
// years later. A check reads the ledger through the iterators of Evidence, and uses no network, file or clock. The package
// imports harness, harness/outage for the definition of a gap, and etcd's error values. To check linearizability, it also
// imports Porcupine and the model from etcd's robustness tests.
//
// The zero verdict is Inconclusive. A check that returns it says what was not seen. Held needs a minimum of evidence.
package check
