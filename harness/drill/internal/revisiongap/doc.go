// Package revisiongap keeps a drill's traffic from hiding a revision that went backwards.
//
// A drill's backup is seconds old. After a restore without a revision bump, the traffic would pass the old revision within
// seconds, and an application that waits for that revision would recover. With last night's backup it waits for hours. So a
// drill advances the revision after its last backup, and watches whether the restored cluster catches up.
package revisiongap
