// Package optional defines what only some runtimes and racks can do, in addition to the interfaces of package harness. Each
// implementation asserts them with `var _`, so that renaming a method causes a compile error.
package optional
