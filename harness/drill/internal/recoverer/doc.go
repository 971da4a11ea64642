// Package recoverer brings a broken cluster back, in one of three ways: by the documented
// procedure (here), by the user's own runbook (package manual), or by a team on a game day
// (package team). The rest of a drill is the same for all, so a fourth way is one new package.
package recoverer
