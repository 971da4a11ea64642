// Package standstill decides whether a cluster has stopped making progress, so that a drill need not wait for its deadlines. It
// requires positive evidence from every member, because an unresponsive one may be loading a large database. The caller
// supplies all observations and timestamps.
//
// # How long a drill waits after a runbook
//
//   - Each member serves, is a learner, is stopped or keeps crashing. Or only one member runs, and it has no leader. The drill
//     waits 3 s after the last change, and for one more crash.
//   - A member has no leader while others run. Or members serve, but refuse writes. The drill waits 10 s after the last change.
//   - Clients are served, but with gaps. The drill waits about 20 s after the last change.
//   - A member is loading its database or catching up, a background job still runs, or this machine is busy. The drill waits up
//     to 45 s for service, and 20 s for the last member.
//
// These times are for etcd's default settings and little data. The first three scale with the election timeout. The last, and the
// limits for the first start and for each restart, grow by this much:
//
//   - 8 times the amount by which --election-timeout exceeds 1 s
//   - with the initial corruption check, 5 s and two election timeouts for each peer
//   - 1 s for each 32 MiB of preloaded data
//
// The slowest member counts, before or after the recovery. With a longer election timeout, a majority that the disaster has
// spared also gets this time to elect a leader before the runbook begins.
package standstill
