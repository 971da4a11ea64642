// Package team is a recovery by people on a game day. They work at shells, a facilitator watches and
// may break more, and pages show everybody what can be seen (package harness/gameday).
//
//	gameday.go  the recovery by a team, from the opening to the verdict
//	state.go    the rules: who may do what when
//	credit.go   who noticed, and who made the first change
//	clock.go    the team's clock, which pauses stop
//	calls.go    what the team may ask of hosts, and when
//	shells.go   who takes part
//	greeting.go the text with which a shell opens
//	news.go     the alarm, hints and the verdict in the shells
//	orders.go   what the facilitator breaks
//	watch.go    what is looked at while the game day lasts
//	figures.go  what clients get, second by second
//	wall.go     what the pages show
package team
