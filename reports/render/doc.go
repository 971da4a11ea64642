// Package render shows drills, rehearsals, sweeps, trends and scenarios: as text for a terminal, as Markdown for a pull request,
// as HTML pages, and as JSON, JUnit, CSV and Prometheus files for programs.
//
// A result is laid out once. Package internal/sections decides its sections, and three writers print them: text.go,
// markdown.go and html.go. results.go has the exported functions, which connect the two.
//
// The package is apart from reports so that the facts of a drill do not depend on how they are shown. Of this module it
// imports only harness and reports, with the packages below them.
//
// Text is as wide as the terminal. Elsewhere it has at most Width columns, except for commands, paths and wide tables.
//
// Text from people, programs and files stays text: each exported function makes it printable, and each writer escapes it.
package render
