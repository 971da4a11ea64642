// Package otherload measures the work of programs that have nothing to do with firedrill. A large restore keeps a machine
// busy by itself, so late timers and slow fsyncs do not show whether its time is reliable.
//
// It reads Linux's /proc. On other systems, and if the hosts' processes are not visible there, the load is unknown.
package otherload
