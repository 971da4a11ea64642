// Package runtimetest is the conformance suite that every runtime must pass. It tests the contract of harness.Host.
//
// It is separate from the runtimes so that all of them are held to the same contract. It accesses hosts only through package
// harness and etcd through harness/internal/etcd/client, and imports no runtime.
//
// A runtime's own test package needs two calls:
//
//	func TestMain(m *testing.M) {
//		// first what makes this binary an agent or an etcd, then:
//		if runtimetest.Child(newRuntime) {
//			return
//		}
//		os.Exit(m.Run())
//	}
//
//	var _ = Describe("my runtime", func() { runtimetest.Specs(newRuntime, runtimetest.Options{}) })
package runtimetest
