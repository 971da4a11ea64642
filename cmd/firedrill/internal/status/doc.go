// Package status compares stored results with a plan, and says whether its recovery is proven today. `firedrill status` and the
// record for auditors show the same Status. The package starts nothing and connects to nothing.
package status
