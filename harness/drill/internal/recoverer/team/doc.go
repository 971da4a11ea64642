// Package team is a recovery by people on a game day. They work at shells, a facilitator watches and
// may break more, and pages show everybody what can be seen (package harness/gameday).
package team
