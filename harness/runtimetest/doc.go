// Package runtimetest is the conformance suite that every runtime passes. It holds what a
// host promises (see harness.Host).
// This package is for firedrill's own use.
//
// It is apart from the runtimes so that none can have its own idea of a host. It reaches hosts through harness alone and
// etcd through harness/client, and knows no runtime.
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
