package slowdown

import (
	"runtime"
	"time"

	"golang.org/x/sys/unix"
)

// computeTime is longer than the time slice that a thread gets when it wakes.
const computeTime = 10 * time.Millisecond

// Measure uses 10 ms of CPU time, and returns the ratio of elapsed time to CPU time. It returns 0 if the thread's CPU clock is
// unavailable.
func Measure() int {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	begun := time.Now()
	var first, now unix.Timespec
	err := unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &first)
	for err == nil && time.Duration(now.Nano()-first.Nano()) < computeTime {
		err = unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &now)
	}
	if err != nil {
		return 0
	}
	return int(time.Since(begun) / computeTime)
}
