// Package page reads a Markdown page as a person would type it: which lines run, where, as whom, and which of them may fail.
// The manual's markdown-pages.md has the rules.
//
// It runs nothing.
package page
