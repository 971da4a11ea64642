// Package gamedayrun conducts a game day from the facilitator's terminal: the team's drill, the comparison with the
// documented procedure, and the after-action report.
//
// At the end the hosts are removed, but the pages stay until the facilitator closes the game day or presses Ctrl-C. firedrill
// exits by itself when no page has been open and no invited player connected for a minute, or after two hours.
//
// # Which hosts break
//
// With `victim: each` at the top of the plan, the hosts are picked at random. A disaster's own `victim` overrides that, with one
// exception. If the disaster is a surprise, names one victim, and has `{victim}` or `{survivor}` in its `arg`, the hosts are
// still picked at random. --victim always decides.
package gamedayrun
