// Package gameday serves the two pages of a game day: the wall, which shows everybody what
// monitoring would show, and the facilitator's page, which also shows what was broken and
// can break more.
// This package is for firedrill's own use.
//
//	team's browsers ─────▶ Server ──▶ Exercise, the drill's
//	facilitator's browser ──▶
//
// The pages are served on loopback, where only the facilitator's needs a token, or at another
// address, where each needs its own. They work without the internet and, except for updates,
// without JavaScript. Everything that a page shows is one value, a Wall or a Stage, and each
// server-sent event carries all of it with its texts: see view.
//
// A Wall has no field for what broke, so the team's page cannot show it by accident. It says
// whether a host and its etcd answer; the supervisor's view, which would reveal the fault, is in
// the Stage. The team finds it out as on any other day, by `firedrill host status`.
//
// The rules of a game day and its clock are in harness/drill/internal/recoverer/team, and the
// team's commands go through the bastion. The package is separate from the drill so that the
// pages can be tested without a cluster. It does not import drills, agents, runtimes or clients.
package gameday
