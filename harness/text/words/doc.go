// Package words formats counts, durations, lists and shell words, so that they read alike in every output. It also finds the
// names that are close to a mistyped one.
//
// The package is importable because the harness, the reports and the command all use it. Its results are for people, and
// their wording may change.
package words
