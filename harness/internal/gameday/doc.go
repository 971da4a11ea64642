// Package gameday serves the two pages of a game day: the dashboard, which shows everybody what
// monitoring would show, and the facilitator's page, which also shows the injected faults and
// can inject more.
//
//	team's browsers ─────▶ Server ──▶ Exercise, the drill's
//	facilitator's browser ──▶
//
// On loopback, only the facilitator's page requires a token; at any other address, each page has its own. The pages work
// without the internet and, except for live updates, without JavaScript. A page's whole state is one value: a Wall for the
// team's dashboard, or a Stage for the facilitator. Each server-sent event carries that value and its rendered text; see view.
//
// A Wall has no field for the fault, so the dashboard cannot reveal it by accident. It shows only whether a host and its etcd
// respond. The supervisor's state is in the Stage; the team has to look it up with `firedrill host status`, as in a real
// incident.
//
// The rules of a game day and its clock are in harness/drill/internal/recoverer/team, and the
// team's commands go through the bastion. The package is separate from the drill so that the
// pages can be tested without a cluster. It does not import drills, agents, runtimes or clients.
package gameday
