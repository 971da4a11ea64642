// Package render shows drills, rehearsals, sweeps, trends and scenarios: as text for a terminal, as Markdown for a pull request,
// as HTML pages, and as JSON, JUnit, CSV and Prometheus files for programs.
//
// A result is laid out once. Package internal/sections decides its sections, and three writers print them as text,
// Markdown and HTML.
//
// The package is separate from reports so that the facts of a drill do not depend on how they are shown.
//
// Text is as wide as the terminal. Elsewhere it has at most Width columns, except for commands, paths and wide tables.
//
// Untrusted text is never interpreted as markup or control codes: each exported function makes it printable, and each writer
// escapes it.
package render
