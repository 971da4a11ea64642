// Package gamedayrun conducts a game day from the facilitator's terminal: the team's drill, the comparison with the
// documented procedure, and the after-action report.
package gamedayrun
