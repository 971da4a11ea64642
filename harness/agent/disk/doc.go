// Package disk is the file system of a host whose disk can fail. It is served by FUSE, on top of the directory that it
// hides.
// This package is for firedrill's own use.
//
// A killed process loses nothing that it wrote, because the kernel keeps its page cache. So this file system has a page
// cache of its own, in a process on the host. When the host loses its power, that process ends, and what was not synced is
// gone. Names and sizes are durable at once, so content that was appended and not synced reads as zeros.
//
// The process is not the agent's own: the agent uses the disk too, and a process that waits for its own file system cannot
// be killed.
package disk
