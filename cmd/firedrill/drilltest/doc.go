// Package drilltest runs drills in Go tests and Ginkgo specs, with the rules of the firedrill command.
//
// Call [Main] from TestMain, and build the tests with CGO_ENABLED=0, because the test binary also runs on the drill's hosts.
//
// Like the command, [Run] chooses its hosts by the variables FIREDRILL_RUNTIME, FIREDRILL_IMAGE and FIREDRILL_BASE_IMAGE. It reads
// no other defaults, and no plan. The package is below the command's directory so that the two can share their internal packages.
package drilltest
