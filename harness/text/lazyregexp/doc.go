// Package lazyregexp compiles a regular expression at its first use.
//
// The firedrill binary also serves as the agent, etcd and etcd's tools, so a drill starts it many times, and each process uses
// few of its hundreds of patterns. Test binaries compile every pattern immediately, so any test that links a package detects an
// invalid pattern in that package's variables.
//
// The package is importable only because the harness, the reports and the command all use it.
package lazyregexp
