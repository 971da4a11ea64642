// Package lazyregexp compiles a regular expression at its first use.
// This package is for firedrill's own use.
//
// Our program is also the agent, etcd and etcd's tools, so a drill starts it many times. A start needs few of its hundreds of
// patterns. A test binary compiles each pattern at once, so any test that links a package finds a wrong pattern in its variables.
//
// The package is importable only because the harness, the reports and the command all use it.
package lazyregexp
