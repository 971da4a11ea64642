// Package team implements recovery by people on a game day. The players work in shells, a facilitator watches and can inject
// more faults, and a dashboard (package harness/gameday) shows the cluster's state.
package team
