// Package trend compares past reports, and uses statistical tests to determine whether restore times have changed.
//
//	Source   one file with its runs
//	Subject  what runs must have in common to be compared
//	Recovery how many runs of one subject recovered at all, in every file
//	Row      one phase of one subject: its measurements in every file, and the test's result for the first and the last
//	Trend    all recoveries and rows, the verdict, and the conditions that differ between the first and the last file
//
// It is separate from reports/policy because it compares results of different sweeps, of single drills and of rehearsals. It
// reads no file and no clock.
package trend
