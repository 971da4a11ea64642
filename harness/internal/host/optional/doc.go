// Package optional defines optional interfaces that firedrill's own types implement in addition to the public interfaces of
// package harness. Each implementation asserts them with `var _`, so that renaming a method causes a compile error.
package optional
